export { Command as default } from '../../index.js';
