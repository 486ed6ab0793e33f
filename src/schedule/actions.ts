/**
 * Describes each action of a schedule once, for the parser, the reports, the page and the shrinker.
 * `DrivenCluster` performs them.
 */

import { joinWithAnd } from '../base/join-with-and.js';
import { formatClientRequest } from '../trace/client-request.js';
import type { FaultyInput } from './machine-faults.js';
import type { Envelope, NodeAction } from './schedule.js';

/** action-fields.ts checks each type. The shrinker renames the fields of type `node`. */
export type FieldType =
  | 'node'
  | 'text'
  | 'json'
  | 'value'
  | 'expected'
  | 'operation'
  | 'groups'
  | 'steps'
  | 'ticks'
  | 'ms'
  | 'flag'
  | 'version'
  | 'keeps'
  | 'nodes'
  | 'down';

/** The faults under which a node is. */
export interface NodeFaults {
  readonly isDown?: boolean;
  /** The nodes that a partition separates from this one. */
  readonly cutOffFrom?: readonly string[];
}

export interface Formatters {
  readonly value: (value: unknown) => string;
  readonly message: (envelope: Envelope) => string;
}

interface ActionKind<Action> {
  readonly fields: Readonly<
    Record<Exclude<keyof Action, 'do' | 'crashBeforeSync' | keyof FaultyInput>, FieldType>
  >;
  /**
   * A node answers an `input`. A `loss` only keeps messages from arriving, so a shrunk schedule can
   * usually do without it, unlike any other `fault`.
   */
  readonly role: 'input' | 'loss' | 'fault' | 'check';
  /** Names the action as the trigger of a failure. */
  readonly noun: string;
  /** The name under which a report counts it among the faults. */
  readonly countedAs: string | null;
  /** The symbol in the page's diagram. */
  readonly shape: 'request' | 'other' | 'loss' | 'copy' | 'timer' | 'crash' | 'restart' | 'network';
  readonly text: (action: Action, format: Formatters) => string;
  /** What the action changes for one of the nodes. */
  readonly faults: (action: Action, node: string, nodes: readonly string[]) => NodeFaults;
}

const unchanged = (): NodeFaults => ({});

export const formatTicks = (ticks = 1): string => (ticks === 1 ? '' : ` (${ticks} times)`);

const ON_MESSAGE = {
  fields: { from: 'node', to: 'node', message: 'json' },
  text: (action: NodeAction & Envelope, format: Formatters) =>
    `${action.do} ${action.from} -> ${action.to}: ${format.message(action)}`,
  faults: unchanged,
} as const;

export const ACTIONS: { readonly [Do in NodeAction['do']]: ActionKind<NodeAction & { do: Do }> } = {
  propose: {
    fields: { node: 'node', value: 'value', expected: 'expected', does: 'operation' },
    role: 'input',
    noun: 'request',
    countedAs: null,
    shape: 'request',
    text: (action, format) => `${formatClientRequest(action, format.value)} at ${action.node}`,
    faults: unchanged,
  },
  deliver: { ...ON_MESSAGE, role: 'input', noun: 'message', countedAs: null, shape: 'other' },
  drop: { ...ON_MESSAGE, role: 'loss', noun: 'drop', countedAs: 'drops', shape: 'loss' },
  duplicate: {
    ...ON_MESSAGE,
    role: 'fault',
    noun: 'duplicate',
    countedAs: 'duplicates',
    shape: 'copy',
  },
  fire: {
    fields: { node: 'node', timer: 'text', ticks: 'ticks' },
    role: 'input',
    noun: 'timer',
    countedAs: null,
    shape: 'timer',
    text: ({ timer, node, ticks }, format) =>
      `fire timer ${format.value(timer)} of ${node}${formatTicks(ticks)}`,
    faults: unchanged,
  },
  operate: {
    fields: { node: 'node', name: 'text', target: 'node' },
    role: 'input',
    noun: 'command',
    countedAs: null,
    shape: 'request',
    text: ({ name, target, node }, format) =>
      `command ${format.value(name)} for ${target} at ${node}`,
    faults: unchanged,
  },
  crash: {
    fields: { node: 'node', keeps: 'keeps' },
    role: 'fault',
    noun: 'crash',
    countedAs: 'crashes',
    shape: 'crash',
    text: ({ node, keeps }) =>
      `crash ${node}${keeps === 'writes' ? ', keeping its unsynced writes' : ''}`,
    faults: (action, node) => (action.node === node ? { isDown: true } : {}),
  },
  restart: {
    fields: { node: 'node' },
    role: 'input',
    noun: 'restart',
    countedAs: null,
    shape: 'restart',
    text: ({ node }) => `restart ${node}`,
    faults: (action, node) => (action.node === node ? { isDown: false } : {}),
  },
  partition: {
    fields: { groups: 'groups' },
    role: 'loss',
    noun: 'partition',
    countedAs: 'partitions',
    shape: 'network',
    text: ({ groups }) => `partition ${groups.map((group) => `{${group.join(', ')}}`).join(' | ')}`,
    faults: ({ groups }, node, nodes) => {
      const groupOf = (id: string): unknown => groups.find((group) => group.includes(id));
      return { cutOffFrom: nodes.filter((other) => groupOf(other) !== groupOf(node)) };
    },
  },
  heal: {
    fields: {},
    role: 'loss',
    noun: 'heal',
    countedAs: null,
    shape: 'network',
    text: () => 'heal the partition',
    faults: () => ({ cutOffFrom: [] }),
  },
  synchronize: {
    fields: {},
    role: 'check',
    noun: 'synchronization',
    countedAs: null,
    shape: 'network',
    text: () => 'all clocks run together from here on',
    faults: unchanged,
  },
  wait: {
    fields: { node: 'node', ms: 'ms' },
    role: 'fault',
    noun: 'wait',
    countedAs: null,
    shape: 'timer',
    text: ({ node, ms }) => `${ms} ms pass on ${node}'s clock`,
    faults: unchanged,
  },
  quiet: {
    fields: {
      node: 'node',
      steps: 'steps',
      down: 'down',
      sudden: 'flag',
      load: 'flag',
      version: 'version',
      write: 'flag',
      catchUp: 'flag',
      witnesses: 'nodes',
    },
    role: 'check',
    noun: 'liveness check',
    countedAs: null,
    shape: 'network',
    text: ({ down, node, load }) =>
      `liveness check: ${formatFaultsEnd(down)}, and ${load ? 'clients keep sending' : 'a client sends'} new requests, first to ${node}`,
    faults: ({ down = [] }, node) => ({ cutOffFrom: [], isDown: down.includes(node) }),
  },
};

export const kindOfAction = (action: NodeAction): ActionKind<NodeAction> =>
  ACTIONS[action.do] as ActionKind<NodeAction>;

export const fieldsOf = (action: NodeAction): [name: string, type: FieldType][] =>
  Object.entries<FieldType>(ACTIONS[action.do].fields);

function formatFaultsEnd(down: readonly string[] = []): string {
  if (down.length === 0) return 'all faults end';
  const subject = `${joinWithAnd(down)} ${down.length === 1 ? 'stays' : 'stay'}`;
  return `${subject} unreachable, all other faults end`;
}
