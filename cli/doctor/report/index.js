'use strict';

const { escapeControlChars } = require('../../../lib/escape-control-chars');
const { counted, paragraph } = require('../../terminal/text');
const { kindOf } = require('../../checks/finding');
const { COMMAND } = require('../../checks/commands');
const { isDoubt } = require('../../checks/failover');
const { SINGLE_UNLESS_MANAGED, mayBeManaged } = require('../../checks/managed');
const { migrationHint } = require('../../checks/migration');
const { partsOf } = require('../../checks/urgent-advice');
const { mergeSimilar } = require('./merge-similar');
const { worstFirst } = require('../../checks/order');
const { overview } = require('./overview');
const { withoutRepeatedAdvice } = require('./repeated-advice');

/** @typedef {import('../../checks/types').Finding} Finding */
/** @typedef {import('../../terminal/colours').Colours} Colours */
/** @typedef {{works: boolean | null, survives: boolean | null}} Verdict */

/** @type {Record<import('../../checks/types').Topic, string>} */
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

/** @typedef {import('../../checks/order').Severity} Severity */

/** @type {Record<Severity, {label: string, colour: 'green' | 'yellow' | 'red'}>} */
const LABELS = {
  failure: { label: 'FAILURE', colour: 'red' },
  warning: { label: 'WARNING', colour: 'yellow' },
  advisory: { label: 'ADVICE', colour: 'yellow' },
  ok: { label: 'ok', colour: 'green' }
};

const LABEL_WIDTH = 'WARNING  '.length;
const ARROW = `${' '.repeat(LABEL_WIDTH)}-> `;
const ADVICE_MARGIN = ' '.repeat(ARROW.length);
const WHOLE_TEXT = /.+/;

/**
 * @param {string} text
 * @param {Severity} severity
 * @param {Colours} colours
 * @returns {string}
 */
function findingText(text, severity, colours) {
  const { label, colour } = LABELS[severity];
  return paragraph(text, label.padEnd(LABEL_WIDTH), COMMAND).replace(label, colours[colour](label));
}

/**
 * @param {import('../../checks/types').Instruction[]} parts of one advice
 * @param {Colours} colours
 * @returns {string}
 */
function adviceText(parts, colours) {
  const paragraphs = parts.map((part, i) =>
    typeof part === 'string'
      ? paragraph(part, i === 0 ? ARROW : ADVICE_MARGIN, COMMAND)
      : paragraph(part.toCopy, `${ADVICE_MARGIN}  `, WHOLE_TEXT)
  );
  return paragraphs.join('\n').split('\n').map(colours.dim).join('\n');
}

/**
 * Prints findings that share their advice as a group, and merges those that differ in only one word.
 * @param {Finding[]} findings
 * @param {Colours} colours
 * @returns {string[]}
 */
function linesOf(findings, colours) {
  const groups = Map.groupBy(findings, (finding) => finding.advice ?? finding);

  return [...groups.values()].flatMap((group) => {
    const [{ advice, instructions }] = group;
    const lines = mergeSimilar(group).map(({ text, severity }) => findingText(text, severity, colours));
    return advice ? [...lines, adviceText(partsOf(advice, instructions), colours)] : lines;
  });
}

/**
 * @param {Finding} finding
 * @returns {boolean} whether the finding needs its own fix
 */
const isProblem = ({ level, consequence }) => level !== 'ok' && !consequence;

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
  if (mayBeManaged(findings))
    return `jambonz works with this Redis. Without Sentinels, Redis is ${SINGLE_UNLESS_MANAGED}.`;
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
 * Formats the verdict, the table of servers and the problems, and with `verbose` all other findings too.
 * @param {{facts: import('../../facts/types').Facts, findings: Finding[], verdict: Verdict}} report
 * @param {Colours} colours
 * @param {{verbose?: boolean}} [options]
 */
function toText({ facts, findings, verdict }, colours, { verbose } = {}) {
  const colour = verdict.works !== false && verdict.survives !== false ? colours.bold : colours.red;
  const lines = paragraph(verdictText(verdict, findings)).split('\n').map(colour);
  const addSection = (/** @type {string[]} */ section) => section.length > 0 && lines.push('', ...section);

  const examined = findings.find(({ id }) => id === 'configuration');
  const user = facts.app ? `, as used by process ${facts.app.pid}` : '';
  if (examined) lines.push(paragraph(`Examined: ${examined.text}${user}.`));
  addSection(overview(facts, colours));
  const isAssumption = (/** @type {Finding} */ finding) => kindOf(finding) === 'assumption';
  if (verdict.survives)
    addSection(findings.filter(isAssumption).map(({ text }) => paragraph(text, '', COMMAND)));

  const ordered = [...worstFirst(findings.filter(isProblem)), ...findings.filter((one) => !isProblem(one))];
  const shown = withoutRepeatedAdvice(ordered, facts);
  addSection(linesOf(shown.filter(isProblem), colours));
  lines.push(...migrationHint(verdict, findings).map((text) => paragraph(text)));

  const rest = shown.filter((finding) => !isProblem(finding));
  if (verbose) return [...lines, ...details(rest, facts.configuration.variables, colours)].join('\n');
  const passed = rest.filter((finding) => finding.level === 'ok' && !isAssumption(finding)).length;
  if (passed > 0) addSection([`${counted(passed, 'check')} passed; --verbose lists them.`]);
  return lines.join('\n');
}

module.exports = { isProblem, linesOf, toText };
