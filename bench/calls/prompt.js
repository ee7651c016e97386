'use strict';

const assert = require('node:assert/strict');
const { ascii } = require('../data');

const KEY = 'bench:calls:prompt';

/**
 * Prepares what @jambonz/speech-utils does with a cached prompt: it reads the JSON, parses it, and decodes the audio.
 * @param {any} helpers without a client, the task takes the JSON from memory
 * @param {number} kilobytes of base64
 * @returns {Promise<import('../types').Task>}
 */
async function preparePrompts({ client }, kilobytes) {
  const audioContent = ascii(kilobytes * 1000, 7);
  const stored = JSON.stringify({ audioContent, extension: 'r8', sampleRate: 8000 });
  await client?.set(KEY, stored);

  const read = async () => {
    const json = client ? await client.get(KEY) : stored;
    return Buffer.from(JSON.parse(json).audioContent, 'base64');
  };
  assert.ok((await read()).equals(Buffer.from(audioContent, 'base64')));

  return async (_serial, timed) => {
    const begin = performance.now();
    await read();
    timed(performance.now() - begin);
  };
}

module.exports = { preparePrompts };
