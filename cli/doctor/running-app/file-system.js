'use strict';

// Finds the files of a process that may run in a container.

const fs = require('node:fs');
const path = require('node:path');
const { ifReadable, readProcLink, sharesNamespace } = require('../../shared/processes');

/** The limit of Linux. */
const MAX_SYMBOLIC_LINKS = 40;

/** @param {string} pid */
const sharesFileSystem = (pid) => sharesNamespace(pid, 'mnt') && readProcLink(`${pid}/root`) === '/';

/**
 * @param {string} pid
 * @returns {string} its working directory, relative to its own root
 */
const workingDirectoryOf = (pid) =>
  path.resolve('/', path.relative(readProcLink(`${pid}/root`), readProcLink(`${pid}/cwd`)));

/**
 * Symbolic links are resolved here, because the kernel would resolve an absolute one, such as /var/run, against the
 * root of this process.
 * @param {string} pid
 * @param {string} file a path as that process uses it
 * @returns {string} the path at which this process can read the same file
 */
function locate(pid, file) {
  const absolute = path.resolve(workingDirectoryOf(pid), file);
  if (sharesFileSystem(pid)) return absolute;

  const root = `/proc/${pid}/root`;
  const remaining = absolute.split('/');
  let resolved = '/';
  let links = 0;
  while (remaining.length > 0) {
    const next = path.join(resolved, String(remaining.shift()));
    const target = links < MAX_SYMBOLIC_LINKS ? ifReadable(() => fs.readlinkSync(root + next)) : undefined;
    if (target === undefined) {
      resolved = next;
      continue;
    }

    // Continue with the parts of the link's target.
    links++;
    remaining.unshift(...target.split('/'));
    if (path.isAbsolute(target)) resolved = '/';
  }
  return root + resolved;
}

module.exports = { locate, sharesFileSystem, workingDirectoryOf };
