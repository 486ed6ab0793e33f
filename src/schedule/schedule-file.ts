/** Reads and writes schedule files. */

import { parseExactJson, stringifyExactJson } from '../base/exact-json.js';
import { isNestedDeeperThan, isObject } from '../base/objects.js';
import { findActionProblem, formatTruncated, isCount } from './action-fields.js';
import { findRecordingProblem } from './recording-problem.js';
import {
  type Envelope,
  type Schedule,
  MAX_NAMED_NODES,
  MAX_NODES,
  idsOf,
  isNodeName,
} from './schedule.js';

/** More than any adapter may send. Readers traverse messages and states recursively. */
const MAX_DEPTH = 200;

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
  const maxNodes = 'names' in data ? MAX_NAMED_NODES : MAX_NODES;
  if (!isCount(data.nodes, maxNodes) || data.nodes < 1)
    return `"nodes" must be a number from 1 to ${maxNodes}`;
  if ('names' in data && !areNames(data.names, data.nodes))
    return '"names" must list one name for each node';
  if (!isCount(data.seed, 2 ** 31 - 1)) return '"seed" must be a number from 0 to 2147483647';
  if (!isSettings('settings' in data ? data.settings : {}))
    return '"settings" may have only the object "chosen", and a "seed" from 0 to 2147483647';
  const { defaultSettings: names = [] } = data;
  if (!Array.isArray(names) || names.some((name) => typeof name !== 'string'))
    return '"defaultSettings" must be a list of names';
  if ('clocks' in data && !isClocks(data.clocks))
    return '"clocks" must have a "drift" of at least 0 and less than 1';
  for (const name of ['calmMs', 'runAheadMs'])
    if (name in data && !isCount(data[name], 2 ** 31))
      return `"${name}" must be a number of milliseconds`;
  if (!Array.isArray(data.actions)) return '"actions" must be a list';
  if (!isVerbatim(data.verbatim ?? true))
    return '"verbatim" must be true, or a list of keys and indexes';
  if (!isCount(data.continuedAfter ?? 0, 2 ** 31))
    return '"continuedAfter" must be a number of actions';
  const nodes = idsOf(data as unknown as Schedule);
  for (const [index, action] of data.actions.entries()) {
    const problem = findActionProblem(action, nodes);
    if (problem !== null) return `action ${index + 1}: ${problem}`;
  }
  return withExactMessages(data as unknown as Schedule, text);
}

const areNames = (names: unknown, count: number): boolean =>
  Array.isArray(names) &&
  names.length === count &&
  new Set(names).size === count &&
  names.every(isNodeName);

const isSettings = (settings: unknown): boolean =>
  isObject(settings) &&
  Object.entries(settings).every(([key, value]) =>
    key === 'seed' ? isCount(value, 2 ** 31 - 1) : key === 'chosen' && isObject(value),
  );

const isClocks = (clocks: unknown): boolean =>
  isObject(clocks) && typeof clocks.drift === 'number' && clocks.drift >= 0 && clocks.drift < 1;

const isVerbatim = (path: unknown): boolean =>
  path === true ||
  (Array.isArray(path) && path.every((step) => typeof step === 'string' || isCount(step, 2 ** 31)));

function withExactMessages(rounded: Schedule, text: string): Schedule {
  const exact = parseExactJson(text, rounded) as Schedule;
  const actions = rounded.actions.map((action, index) =>
    'message' in action
      ? { ...action, message: (exact.actions[index] as Envelope).message }
      : action,
  );
  const { format, version, nodes, seed, sortsOutput, verbatim, continuedAfter } = rounded;
  return {
    format,
    version,
    nodes,
    ...(rounded.names && { names: rounded.names }),
    seed,
    ...(exact.settings && {
      settings: { ...rounded.settings, chosen: exact.settings.chosen ?? {} },
    }),
    ...(rounded.calmMs !== undefined && { calmMs: rounded.calmMs }),
    ...(rounded.runAheadMs !== undefined && { runAheadMs: rounded.runAheadMs }),
    ...(rounded.defaultSettings && { defaultSettings: rounded.defaultSettings }),
    ...(rounded.clocks && { clocks: rounded.clocks }),
    ...(sortsOutput === true && { sortsOutput }),
    ...(rounded.outcomesOnly === true && { outcomesOnly: true }),
    ...(verbatim && { verbatim }),
    ...(typeof continuedAfter === 'number' && { continuedAfter }),
    actions,
  };
}

/** Returns the text of a schedule file. */
export const serializeSchedule = (schedule: Schedule): string =>
  `${stringifyExactJson(schedule)}\n`;
