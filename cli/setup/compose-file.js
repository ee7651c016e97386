'use strict';

// Reads as much YAML as it takes to find how a compose.yaml starts a service: nested keys, anchors and merges.

/**
 * @param {string} yaml
 * @returns {{texts: Map<string, string>, anchors: Map<string, string>}} the lines of each key, by a path such as
 *   /services/redis and with a semicolon after each; and the path of each anchor
 */
function readKeys(yaml) {
  const texts = new Map();
  const anchors = new Map();
  /** @type {{indent: number, path: string}[]} the keys that contain the current line */
  let parents = [];

  for (const line of yaml.replace(/(?:^|[ \t])#.*/gm, '').split('\n')) {
    const [, spaces, key, anchor] = /^( *)(\S+):(?:\s+&(\S+)|\s|$)/.exec(line) ?? [];
    if (key) {
      parents = parents.filter(({ indent }) => indent < spaces.length);
      const path = `${parents.at(-1)?.path ?? ''}/${key}`;
      parents.push({ indent: spaces.length, path });
      if (anchor) anchors.set(anchor, path);
    }
    for (const { path } of parents) texts.set(path, `${texts.get(path) ?? ''}${line};`);
  }
  return { texts, anchors };
}

/**
 * @param {string} yaml
 * @param {string} service
 * @returns {string} its entrypoint and its command as they are written, with semicolons between lines
 */
function startOfService(yaml, service) {
  const { texts, anchors } = readKeys(yaml);
  const anchorsIn = (text = '') =>
    [...text.matchAll(/\*([\w-]+)/g)].flatMap(([, name]) => anchors.get(name) ?? []);
  const own = `/services/${service}`;
  const sources = [own, ...anchorsIn(texts.get(`${own}/<<`))];

  return ['entrypoint', 'command']
    .map((key) => sources.map((source) => texts.get(`${source}/${key}`)).find(Boolean))
    .flatMap((text) => [...anchorsIn(text).map((path) => texts.get(path)), text])
    .join('');
}

module.exports = { startOfService };
