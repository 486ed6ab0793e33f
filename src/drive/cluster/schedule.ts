/**
 * A schedule is the list of actions that the test harness applies to a cluster. A schedule
 * identifies messages by their content, so that it can be shrunk and replayed.
 */
import { parseExactJson, stringifyExactJson } from '../../base/exact-json.js';
import { isObject } from '../../base/objects.js';
import { truncateText } from '../../report/text/lines.js';
import { isSafeJson } from '../../trace/parse/scan.js';
import { didYouMean } from '../../trace/parse/spelling.js';
import type { ClientDeed } from '../../trace/wire/wire.js';
import type { ClientRequest } from '../adapter/client-request.js';
import { REGISTER_OPERATION_TYPES, formatClientRequest } from '../adapter/client-request.js';

/** A message with its sender and recipient. */
export interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: unknown;
}

export type NodeAction =
  | ({ readonly do: 'propose'; readonly node: string } & ClientRequest)
  | ({ readonly do: 'deliver' | 'drop' | 'duplicate' } & Envelope)
  | { readonly do: 'fire'; readonly node: string; readonly timer: string }
  | { readonly do: 'crash' | 'restart'; readonly node: string }
  | { readonly do: 'partition'; readonly groups: readonly (readonly string[])[] }
  | { readonly do: 'heal' }
  /**
   * The liveness phase: heals the network, restarts all nodes and sends requests to one node until
   * a value is decided, for at most `steps` steps.
   */
  | {
      readonly do: 'quiet';
      readonly node: string;
      readonly steps: number;
      /** The nodes that stay unreachable during the phase. */
      readonly down?: readonly string[];
    };

export interface Schedule {
  readonly format: 'paxcheck-schedule';
  readonly version: 1;
  readonly nodes: number;
  readonly seed: number;
  readonly actions: readonly NodeAction[];
}

const MAX_VALUE_CHARS = 100;

const formatTruncated = (value: unknown): string =>
  truncateText(stringifyExactJson(value), MAX_VALUE_CHARS);

function formatFaultsEnd(down: readonly string[] = []): string {
  if (down.length === 0) return 'all faults end';
  const subject =
    down.length === 1
      ? `${down[0]} stays`
      : `${down.slice(0, -1).join(', ')} and ${down.at(-1)} stay`;
  return `${subject} unreachable, all other faults end`;
}

/** Formats an action, for example `deliver n1 -> n2: {"kind":"prepare"}`. */
export function formatNodeAction(action: NodeAction): string {
  switch (action.do) {
    case 'propose':
      return `${formatClientRequest(action, formatTruncated)} at ${action.node}`;
    case 'deliver':
    case 'drop':
    case 'duplicate':
      return `${action.do} ${action.from} -> ${action.to}: ${formatTruncated(action.message)}`;
    case 'fire':
      return `fire timer ${formatTruncated(action.timer)} of ${action.node}`;
    case 'crash':
    case 'restart':
      return `${action.do} ${action.node}`;
    case 'partition':
      return `partition ${action.groups.map((group) => `{${group.join(', ')}}`).join(' | ')}`;
    case 'heal':
      return 'heal the partition';
    case 'quiet':
      return `liveness check: ${formatFaultsEnd(action.down)}, and a client sends new requests, first to ${action.node}`;
  }
}

/** Returns the node that handles the action, or null if only the network is involved. */
export const actingNode = (action: NodeAction): string | null =>
  'node' in action ? action.node : action.do === 'deliver' ? action.to : null;

const isCount = (value: unknown, max: number): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max;

/** The maximum number of nodes in a cluster. */
export const MAX_NODES = 7;

/** Returns the node ids n1, n2, and so on. */
export const nodeIds = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => LITERAL_IDS[index] ?? `n${index + 1}`);

/** V8 compares literals by address, but computed strings by content. */
const LITERAL_IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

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
            String(action.do),
            ACTION_KINDS,
            `expected one of ${ACTION_KINDS.join(', ')}`,
          ) +
          ')'
      );
  }
}

/** Parses a schedule file. Returns a description of the problem if it is invalid. */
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
  return { ...rounded, actions };
}

/** Returns the text of a schedule file. */
export const serializeSchedule = (schedule: Schedule): string =>
  `${stringifyExactJson(schedule)}\n`;
