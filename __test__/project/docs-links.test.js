'use strict';

const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { describe, it } = require('node:test');
const { projectFiles } = require('../../scripts/common/project-files');
const { ROOT } = require('../../scripts/common/root');

/** @param {string} text @returns {string} without what is shown literally */
const withoutCode = (text) =>
  text.replace(/^```[\s\S]*?^```/gm, '').replace(/`[^`\n]*`/g, (code) => code.replace(/[[\]()]/g, ''));

/**
 * As GitHub makes them: lower case, punctuation dropped, blanks to hyphens, a number behind repetitions.
 * @param {string} file
 */
function anchorsOf(file) {
  const text = fs.readFileSync(file, 'utf8').replace(/^```[\s\S]*?^```/gm, '');
  /** @type {Map<string, number>} */
  const seen = new Map();
  return new Set(
    [...text.matchAll(/^#{1,6} +(.+?) *#*$/gm)].map(([, heading]) => {
      const words = heading.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').toLowerCase();
      const slug = words.replace(/[^\p{L}\p{N}\p{M}_ -]/gu, '').replaceAll(' ', '-');
      const times = seen.get(slug) ?? 0;
      seen.set(slug, times + 1);
      return times === 0 ? slug : `${slug}-${times}`;
    })
  );
}

/** @param {string} text @returns {string[]} targets of links and images that stay in this repository */
function linksIn(text) {
  return [...withoutCode(text).matchAll(/\]\(([^)\s]+)(?: "[^"]*")?\)/g)]
    .map(([, target]) => target)
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** @param {string} file */
const linksOf = (file) => linksIn(fs.readFileSync(file, 'utf8'));

/** @param {string} file @param {string} link @returns {string | undefined} what is wrong with it */
function problem(file, link) {
  const [target, anchor] = link.split('#');
  const found = target === '' ? file : path.resolve(path.dirname(file), decodeURIComponent(target));
  if (!fs.existsSync(found)) return `${link}: there is no such file`;
  if (anchor === undefined || !found.endsWith('.md')) return undefined;
  if (fs.readFileSync(found, 'utf8').includes(`<a id="${anchor}">`)) return undefined;
  return anchorsOf(found).has(anchor) ? undefined : `${link}: there is no such heading`;
}

describe('links in Markdown files', () => {
  for (const file of projectFiles(/\.md$/).map((name) => path.join(ROOT, name))) {
    it(path.relative(ROOT, file), () => {
      assert.deepEqual(
        linksOf(file)
          .map((link) => problem(file, link))
          .filter(Boolean),
        []
      );
    });
  }
});

describe("the manual's index", () => {
  const index = fs.readFileSync(path.join(ROOT, 'docs/README.md'), 'utf8');
  const pagesIn = (text) => linksIn(text).map((link) => path.join('docs', link.split('#')[0]));

  it('lists every page', () => {
    const listed = new Set(['README.md', 'docs/README.md', ...pagesIn(index)]);
    const missing = projectFiles(/\.md$/).filter((page) => !listed.has(page));
    assert.deepEqual(missing, []);
  });

  it("has no page on a reader's path that links to a single rare case", () => {
    // Each path has a heading such as "You run jambonz", and all readers begin at the README.
    const paths = index.split(/^## /m).filter((section) => section.startsWith('You '));
    assert.notEqual(paths.length, 0);

    const found = ['README.md', ...paths.flatMap(pagesIn)].flatMap((page) =>
      linksOf(path.join(ROOT, page))
        .filter((link) => link.includes('rare-cases.md#'))
        .map((link) => `${page}: ${link}`)
    );
    assert.deepEqual(found, []);
  });
});

/** The headings that messages and files of released builds link to, by page. Those builds stay in use. */
const RELEASED_LINKS = {
  'MIGRATION.md': ['upgrade-jambonz'],
  'SECURITY.md': ['tls'],
  'docs/api.md': ['stats'],
  'docs/compatibility.md': ['blocking-commands', 'watch-on-a-shared-client'],
  'docs/configuration.md': ['short-lived-tokens'],
  'docs/helpers.md': ['counters'],
  'docs/high-availability.md': ['clients-without-sentinel-support', 'the-way-back', 'what-you-need'],
  'docs/maintenance.md': [
    'failover-without-a-lost-write',
    'remove-a-servers-installation',
    'renew-certificates'
  ],
  'docs/monitoring/README.md': [
    'rediscertificateexpires',
    'rediscommandsfail',
    'rediscommandswait',
    'redisfailover',
    'redismanycommandsfail',
    'redisoutcomeunknown',
    'redissentinelunreachable',
    'redisslow',
    'redisunreachable',
    'rediswritespossiblylost'
  ],
  'docs/operations.md': [
    'failover-without-a-lost-write',
    'log-in-with-redis-cli',
    'lost-writes',
    'remove-a-servers-installation',
    'renew-certificates',
    'users',
    'who-may-do-what'
  ],
  'docs/production.md': [
    'a-password-for-the-nodes',
    'a-password-for-the-sentinels',
    'an-outage-of-more-than-60-seconds',
    'how-long-commands-wait',
    'if-the-master-crashes',
    'keep-the-sbcs-running',
    'set-your-own-limit'
  ],
  'docs/rare-cases.md': [
    'a-client-reads-from-a-replica-that-hangs',
    'the-master-changes-without-sentinels',
    'the-master-returns-during-an-election',
    'the-name-server-drops-ipv6-queries',
    'the-server-stops-replying'
  ],
  'docs/recovery.md': ['2-save-and-copy-the-data'],
  'docs/reliability.md': [
    'a-silent-server',
    'retries-after-a-lost-connection',
    'waiting-for-replicas',
    'writes-in-a-failover'
  ],
  'docs/troubleshooting.md': ['err_redis_tls']
};

it('the headings that messages of released builds link to exist', () => {
  const links = Object.entries(RELEASED_LINKS).flatMap(([page, anchors]) =>
    anchors.map((anchor) => `${page}#${anchor}`)
  );
  const readme = path.join(ROOT, 'README.md');
  assert.deepEqual(links.map((link) => problem(readme, link)).filter(Boolean), []);
});

it('operations.md leads to the topics for which released builds link to it without a heading', () => {
  const links = linksOf(path.join(ROOT, 'docs/operations.md'));
  // The complete ACL rules, and the requirements for certificates.
  const topics = ['operations/redis.conf', 'operations/sentinel.conf', 'troubleshooting.md#err_redis_tls'];
  for (const topic of topics) assert.ok(links.includes(topic), topic);
});
