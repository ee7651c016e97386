'use strict';

const { execFileSync } = require('node:child_process');
const { kubernetesValidate } = require('../../scripts/test-runner/downloads');

const KUBERNETES = '1.34';

/**
 * @param {string} script for Python
 * @param {string} input
 * @returns {Promise<string>}
 */
async function python(script, input) {
  const env = { ...process.env, PYTHONPATH: await kubernetesValidate() };
  return execFileSync('python3', ['-c', script], { env, input, encoding: 'utf8', stdio: 'pipe' });
}

/** @param {string} text @returns {Promise<any>} */
const readYaml = async (text) =>
  JSON.parse(await python('import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))', text));

/** @param {object} resource of Kubernetes @throws {Error} if its schema forbids it, unknown fields included */
async function checkResource(resource) {
  const check = `import json, sys, kubernetes_validate; kubernetes_validate.validate(json.load(sys.stdin), '${KUBERNETES}', strict=True)`;
  await python(check, JSON.stringify(resource));
}

module.exports = { checkResource, readYaml };
