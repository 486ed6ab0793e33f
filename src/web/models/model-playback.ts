/** Prepares a run of a node model for display: its timeline, scenes and changes of state. */

import { displayOf, typeNameOf } from '../../../model/nodes/text.js';
import type { NodeAction } from '../../../model/nodes/types.js';
import { plural } from '../../base/base.js';
import { isObject } from '../../base/objects.js';
import type { Scene, SceneMessage } from '../cluster/scene.js';
import {
  type StateChange,
  type StepDescription,
  PLAIN_ROW,
  plainTimeline,
} from '../playback/general-steps.js';
import { type ModelRun, type ModelState, localStatesOf } from '../playback/model-file.js';
import { type PlaybackRow, NO_MESSAGES_TEXT } from '../playback/playback.js';
import type { GeneralRun } from '../views/general-run.js';
import { changesBetween, factsOf } from './state-changes.js';

type Action = NodeAction<unknown>;

interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly message: unknown;
  /** Equal for the copies of one message. */
  readonly key: string;
  readonly stepIndex: number;
}

interface NetworkStep {
  /** The message that the step delivers or loses. */
  readonly handled: SentMessage | undefined;
  readonly inFlight: readonly SentMessage[];
}

const keyOf = (from: string, to: string, message: unknown): string =>
  displayOf([from, to, message]);

/**
 * Follows each message from its sending to its delivery. The inboxes alone do not tell what is in
 * flight, because a persistent network keeps delivered messages.
 */
function followMessages({ actions, states }: ModelRun): NetworkStep[] {
  const lastSent = new Map<string, SentMessage>();
  let inFlight: readonly SentMessage[] = [];
  return actions.map((action, stepIndex) => {
    const key = 'from' in action ? keyOf(action.from, action.node, action.message) : '';
    const handled = inFlight.find((sent) => sent.key === key) ?? lastSent.get(key);
    const newMessages = action.sent.flatMap(({ to: receivers, message }) =>
      receivers.map((to) => {
        const from = action.node;
        return { from, to, message, key: keyOf(from, to, message), stepIndex };
      }),
    );
    for (const sent of newMessages) lastSent.set(sent.key, sent);
    const remaining = inFlight.filter((sent) => sent !== handled || action.kind === 'duplicate');
    inFlight = keptByNetwork([...remaining, ...newMessages], states[stepIndex + 1]!);
    return { handled, inFlight };
  });
}

/** Some networks keep only one copy of a message that is sent twice. */
function keptByNetwork(messages: readonly SentMessage[], { inboxes }: ModelState): SentMessage[] {
  const keys = Object.entries(inboxes).flatMap(([to, inbox]) =>
    inbox.map(({ from, message }) => keyOf(from, to, message)),
  );
  return messages.filter(({ key }) => keys.includes(key) && keys.splice(keys.indexOf(key), 1));
}

/** Returns the numbers in a value, or those in its nested objects if it has none of its own. */
function numbersIn(value: unknown): unknown[] {
  const fields = Object.values(isObject(value) ? value : {});
  const numbers = fields.filter(Number.isFinite);
  return numbers.length > 0 ? numbers : fields.flatMap(numbersIn);
}

/** Returns a message's type and numbers, as in `prepare(3)`, or the whole of an untyped message. */
function shortText(message: unknown): string {
  const typeName = typeNameOf(message);
  if (/^[({]/.test(typeName)) return displayOf(message);
  const numbers = numbersIn(message);
  return numbers.length === 0 ? typeName : `${typeName}(${numbers.join(', ')})`;
}

/** Returns what happens in a step, and then one clause for each message that the node sends. */
function describeAction(action: Action, format: (message: unknown) => string): string[] {
  const sends = action.sent.map(
    ({ to, message }) => `sends ${format(message)} to ${to.join(', ')}`,
  );
  const { node } = action;
  if (action.kind === 'step') return [`${node} takes step ${action.name}`, ...sends];
  if (action.kind === 'crash') return [`${node} crashes and restarts`];
  const delivery = `${format(action.message)} from ${action.from}`;
  if (action.kind === 'lose') return [`The network loses ${delivery} to ${node}`];
  return [
    `${node} receives ${action.kind === 'duplicate' ? 'a copy of ' : ''}${delivery}`,
    ...sends,
  ];
}

/** Returns the fields of local states that step number `cursor` changes. */
export function changesAt({ states }: ModelRun, cursor: number): StateChange[] {
  const oldLocals = localStatesOf(states[Math.max(0, cursor - 1)]!);
  return [...localStatesOf(states[cursor]!)].flatMap(([node, local]) =>
    changesBetween(oldLocals.get(node), local, node),
  );
}

function sceneOf({ actions, states }: ModelRun, cursor: number, network?: NetworkStep): Scene {
  const action = actions[cursor - 1];
  const isLoss = action?.kind === 'lose';
  const oldLocals = localStatesOf(states[Math.max(0, cursor - 1)]!);
  const copyCounts = new Map<string, number>();
  const shown = ({ from, to, message }: SentMessage, status: SceneMessage['status']) => {
    // The picture of a model has no routes to show the sender.
    const text = `${from}: ${shortText(message)}`;
    // The picture tells messages apart by their text.
    const key = keyOf(from, to, text);
    const copy = (copyCounts.get(key) ?? 0) + 1;
    copyCounts.set(key, copy);
    return { from, to, text: copy === 1 ? text : `${text} #${copy}`, status };
  };
  return {
    groups: Object.entries(states[cursor]!.nodes).map(([title, locals]) => ({
      title,
      nodes: Object.entries(locals).map(([id, local]) => ({
        id,
        facts: factsOf(local, oldLocals.get(id)),
        isActive: id === action?.node && !isLoss,
      })),
    })),
    messages: [
      ...(network?.handled ? [shown(network.handled, isLoss ? 'lost' : 'delivered')] : []),
      ...(network?.inFlight ?? []).map((sent) => shown(sent, 'in flight')),
    ],
  };
}

const outcomeOf = ({ kind, property, stuckText, calm }: ModelRun): string =>
  `${property} is ${kind === 'Witness' ? 'satisfied' : stuckText === '' || calm ? 'violated' : 'out of reach'}`;

const repeats = ({ calm }: ModelRun, cursor: number): boolean =>
  cursor > (calm?.repeatStart ?? Infinity);

function describeStep(run: ModelRun, cursor: number): StepDescription {
  const { actions, recorded, stuckText, kind, calm, historyTexts = [] } = run;
  const action = actions[cursor - 1];
  const isLast = cursor === actions.length;
  const place = recorded
    ? `: ${recorded.places[cursor - 1]}`
    : repeats(run, cursor)
      ? ', which repeats'
      : '';
  const calmNote =
    cursor === calm?.start ? ['From here on, there are no faults or early timers.'] : [];
  const ending = isLast ? [stuckText, ...historyTexts, ...(recorded?.cause.split('\n') ?? [])] : [];
  return {
    title: action ? `Step ${cursor}${place}` : 'Initial state',
    outcome: isLast && !recorded ? { text: outcomeOf(run), isGood: kind === 'Witness' } : undefined,
    paragraphs: [...calmNote, ...ending].filter(Boolean),
    changes: action && changesAt(run, cursor),
    lists: action ? [{ title: 'Action', items: describeAction(action, displayOf) }] : [],
  };
}

export function playbackOfModelRun(run: ModelRun): GeneralRun {
  const nodeNames = [...localStatesOf(run.states[0]!).keys()];
  const network = followMessages(run);
  const rows = run.actions.map((action, index): PlaybackRow => {
    const clauses = describeAction(action, shortText);
    const { handled } = network[index]!;
    const isLast = index === run.actions.length - 1;
    const actionText =
      action.kind === 'receive'
        ? `${action.from} → ${action.node}: ${shortText(action.message)}`
        : clauses[0]!;
    return {
      ...PLAIN_ROW,
      actionText: repeats(run, index + 1) ? `↻ ${actionText}` : actionText,
      resultText: clauses.slice(1).join('; '),
      sentence: clauses.join('; '),
      outcomes: isLast && run.kind === 'Witness' ? [`${run.property} is satisfied`] : [],
      shape: action.kind === 'crash' ? 'crash' : action.kind === 'lose' ? 'loss' : 'other',
      laneIndex: nodeNames.indexOf(action.node),
      causeStepIndexes: handled === undefined ? [] : [handled.stepIndex],
      violations: isLast && run.kind === 'Counterexample' ? [run.property] : [],
    };
  });
  const when = rows.length === 0 ? 'in the initial state' : `after ${plural(rows.length, 'step')}`;
  return {
    ...plainTimeline(nodeNames, NO_MESSAGES_TEXT, rows),
    source: 'model',
    label: `${run.kind}: ${run.property}`,
    headline: run.recorded
      ? `Trace: ${run.recorded.title}`
      : `${run.stuckText === '' ? run.kind : 'STUCK'}: ${outcomeOf(run)} ${when}`,
    subject: run.modelName,
    isFailure: run.kind === 'Counterexample',
    openingStep: run.kind === 'Counterexample' ? rows.length : 0,
    describeStep: (cursor) => describeStep(run, cursor),
    sceneAt: (cursor) => sceneOf(run, cursor, network[cursor - 1]),
  };
}
