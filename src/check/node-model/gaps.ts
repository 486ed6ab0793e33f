/** The reasons for `inconclusive`. check.test.ts follows each remedy. */

import { displayOf, typeNameOf } from '../../../model/nodes/text.js';
import type { ModelEvent, ModelGap, ModelSend } from './types.js';

export const NOTHING_EXERCISED: ModelGap = {
  kind: 'nothing-exercised',
  message: 'The trace has no sent message or change of state to compare with the model.',
  remedy: 'Log each message that a node sends as {"to": NODE, "message": MESSAGE}.',
};

export const lateStart = (event: ModelEvent): ModelGap => ({
  kind: 'late-start',
  event,
  message: `The trace of ${event.node} starts late and never gives its state.`,
  remedy: 'Log {"state": STATE} once, between two handlers, or record the node from its start.',
});

export const tooManyCandidates = (
  event: ModelEvent,
  width: number,
  limit: number,
  silentSteps: readonly string[],
  hasUnloggedRestarts: boolean,
): ModelGap => ({
  kind: 'too-many-candidates',
  event,
  message:
    width > limit
      ? `${event.node} could be in more than ${limit} states of the model.`
      : `${event.node} could be in ${width} states of the model, and following so many has used up the work that --limit candidates=${limit} allows.`,
  remedy:
    (hasUnloggedRestarts ? 'Log each restart, and remove "unloggedRestarts". ' : '') +
    (silentSteps.length > 0
      ? `Log {"step": NAME} before each step that sends nothing, and declare "loggedSteps": ${JSON.stringify(silentSteps)}. `
      : 'Log {"state": STATE} after each handler. ') +
    'If the states are finitely many, you can instead raise --limit candidates=N.',
});

export const endlessChoice = (event: ModelEvent, handler: string): ModelGap => ({
  kind: 'endless-choice',
  event,
  message: `Without the limit of within(), the ${handler} of ${event.node} has too many outcomes, and none of those tried explains this line.`,
  remedy:
    'Move the loop into choose(() => VALUES, (sent) => sent.FIELD), which reads the value from the trace.',
});

export const distantChoice = (event: ModelEvent, value: unknown): ModelGap => ({
  kind: 'distant-choice',
  event,
  message:
    value === undefined
      ? `No value in the domain of choose() explains this line, but ${event.node} may have chosen another one that its next sends do not show.`
      : `${event.node} may have chosen ${displayOf(value)} long before it sent that value, beyond the look-ahead of choose().`,
  remedy:
    'Add the value to the domain of choose(), or model it as a message that the node receives.',
});

export const ambiguousSends = (event: ModelEvent): ModelGap => ({
  kind: 'ambiguous-sends',
  event,
  message: `The equal messages of ${event.node} can be new, late or retransmitted in too many ways, and none of those tried explains this line.`,
  remedy: 'Log {"state": STATE} after each handler, or number the messages.',
});

export const unsentMessages = (event: ModelEvent, { to, message }: ModelSend): ModelGap => ({
  kind: 'unsent-messages',
  event,
  message: `${event.node} still has to send ${typeNameOf(message)} to ${to}. It logs its sends late, so the message may be omitted or still in its queue.`,
  remedy: 'Log each send when it is queued, or let the queue drain before the node stops.',
});

export const overtakenStep = (event: ModelEvent, steps: readonly string[]): ModelGap => ({
  kind: 'overtaken-step',
  event,
  message: `The model allows this line only if ${event.node} took an unlogged step before an input, and logged its sends after that input. Without threads or a send queue, this is a deviation.`,
  remedy: `Log {"step": NAME} when a step runs, and declare "loggedSteps": ${JSON.stringify(steps)}.`,
});

export const unknownInbox = (event: ModelEvent): ModelGap => ({
  kind: 'unknown-inbox',
  event,
  message: `A step of ${event.node} reads its inbox, and unlogged messages there might explain this line.`,
  remedy: 'Log each message in the inbox as {"from": NODE, "message": MESSAGE, "queued": true}.',
});

export const doubtfulViolation = (
  event: ModelEvent,
  invariant: string,
  senders: readonly string[],
): ModelGap => ({
  kind: 'unlogged-sender',
  event,
  message: `${invariant} does not hold here, but missing events of ${senders.join(', ')} might explain that.`,
  remedy: `Log all that ${senders.join(', ')} received and sent, from the start of the run to its end.`,
});

export const unconfirmedMessage = (event: ModelEvent): ModelGap => ({
  kind: 'unlogged-sender',
  event,
  message: `The trace does not show that ${event.data.from!} sent this message, and --strict takes none on trust.`,
  remedy: `Record ${event.data.from!} from its start, or leave out --strict.`,
});

export const MEMORY_LIMIT: ModelGap = {
  kind: 'memory-limit',
  message: "The check stopped at Node's heap limit.",
  remedy:
    'Raise it with --max-old-space-size=MB in the variable NODE_OPTIONS, or record a shorter run.',
};
