'use strict';

const { execFile } = require('node:child_process');
const { toolScript } = require('../../scripts/common/npm-packages');

const STRICT = '--ignoreConfig --noEmit --strict --target es2023 --lib es2023,esnext.disposable --types node';

/**
 * Runs the strict TypeScript compiler, which also checks the declarations of the imported packages.
 * @param {string} cwd
 * @param {string[]} args further flags, and the files
 * @returns {Promise<string>} the errors, or an empty string if the files compile
 */
function typeErrors(cwd, args) {
  const command = [toolScript('typescript', 'tsc'), ...STRICT.split(' '), '--skipLibCheck', 'false', ...args];
  return new Promise((resolve) => {
    // A compiler that crashes prints no error in a file.
    execFile(process.execPath, command, { cwd }, (error, stdout) =>
      resolve(stdout || (error?.message ?? ''))
    );
  });
}

module.exports = { typeErrors };
