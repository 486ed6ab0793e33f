/** Reads and writes schedule files. */
import { parseExactJson, stringifyExactJson } from '../../base/exact-json.js';
import { isNestedDeeperThan, isObject } from '../../base/objects.js';
import { REGISTER_OPERATION_TYPES } from '../../trace/client-request.js';
import { isSafeJson } from '../../trace/parse/scan.js';
import { didYouMean } from '../../trace/parse/spelling.js';
import type { ClientDeed } from '../../trace/wire/wire.js';
import { truncateText } from '../text/lines.js';
import { findRecordingProblem } from './recording-problem.js';
import type { Envelope, NodeAction, Schedule } from './schedule.js';
import { MAX_NODES, nodeIds } from './schedule.js';

/** More than any adapter may send. Readers traverse messages and states recursively. */
const MAX_DEPTH = 200;

const MAX_VALUE_CHARS = 100;

const formatTruncated = (value: unknown): string =>
  truncateText(stringifyExactJson(value), MAX_VALUE_CHARS);

const isCount = (value: unknown, max: number): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max;

const ACTION_KINDS: readonly NodeAction['do'][] = [
  'propose',
  'deliver',
  'drop',
  'duplicate',
  'fire',
  'crash',
  'restart',
  'partition',
  'heal',
  'quiet',
];

/** Describes why an action in a schedule file is invalid, or returns null if it is valid. */
function findActionProblem(action: unknown, nodes: readonly string[]): string | null {
  if (!isObject(action)) return 'expected a JSON object';
  const checkPresent = (name: string): string | null =>
    name in action ? null : `the field "${name}" is missing`;
  const checkNodeField = (name: string): string | null =>
    checkPresent(name) ??
    (nodes.includes(action[name] as string)
      ? null
      : `"${name}" is ${formatTruncated(action[name])}; expected one of ${nodes.join(', ')}`);
  const isNodeList = (list: unknown): list is unknown[] =>
    Array.isArray(list) && list.every((node) => nodes.includes(node as string));
  switch (action.do) {
    case 'propose':
      return (
        checkNodeField('node') ??
        checkPresent('value') ??
        (isSafeJson([action.value, action.expected ?? null])
          ? null
          : 'a trace cannot hold the value of this request; write numbers above 2^53 - 1 as strings') ??
        (action.does === undefined || REGISTER_OPERATION_TYPES.includes(action.does as ClientDeed)
          ? null
          : `"does" is ${formatTruncated(action.does)}; expected one ` +
            `of ${REGISTER_OPERATION_TYPES.join(', ')}`)
      );
    case 'deliver':
    case 'drop':
    case 'duplicate':
      return checkNodeField('from') ?? checkNodeField('to') ?? checkPresent('message');
    case 'fire':
      return (
        checkNodeField('node') ??
        (typeof action.timer === 'string' ? null : '"timer" must be a string')
      );
    case 'crash':
    case 'restart':
      return checkNodeField('node');
    case 'partition':
      return Array.isArray(action.groups) && action.groups.every(isNodeList)
        ? null
        : '"groups" must be a list of lists of nodes';
    case 'heal':
      return null;
    case 'quiet':
      return (
        checkNodeField('node') ??
        (isCount(action.steps, 1_000_000) ? null : '"steps" must be a number of steps') ??
        (action.down === undefined ||
        (isNodeList(action.down) && !action.down.includes(action.node))
          ? null
          : `"down" is ${formatTruncated(action.down)}; expected a list of nodes other than ${String(action.node)}`)
      );
    default:
      return (
        checkPresent('do') ??
        `"do" is ${formatTruncated(action.do)} (` +
          didYouMean(
            typeof action.do === 'string' ? action.do : '',
            ACTION_KINDS,
            `expected one of ${ACTION_KINDS.join(', ')}`,
          ) +
          ')'
      );
  }
}

/** Returns true if the text claims to be a schedule, even if it is malformed. */
export const isScheduleText = (text: string): boolean =>
  // A tool that sorts keys puts the actions first.
  /^\s*\{\s*"actions"\s*:\s*\[\s*\{\s*"do"/.test(text) ||
  (/^\s*\{/.test(text) && /"format"\s*:\s*"([^"]*)"/.exec(text)?.[1] === 'paxcheck-schedule');

/** Parses a schedule file with its recording. Returns a description of the problem if it is invalid. */
export function readRecordedSchedule(text: string): Schedule | string {
  const schedule = readSchedule(text);
  if (typeof schedule === 'string') return schedule;
  const data = parseExactJson(text) as Record<string, unknown>;
  return findRecordingProblem(data, schedule) ?? { ...data, ...schedule };
}

/** Like `readRecordedSchedule`, but ignores the recording, so that edited actions can be replayed. */
export function readSchedule(text: string): Schedule | string {
  if (text.trim() === '') return 'the file is empty';
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return `the file is not JSON: ${error instanceof Error ? error.message : String(error)}`;
  }
  if (!isObject(data) || data.format !== 'paxcheck-schedule')
    return '"format" must be "paxcheck-schedule"';
  if (isNestedDeeperThan(data, MAX_DEPTH))
    return `the JSON is nested more than ${MAX_DEPTH} levels deep`;
  if (data.version !== 1)
    return `"version" is ${formatTruncated(data.version)}, but this paxcheck reads only version 1`;
  if (!isCount(data.nodes, MAX_NODES) || data.nodes < 1)
    return `"nodes" must be a number from 1 to ${MAX_NODES}`;
  if (!isCount(data.seed, 2 ** 31 - 1)) return '"seed" must be a number from 0 to 2147483647';
  if (!Array.isArray(data.actions)) return '"actions" must be a list';
  const nodes = nodeIds(data.nodes);
  for (const [index, action] of data.actions.entries()) {
    const problem = findActionProblem(action, nodes);
    if (problem !== null) return `action ${index + 1}: ${problem}`;
  }
  return withExactMessages(data as unknown as Schedule, text);
}

function withExactMessages(rounded: Schedule, text: string): Schedule {
  const exact = parseExactJson(text, rounded) as Schedule;
  const actions = rounded.actions.map((action, index) =>
    'message' in action
      ? { ...action, message: (exact.actions[index] as Envelope).message }
      : action,
  );
  const { format, version, nodes, seed, sortsOutput } = rounded;
  return { format, version, nodes, seed, ...(sortsOutput === true && { sortsOutput }), actions };
}

/** Returns the text of a schedule file. */
export const serializeSchedule = (schedule: Schedule): string =>
  `${stringifyExactJson(schedule)}\n`;
