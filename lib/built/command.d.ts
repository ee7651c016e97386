import { Command } from '../../index.js';

export = Command;
