'use strict';

// Bundles the JavaScript for publishing: the library into one file, the command into another. `require()`
// then loads the whole library, so a running app does not depend on the disk, for example while
// `node_modules` is replaced. One file without comments also loads faster and is smaller. The library keeps
// its names, its lines and the source path of each module, so that its code and its stack traces are readable.

const fs = require('node:fs');
const path = require('node:path');
const { engines } = require('../../package.json');
const { ROOT } = require('../common/root');

/** @typedef {import('esbuild').Plugin} Plugin */

const LIBRARY = 'lib/redis-native.js';
const COMMAND = 'cli/main.js';
/** Doctor runs this program as a child, and looks for it beside its own code. */
const READER = { source: 'cli/doctor/process-files/reader.js', published: 'cli/reader.js' };

/** The entry points. Each stays a small file that re-exports its part of the bundle. */
const PUBLIC = ['index.js', 'lib/metrics.js', 'lib/telemetry.js', 'lib/utils.js'];

/** It stays outside the bundle, which an older Node.js may not be able to parse. */
const CHECK = 'lib/check-node.js';

/** These files are published unchanged. Apart from the check, they only load an entry point or the command. */
const COPIED = [CHECK, 'cli/redis-native.js', 'lib/built/command.js', 'lib/built/pipeline.js'];

/** @param {string} file @returns {string} its name in the repository, with slashes */
const nameOf = (file) => path.relative(ROOT, file).split(path.sep).join('/');

/**
 * package.json is not bundled, so the version is always that of the installed manifest. @type {Plugin}
 */
const manifestOutside = {
  name: 'package.json stays outside',
  setup({ onResolve }) {
    onResolve({ filter: /\/package\.json$/ }, () => ({ path: '../package.json', external: true }));
  }
};

/**
 * The command finds the modules of the library where an app does. They are marked by a fragment behind the
 * file that has them, which `takeParts` makes into what Node understands.
 * @param {Set<string>} used gets their names
 * @returns {Plugin}
 */
const libraryOutside = (used) => ({
  name: 'the library stays outside',
  setup({ onResolve }) {
    onResolve({ filter: /^\./ }, ({ path: wanted, resolveDir }) => {
      const name = nameOf(require.resolve(path.resolve(resolveDir, wanted)));
      if (name.startsWith('cli/')) return undefined;
      used.add(name);
      return { path: `../${LIBRARY}#${name}`, external: true };
    });
  }
});

/** @param {string} code */
const takeParts = (code) => code.replace(/require\("([^"#]+)#([^"]+)"\)/g, 'require("$1")["$2"]()');

/**
 * @param {string} contents of the module that leads to all others
 * @param {Plugin[]} plugins
 * @param {import('esbuild').TransformOptions} [style] of what is written
 * @returns {Promise<string>}
 */
async function bundled(contents, plugins, style) {
  const { build, transform } = require('esbuild');
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: ROOT },
    bundle: true,
    write: false,
    absWorkingDir: ROOT,
    platform: 'node',
    target: `node${/\d+/.exec(engines.node)}`,
    // Names of packages, @opentelemetry/api, are looked up where the app runs.
    packages: 'external',
    format: 'cjs',
    // Drops all comments, together with the lines, which are made anew.
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'error',
    plugins: [manifestOutside, ...plugins]
  });
  const { code } = await transform(outputFiles[0].text, { ...style, logLevel: 'error' });
  return code;
}

/**
 * Puts each module's function in parentheses, which makes V8 compile it at once. Otherwise V8 would parse it
 * twice, because all modules run when the file is loaded. That saves an eighth of the instructions of `require()`.
 * @param {string} code
 */
const compileAtOnce = (code) =>
  code.replace(
    /__commonJS\(\{ ("[^"]+")(\([^)]*\) \{\n[\s\S]*?\n\}) \}\)/g,
    '__commonJS({ $1: (function$2) })'
  );

/** @param {string} name @returns {string} a file that hands on the part of the library that has its name */
function publicFile(name) {
  const [check, library] = [CHECK, LIBRARY].map((file) =>
    path.posix.relative(path.posix.dirname(name), file)
  );
  // The names that ESM may import are found by Node in the text of a file, without running it.
  const exported = Object.keys(require(path.join(ROOT, name))).filter((key) => key !== 'default');
  const names = exported.length > 0 ? `0 && (module.exports = { ${exported.join(', ')} });\n` : '';
  return `'use strict';\nrequire("./${check}");\nmodule.exports = require("./${library}")["${name}"]();\n${names}`;
}

/**
 * @param {string} folder is filled with all JavaScript of the package
 * @returns {Promise<string[]>} the names of its files
 */
async function bundle(folder) {
  const used = new Set(PUBLIC);
  const command = await bundled(`module.exports = require('./${COMMAND}');`, [libraryOutside(used)], {
    minify: true
  });
  // esbuild resolves modules in parallel, so `used` is in no fixed order.
  const parts = [...used].sort().map((name) => `exports['${name}'] = () => require('./${name}');`);
  const library = await bundled(parts.join('\n'), []);
  /** @type {Record<string, string>} */
  const files = {
    [COMMAND]: takeParts(command),
    [READER.published]: await bundled(`require('./${READER.source}');`, [], { minify: true }),
    [LIBRARY]: compileAtOnce(library),
    ...Object.fromEntries(PUBLIC.map((name) => [name, publicFile(name)])),
    ...Object.fromEntries(COPIED.map((name) => [name, fs.readFileSync(path.join(ROOT, name), 'utf8')]))
  };
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(folder, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
  }
  return Object.keys(files);
}

module.exports = { bundle };
