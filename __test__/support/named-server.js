'use strict';

// For behaviour that only one version of the server has. The test file must declare `download:servers`.

const { condaServer } = require('../../scripts/servers/conda-forge');

/**
 * @param {string} name such as `redis-8.8`
 * @returns {Promise<{binary?: string, skip: string | false}>} the option `binary` of a server, and `skip` of a test
 */
const namedServer = (name) =>
  condaServer(name).then(
    (binary) => ({ binary, skip: false }),
    (error) => ({ skip: `needs ${name}: ${error.message}` })
  );

module.exports = { namedServer };
