/** A schedule: what the kit does to a cluster, step by step. It names messages by what they are, so that it can be cut and run again. */
import { shortened } from '../../report/text/lines.js';
import { didYouMean } from '../../trace/parse/nearest.js';
import type { ClientDeed } from '../../trace/wire/wire.js';
import type { ClientRequest } from '../adapter/request.js';
import { DEEDS, showRequest } from '../adapter/request.js';

/** A message on its way. */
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
  /** Heal, restart everybody, and leave one node alone with its client until a value is decided, for so many steps at most. */
  | { readonly do: 'quiet'; readonly node: string; readonly steps: number };

export interface Schedule {
  readonly format: 'paxcheck-schedule';
  readonly version: 1;
  readonly nodes: number;
  readonly seed: number;
  readonly actions: readonly NodeAction[];
}

const MAX_SHOWN = 100;

const shown = (value: unknown): string => shortened(JSON.stringify(value), MAX_SHOWN);

/** `deliver n1 -> n2: {"kind":"prepare"}`. */
export function showAction(action: NodeAction): string {
  switch (action.do) {
    case 'propose':
      return `${showRequest(action, shown)} at ${action.node}`;
    case 'deliver':
    case 'drop':
    case 'duplicate':
      return `${action.do} ${action.from} -> ${action.to}: ${shown(action.message)}`;
    case 'fire':
      return `fire timer ${shown(action.timer)} of ${action.node}`;
    case 'crash':
    case 'restart':
      return `${action.do} ${action.node}`;
    case 'partition':
      return `partition ${action.groups.map((group) => `{${group.join(', ')}}`).join(' | ')}`;
    case 'heal':
      return 'heal the partition';
    case 'quiet':
      return `quiet: ${action.node} alone proposes, everything is delivered in order, up to ${action.steps} steps`;
  }
}

/** The node that does something in this step; null: only the network does. */
export const actingNode = (action: NodeAction): string | null =>
  'node' in action ? action.node : action.do === 'deliver' ? action.to : null;

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isCount = (value: unknown, most: number): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= most;

/** The most nodes that a cluster may have. */
export const MAX_NODES = 7;

/** The ids of so many nodes: n1, n2, ... */
export const nodeIds = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => `n${index + 1}`);

const KINDS: readonly NodeAction['do'][] = [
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

/** What is wrong with a step of a file; null if nothing is. */
function problemWithAction(action: unknown, nodes: readonly string[]): string | null {
  if (!isObject(action)) return 'it is no object';
  const has = (name: string): string | null => (name in action ? null : `it has no "${name}"`);
  const isNode = (name: string): string | null =>
    has(name) ??
    (nodes.includes(action[name] as string)
      ? null
      : `"${name}" is ${shown(action[name])}, and none of ${nodes.join(', ')}`);
  switch (action.do) {
    case 'propose':
      return (
        isNode('node') ??
        has('value') ??
        (action.does === undefined || DEEDS.includes(action.does as ClientDeed)
          ? null
          : `"does" is ${shown(action.does)}, and none of ${DEEDS.join(', ')}`)
      );
    case 'deliver':
    case 'drop':
    case 'duplicate':
      return isNode('from') ?? isNode('to') ?? has('message');
    case 'fire':
      return isNode('node') ?? (typeof action.timer === 'string' ? null : '"timer" is no string');
    case 'crash':
    case 'restart':
      return isNode('node');
    case 'partition':
      return Array.isArray(action.groups) &&
        action.groups.every(
          (group) => Array.isArray(group) && group.every((node) => nodes.includes(node as string)),
        )
        ? null
        : '"groups" is no list of lists of nodes';
    case 'heal':
      return null;
    case 'quiet':
      return (
        isNode('node') ??
        (isCount(action.steps, 1_000_000) ? null : '"steps" is no number of steps')
      );
    default:
      return (
        has('do') ??
        `"do" is ${shown(action.do)} (${didYouMean(String(action.do), KINDS, `it can be ${KINDS.join(', ')}`)})`
      );
  }
}

/** The schedule that this text is, or a sentence that says why it is none. */
export function readSchedule(text: string): Schedule | string {
  if (text.trim() === '') return 'it is empty';
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return `it is not JSON: ${error instanceof Error ? error.message : String(error)}`;
  }
  if (!isObject(data) || data.format !== 'paxcheck-schedule')
    return 'its "format" is not "paxcheck-schedule"';
  if (data.version !== 1) return `its "version" is ${shown(data.version)}; this paxcheck reads 1`;
  if (!isCount(data.nodes, MAX_NODES) || data.nodes < 1)
    return `"nodes" is no number from 1 to ${MAX_NODES}`;
  if (!isCount(data.seed, 2 ** 31 - 1)) return '"seed" is no number from 0 to 2147483647';
  if (!Array.isArray(data.actions)) return '"actions" is no list';
  const nodes = nodeIds(data.nodes);
  for (const [at, action] of data.actions.entries()) {
    const problem = problemWithAction(action, nodes);
    if (problem !== null) return `action ${at + 1}: ${problem}`;
  }
  return data as unknown as Schedule;
}
