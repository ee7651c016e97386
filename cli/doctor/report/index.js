'use strict';

const { escapeControlChars } = require('../../../lib/escape-control-chars');
const { paragraph } = require('../../terminal/text');
const { counted } = require('../../shared/finding');
const { migrationHint } = require('../../shared/checks/migration');
const { mergeSimilar } = require('./merge-similar');

/** @typedef {import('../../shared/types').Finding} Finding */
/** @typedef {import('../../terminal/colours').Colours} Colours */
/** @typedef {{works: boolean, survives: boolean | null}} Verdict */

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

/** @type {Record<import('../../shared/types').Level, {label: string, colour: 'green' | 'yellow' | 'red'}>} */
const LEVELS = {
  failure: { label: 'FAILURE', colour: 'red' },
  warning: { label: 'WARNING', colour: 'yellow' },
  ok: { label: 'ok', colour: 'green' }
};

const LABEL_WIDTH = 'WARNING  '.length;

/** @param {string} text @param {import('../../shared/types').Level} level @param {Colours} colours @returns {string} */
function findingText(text, level, colours) {
  const { label, colour } = LEVELS[level];
  return paragraph(text, label.padEnd(LABEL_WIDTH)).replace(label, colours[colour](label));
}

/** @param {string} advice @param {Colours} colours @returns {string} */
function adviceText(advice, colours) {
  const lines = paragraph(advice, `${' '.repeat(LABEL_WIDTH)}-> `).split('\n');
  return lines.map(colours.dim).join('\n');
}

/**
 * Findings with the same advice stand together above it, and those that differ in one name are one.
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
    const [{ advice }] = group;
    const lines = mergeSimilar(group).map(({ text, level }) => findingText(text, level, colours));
    return advice ? [...lines, adviceText(advice, colours)] : lines;
  });
}

/** @param {Finding} finding @returns {boolean} it needs a remedy of its own */
const isProblem = ({ level, consequence }) => level !== 'ok' && !consequence;

/** Warnings about how a deployment was built. They were as true yesterday, so they are not why somebody asks today. */
const DESIGN_WARNINGS = new Set(
  (
    'down-after-long down-after-short even-sentinels eviction min-replicas-tight no-password no-persistence ' +
    'parting-denied password-not-needed quorum-of-one role-unknown round-trip sentinel-no-password sentinel-polled ' +
    'sentinel-settings-differ sentinel-slow sentinels-share-a-host tls-expires-soon too-few-sentinels ' +
    'unused-variables versions-differ'
  ).split(' ')
);

/** @param {Finding} problem @returns {number} the lower, the likelier it is the cause of the trouble */
function rank({ id, level, concerns }) {
  if (level === 'failure') return concerns === 'work' ? 0 : 1;
  return DESIGN_WARNINGS.has(id) ? 3 : 2;
}

/** @param {Verdict} verdict */
function verdictText({ works, survives }) {
  if (!works) return 'jambonz does not work with this Redis.';
  if (survives === null) return 'jambonz works with this Redis. Without Sentinels, it stops when Redis does.';
  return `jambonz works with this Redis, ${survives ? 'and would survive' : 'but would not survive'} a failover.`;
}

/**
 * @param {Finding[]} findings that were not shown before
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
 * The answer, what stands in the way, each cause once, and everything else if it is asked for.
 * @param {{findings: Finding[], variables: Record<string, string>, verdict: Verdict}} report
 * @param {Colours} colours
 * @param {{verbose?: boolean}} [options]
 */
function toText({ findings, variables, verdict }, colours, { verbose } = {}) {
  const problems = findings.filter(isProblem).sort((a, b) => rank(a) - rank(b));
  const colour = verdict.works && verdict.survives !== false ? colours.bold : colours.red;
  const lines = paragraph(verdictText(verdict)).split('\n').map(colour);
  const examined = findings.find(({ id }) => id === 'configuration');
  if (examined) lines.push(paragraph(`Examined: ${examined.text}.`));
  if (problems.length > 0) lines.push('', ...linesOf(problems, colours));
  lines.push(...migrationHint(verdict, findings).map((text) => paragraph(text)));
  const rest = findings.filter((finding) => !isProblem(finding));
  if (verbose) return [...lines, ...details(rest, variables, colours)].join('\n');
  const well = rest.filter(({ level }) => level === 'ok').length;
  if (well > 0) lines.push('', `${counted(well, 'check')} found nothing wrong; --verbose lists them.`);
  return lines.join('\n');
}

module.exports = { isProblem, linesOf, toText };
