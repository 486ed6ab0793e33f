/** Describes a user's model, from `explore --module`, for the reports. */
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../model/protocol.js';
import type { ProtocolRun } from '../../../engine/protocol.js';
import { wrapLine } from '../../text/terminal.js';
import type { GeneralModel } from './general-model.js';
import { fieldLines } from '../layout.js';
import { formatAction, stateChangeLines, stateLines, toJsonValue } from './state-text.js';

/** Leaves room for the report's indentation within 80 columns. */
const STEP_WIDTH = 78;

/** Returns the local states of a node model by node name. */
const localStatesOf = (state: unknown): unknown =>
  Object.fromEntries(
    Object.values((state as { nodes: Record<string, object> }).nodes).flatMap((group) =>
      Object.entries(group),
    ),
  );

/** Lists the initial state as step 0, and then each action with the changes that it makes. */
function counterexampleLines<S, A>(
  protocol: Protocol<S, A>,
  { start, transitions }: ProtocolRun<S, A>,
  verbose: boolean,
): string[] {
  const states = [start, ...transitions.map(({ next }) => next)];
  // A node model's actions already name the messages, so the changes to its inboxes add nothing.
  const shownStates =
    verbose || clusterBehind(protocol) === undefined ? states : states.map(localStatesOf);
  const steps = [
    { title: 'initial state', details: stateLines(shownStates[0]) },
    ...transitions.map(({ action }, index) => ({
      title: formatAction(protocol, action),
      details: stateChangeLines(shownStates[index], shownStates[index + 1]),
    })),
  ];
  const width = String(transitions.length).length;
  return steps.flatMap(({ title, details }, index) => [
    ...wrapLine(`${String(index).padStart(width)}. ${title}`, STEP_WIDTH),
    ...details.map((line) => ' '.repeat(width + 4) + line),
  ]);
}

export function moduleModel<S, A>(
  protocol: Protocol<S, A>,
  file: string,
  params: Readonly<Record<string, unknown>>,
): GeneralModel<S, A> {
  const boundsText = Object.entries(params)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(', ');
  return {
    protocol,
    name: file,
    boundsText,
    setupLines: boundsText === '' ? [] : fieldLines('Params', boundsText),
    identityJson: { protocol: 'module', module: file, params },
    safeText: 'every invariant holds',
    describeViolation: (invariant) => ({ headline: `${invariant} is violated` }),
    counterexampleLines: (run, verbose) => counterexampleLines(protocol, run, verbose),
    counterexampleJson: ({ start, transitions }) => ({
      steps: transitions.map(({ action }) => formatAction(protocol, action)),
      actions: transitions.map(({ action }) => toJsonValue(action)),
      states: [start, ...transitions.map(({ next }) => next)].map(toJsonValue),
    }),
  };
}
