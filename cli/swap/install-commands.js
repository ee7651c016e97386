'use strict';

// Finds the commands in a RUN instruction that install the dependencies of a package.json.

const { posix } = require('node:path');
const { wordsOf } = require('./dockerfile');

const PACKAGE_MANAGER = /^(?:.*bin\/)?(npm|pnpm|yarn|bun)(?:@\S+)?$/;
/** After these words, as in `apk add yarn`, the name of a package manager is only an argument. */
const TAKES_NAMES = /^(?:add|install|enable|prepare|echo|which|command|rm|ln|mkdir|del|remove)$/;
const INSTALL_SUBCOMMAND =
  /^(?:ci|i|install(?:-\S+)?|clean-install|add|update|up|upgrade|prune|dedupe|fetch|deploy|workspaces)$/;
const GLOBAL = /^(?:-g|--global|--location=global|global)$/;
const DIRECTORY_OPTION = /(?:^| )(?:--prefix|--cwd|--dir|-C)[ =](\S+)/;

/**
 * Resolves a path in an image. A path that starts with an unknown variable is assumed to be absolute.
 * @param {string} dir
 * @param {string} file
 */
const resolveInImage = (dir, file) => posix.resolve(/^[$~]/.test(file) ? '/' : dir, file);

/**
 * @param {string} manager
 * @param {string[]} args without the option that selects a directory
 * @returns {{namesPackages: boolean} | undefined} undefined if the command is not a local install
 */
function asInstall(manager, args) {
  if (args.some((arg) => GLOBAL.test(arg))) return undefined;
  const operands = args.filter((arg) => !/^-|^\d*[<>]/.test(arg));
  if (manager === 'yarn' && operands.length === 0)
    return args.includes('--version') || args.includes('-v') ? undefined : { namesPackages: false };
  if (['run', 'exec', 'config'].includes(operands[0])) return undefined;
  const subcommand = operands.findIndex((arg) => INSTALL_SUBCOMMAND.test(arg));
  if (subcommand < 0) return undefined;
  const takesPackages = ['i', 'install', 'add'].includes(operands[subcommand]);
  return { namesPackages: takesPackages && operands.includes(args[args.indexOf(operands[subcommand]) + 1]) };
}

/**
 * @param {string} script the body of the instruction
 * @param {string} workdir
 * @returns {{dir: string, manager: string, namesPackages: boolean}[]} `namesPackages` is true for `npm install NAME`
 */
function installsIn(script, workdir) {
  const installs = [];
  // One entry for the shell, and one for each open subshell.
  const dirs = [workdir];
  const commands = script.replace(/^\s*#.*$/gm, '').replaceAll('\\\n', ' ');

  for (const command of commands.split(/&&|[;|\n]|(?=[()])|(?<=[()])/)) {
    const words = wordsOf(command).map((word) => word.replace(/\]$/, ''));

    // Follow the working directory.
    const dir = dirs[dirs.length - 1];
    if (command === '(') dirs.push(dir);
    if (command === ')' && dirs.length > 1) dirs.pop();
    const cd = words.findIndex((word) => word === 'cd' || word === 'pushd');
    if (cd >= 0) dirs[dirs.length - 1] = resolveInImage(dir, words[cd + 1] ?? '~');

    // Find a package manager that is run, not only named.
    const start = words.findIndex((word) => PACKAGE_MANAGER.test(word));
    if (start < 0 || words.slice(0, start).some((word) => TAKES_NAMES.test(word))) continue;

    const args = words.slice(start + 1).join(' ');
    const manager = words[start].replace(PACKAGE_MANAGER, '$1');
    const install = asInstall(manager, wordsOf(args.replace(DIRECTORY_OPTION, '')));
    if (install)
      installs.push({
        ...install,
        manager,
        dir: resolveInImage(dir, DIRECTORY_OPTION.exec(args)?.[1] ?? '.')
      });
  }
  return installs;
}

module.exports = { installsIn, resolveInImage };
