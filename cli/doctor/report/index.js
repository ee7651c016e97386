'use strict';

const { escapeControlChars } = require('../../../lib/escape-control-chars');
const { paragraph } = require('../../terminal/text');
const { counted, kindOf } = require('../../shared/finding');
const { isDoubt } = require('../../shared/checks/failover');
const { migrationHint } = require('../../shared/checks/migration');
const { mergeSimilar } = require('./merge-similar');

/** @typedef {import('../../shared/types').Finding} Finding */
/** @typedef {import('../../terminal/colours').Colours} Colours */
/** @typedef {{works: boolean | null, survives: boolean | null}} Verdict */

/** @type {Record<import('../../shared/types').Topic, string>} */
const TITLES = {
  configuration: 'Configuration',
  sentinels: 'Sentinels',
  failover: 'Failover',
  access: 'Credentials and ACL',
  tls: 'TLS',
  nodes: 'Master and replicas',
  memory: 'Memory and disk',
  time: 'Client, round trips, clocks'
};

/** @typedef {import('../../shared/types').Level | 'advisory'} Kind */

/** @type {Record<Kind, {label: string, colour: 'green' | 'yellow' | 'red'}>} */
const KINDS = {
  failure: { label: 'FAILURE', colour: 'red' },
  warning: { label: 'WARNING', colour: 'yellow' },
  advisory: { label: 'ADVICE', colour: 'yellow' },
  ok: { label: 'ok', colour: 'green' }
};

const LABEL_WIDTH = 'WARNING  '.length;

/**
 * @param {string} text
 * @param {Kind} kind
 * @param {Colours} colours
 * @returns {string}
 */
function findingText(text, kind, colours) {
  const { label, colour } = KINDS[kind];
  return paragraph(text, label.padEnd(LABEL_WIDTH)).replace(label, colours[colour](label));
}

/**
 * @param {string} advice
 * @param {Colours} colours
 * @returns {string}
 */
function adviceText(advice, colours) {
  const lines = paragraph(advice, `${' '.repeat(LABEL_WIDTH)}-> `).split('\n');
  return lines.map(colours.dim).join('\n');
}

/**
 * Prints findings that share their advice as a group, and merges those that differ in only one word.
 * @param {Finding[]} findings
 * @param {Colours} colours
 * @returns {string[]}
 */
function linesOf(findings, colours) {
  /** @type {Map<string | Finding, Finding[]>} */
  const groups = new Map();
  for (const finding of findings) {
    const remedy = finding.advice ?? finding;
    groups.set(remedy, [...(groups.get(remedy) ?? []), finding]);
  }

  return [...groups.values()].flatMap((group) => {
    const [{ advice, advisory }] = group;
    const lines = mergeSimilar(group).map(({ text, level }) =>
      findingText(text, advisory ? 'advisory' : level, colours)
    );
    return advice ? [...lines, adviceText(advice, colours)] : lines;
  });
}

/**
 * @param {Finding} finding
 * @returns {boolean} whether the finding needs its own fix
 */
const isProblem = ({ level, consequence }) => level !== 'ok' && !consequence;

/**
 * @param {Finding} problem
 * @returns {number} lower for findings that are more likely to be the cause of a problem
 */
function rank(problem) {
  const { level, concerns, advisory } = problem;
  if (advisory) return 4;
  if (level === 'failure') return concerns === 'work' ? 0 : 1;
  return kindOf(problem) === 'design' ? 3 : 2;
}

/**
 * @param {Verdict} verdict
 * @param {Finding[]} findings
 */
function verdictText({ works, survives }, findings) {
  if (works === null)
    return 'doctor cannot tell whether this app works, because it cannot see all of its settings.';
  if (!works) return 'jambonz does not work with this Redis.';
  if (findings.some(({ id }) => id === 'proxy'))
    return 'jambonz works with this Redis. To check failover, run doctor with the Sentinel variables.';
  if (survives === null && findings.some(isDoubt))
    return 'jambonz works with this Redis, but doctor cannot tell whether it would survive a failover.';
  if (survives === null)
    return 'jambonz works with this Redis. Without Sentinels, Redis is a single point of failure.';
  if (!survives) return 'jambonz works with this Redis, but would not survive a failover.';

  const limits = [
    ...(findings.some(({ afterwards }) => afterwards) ? ['not every node could follow the new master'] : []),
    ...(findings.some(({ id }) => id === 'failover-unchecked') ? ['some conditions were not checked'] : [])
  ];
  const but = limits.length > 0 ? `, but ${limits.join(', and ')}` : '';
  return `jambonz works with this Redis, and would survive a failover${but}.`;
}

/**
 * @param {Finding[]} findings that are not listed as problems
 * @param {Record<string, string>} variables
 * @param {Colours} colours
 * @returns {string[]}
 */
function details(findings, variables, colours) {
  const lines = [];
  for (const [topic, title] of Object.entries(TITLES)) {
    const own = findings.filter((finding) => finding.topic === topic);
    const settings = topic === 'configuration' ? Object.entries(variables) : [];
    if (own.length + settings.length === 0) continue;
    lines.push('', colours.bold(title));
    for (const [name, value] of settings) lines.push(colours.dim(escapeControlChars(`${name}=${value}`)));
    lines.push(...linesOf(own, colours));
  }
  return lines;
}

/**
 * Formats the verdict and the problems, and with `verbose` all other findings too.
 * @param {{findings: Finding[], variables: Record<string, string>, verdict: Verdict, pid?: number}} report
 * @param {Colours} colours
 * @param {{verbose?: boolean}} [options]
 */
function toText({ findings, variables, verdict, pid }, colours, { verbose } = {}) {
  const problems = findings.filter(isProblem).sort((a, b) => rank(a) - rank(b));
  const colour = verdict.works !== false && verdict.survives !== false ? colours.bold : colours.red;
  const lines = paragraph(verdictText(verdict, findings)).split('\n').map(colour);

  const examined = findings.find(({ id }) => id === 'configuration');
  if (examined)
    lines.push(paragraph(`Examined: ${examined.text}${pid ? `, as used by process ${pid}` : ''}.`));
  const assumptions = findings.filter((finding) => kindOf(finding) === 'assumption');
  if (verdict.survives) lines.push(...assumptions.map(({ text }) => paragraph(text)));

  if (problems.length > 0) lines.push('', ...linesOf(problems, colours));
  lines.push(...migrationHint(verdict, findings).map((text) => paragraph(text)));

  const rest = findings.filter((finding) => !isProblem(finding));
  if (verbose) return [...lines, ...details(rest, variables, colours)].join('\n');
  const passed = rest.filter((finding) => finding.level === 'ok' && !assumptions.includes(finding)).length;
  if (passed > 0) lines.push('', `${counted(passed, 'check')} passed; --verbose lists them.`);
  return lines.join('\n');
}

module.exports = { isProblem, linesOf, toText };
