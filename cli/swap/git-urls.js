'use strict';

// An app may install the helpers from a git repository. Their version then does not tell which commit it has.

const GIT_URLS = [
  /^(?:git[+:@]|ssh:|github:|gitlab:|bitbucket:)/,
  /^https?:[^#]+\.git(?:#|$)/,
  // The package managers also know these repositories without `.git`, and GitHub's even without the host.
  /^(?:https:\/\/(?:[^/]*@)?(?:github\.com|gitlab\.com|bitbucket\.org)\/)?[\w-]+\/[\w.-]+(?<!\.tgz|\.tar|\.gz)(?:#|$)/
];

/** @param {string} range */
const isGitUrl = (range) => GIT_URLS.some((pattern) => pattern.test(range));

/** @param {string} range @returns {boolean} true for a git URL that names neither a commit nor a release's tag */
const followsBranch = (range) =>
  isGitUrl(range) && !/#(?:commit=)?(?:[\da-f]{7,40}|v?\d+\.\d+\.\d+)$/.test(range);

/**
 * A token can look like a commit, so only the places of a commit count. The last is in the URL of GitHub's archives.
 * @param {string} [source] a URL, or an entry of a lock file
 * @returns {string | undefined}
 */
const commitIn = (source = '') => /(?:#|commit=|\/tar\.gz\/)([\da-f]{40})\b/.exec(source)?.[1];

/**
 * Keeps the part that selects a package within the repository, in the syntax of npm, pnpm or yarn.
 * @param {string} range
 * @param {string} commit
 * @returns {string} the same range unless it is a git URL
 */
function atCommit(range, commit) {
  if (!isGitUrl(range)) return range;
  const [url, fragment = ''] = range.split('#');
  const folder = fragment.split(/::|&/).find((part) => /^(?:path:|workspace=)/.test(part));
  if (!folder) return `${url}#${commit}`;
  if (folder.startsWith('workspace=')) return `${url}#commit=${commit}&${folder}`;
  return `${url}#${commit}${fragment.includes('::') ? '::' : '&'}${folder}`;
}

module.exports = { atCommit, commitIn, followsBranch, isGitUrl };
