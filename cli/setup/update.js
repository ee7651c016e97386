'use strict';

// `setup --update` gives a folder the scripts and settings of this build.

const { DeploymentFolder } = require('../deployment/folder');
const { currentFolder, inspectFolder, refresh, regenerateFiles } = require('./refresh');

/** @returns {Promise<string>} the message for the operator */
async function update() {
  // Even an outdated copy of the folder gets the current scripts, because those refuse to install it.
  regenerateFiles(new DeploymentFolder(), inspectFolder());
  await currentFolder();

  const undelayed = await refresh([]);
  if (undelayed.length === 0)
    return 'This folder has the current scripts and settings. Next: ./servers.sh install';
  const addLines = undelayed.some(({ missingLines }) => missingLines) ? 'add those lines, then ' : '';
  return `This folder has the current scripts. Next: ${addLines}./servers.sh install && ./servers.sh restart`;
}

module.exports = { update };
