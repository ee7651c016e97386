export { Pipeline as default } from '../../index.js';
