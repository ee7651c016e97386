import { Pipeline } from '../../index.js';

export = Pipeline;
