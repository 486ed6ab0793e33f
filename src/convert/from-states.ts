/**
 * Converts the states of a TLA+ run to a trace. The specification must be modelled on Lamport's
 * Paxos.tla: each message that a state adds to the variable `msgs` becomes an event.
 */

import { type TraceError, traceError } from '../trace/parse/errors.js';
import { showJson } from '../trace/parse/show.js';
import type { Trace } from '../trace/trace.js';
import { MAX_ACCEPTORS } from '../trace/wire/nodes.js';
import { validateEvent, validateHeader } from '../trace/wire/validate.js';
import type { Index, QuorumRule, ReportedVote, TraceEvent } from '../trace/wire/wire.js';
import {
  tlaIntegerOf,
  tlaEntriesOf,
  tlaFieldsOf,
  tlaKeyOf,
  tlaMembersOf,
  tlaNameOf,
  toTraceValue,
} from './tla-value.js';
import { withUsualFields, withUsualVariables } from './usual-names.js';

/**
 * The acceptors and quorums that the user specifies when importing a TLA+ run, because the run's
 * states may not contain them.
 */
export interface ImportOptions {
  readonly acceptors?: readonly string[] | undefined;
  readonly quorums?: QuorumRule | undefined;
}

export interface StatesFile {
  readonly file: string;
  /**
   * The name of the tool that produced the file. It is written to the `source` field of the trace
   * header.
   */
  readonly implementation: string;
  /** The variables of each state, keyed by variable name without any module prefix. */
  readonly states: readonly Readonly<Record<string, unknown>>[];
  /** Returns the JSON path of the state at `index`, for use in error messages. */
  readonly jsonPathOfState: (index: number) => string;
  /** True if the tool that wrote the file calls the run a violation. */
  readonly isViolation: boolean;
  readonly hasLaterRuns?: boolean;
}

/** What an import has assumed or left out, and so may keep the trace from showing a violation. */
export interface ImportNotes extends Pick<StatesFile, 'isViolation' | 'hasLaterRuns'> {
  readonly ignoredVariables: readonly string[];
  readonly assumesMajorities: boolean;
}

/** A trace that paxcheck has exported itself comes back whole, and has no notes. */
export type ImportedTrace = Trace & { readonly notes?: ImportNotes };

/** The maximum number of states in an imported run. */
const MAX_STATES = 1_000_000;

const SHAPE_HINT =
  "the specification must have the variables of Lamport's Paxos.tla. msgs " +
  'is a set of records [type |-> "1a", bal], ["1b", acc, bal, mbal, ' +
  'mval], ["2a", bal, val] and ["2b", acc, bal, val], or of variants such ' +
  'as Msg1a({ bal }). maxBal maps each acceptor to a ballot. For another ' +
  'specification, define an ALIAS with these variables';

function invalidStateError(
  { file }: StatesFile,
  field: string,
  expectedText: string,
  actualValue: unknown,
  hint = SHAPE_HINT,
): TraceError {
  return actualValue === undefined
    ? traceError('MISSING_FIELD', { file, field }, { expected: expectedText, got: 'nothing', hint })
    : traceError(
        'BAD_VALUE',
        { file, field },
        { expected: expectedText, got: showJson(actualValue), hint },
      );
}

/** Returns a name for the leader that differs from every acceptor's. */
function unusedLeaderName(acceptors: readonly string[]): string {
  let name = 'leader';
  while (acceptors.includes(name)) name += "'";
  return name;
}

interface MessageLocation {
  readonly statesFile: StatesFile;
  readonly path: string;
}

type Message = Readonly<Record<string, unknown>>;

/**
 * The message types in protocol order. Messages that first appear in the same state are sorted in
 * this order, so that replies follow requests.
 */
const MESSAGE_TYPES = ['1a', '1b', '2a', '2b'] as const;
const MESSAGE_TYPE_NAMES = ['prepare', 'promise', 'accept', 'accepted'];

/**
 * Normalizes a message type to its name in Paxos.tla. Variants in Quint and Apalache cannot start
 * with a digit, so they have names like Msg1a, M1a, Phase1a or Prepare.
 */
function normalizeType(type: unknown): unknown {
  if (typeof type !== 'string') return type;
  const name = type.toLowerCase();
  const [matchedType, secondMatch] = MESSAGE_TYPES.filter(
    (candidate, typeIndex) => name.includes(candidate) || name === MESSAGE_TYPE_NAMES[typeIndex],
  );
  return matchedType === undefined || secondMatch !== undefined ? type : matchedType;
}

const normalizeMessage = (message: Message): Message => ({
  ...withUsualFields(message),
  type: normalizeType(message.type),
});

function readBallot(message: Message, name: string, { statesFile, path }: MessageLocation): Index {
  const digits = tlaIntegerOf(message[name]);
  if (digits === undefined || digits.startsWith('-'))
    throw invalidStateError(
      statesFile,
      `${path}.${name}`,
      'a ballot: a non-negative integer',
      message[name],
    );
  return Number(digits) <= 0x7fffffff ? Number(digits) : digits;
}

function readAcceptor(message: Message, { statesFile, path }: MessageLocation): string {
  const name = tlaNameOf(message.acc);
  if (name === undefined)
    throw invalidStateError(
      statesFile,
      `${path}.acc`,
      'an acceptor: a string, a model value or an integer',
      message.acc,
    );
  return name;
}

function readValue(message: Message, name: string, { statesFile, path }: MessageLocation): unknown {
  if (message[name] === undefined)
    throw invalidStateError(statesFile, `${path}.${name}`, 'a value', undefined);
  return toTraceValue(message[name]);
}

/**
 * Returns true if a reported ballot and value stand for no vote. Paxos.tla uses the ballot -1. Other
 * specifications start at ballot 1, and use 0 as each acceptor's initial `maxVBal`, or with a value
 * such as `none`.
 */
function isNoVote(ballot: string, value: unknown, { states }: StatesFile): boolean {
  if (ballot !== '0') return ballot.startsWith('-');
  const { maxVBal, msgs } = states[0]!;
  const initialBallots = tlaEntriesOf(maxVBal);
  if (initialBallots !== undefined && tlaMembersOf(msgs)?.length === 0)
    return initialBallots.every(([, initial]) => tlaIntegerOf(initial) === '0');
  return typeof value === 'string' && /^(?:none|nil|null|no_?val(?:ue)?)$/i.test(value);
}

/** Returns the vote that a 1b message reports, if any. */
function readReportedVotes(message: Message, location: MessageLocation): ReportedVote[] {
  const { statesFile, path } = location;
  const digits = tlaIntegerOf(message.mbal);
  if (digits === undefined)
    throw invalidStateError(
      statesFile,
      `${path}.mbal`,
      'the ballot of the reported vote, or -1 for no vote',
      message.mbal,
    );
  return isNoVote(digits, message.mval, statesFile)
    ? []
    : [
        {
          ballot: readBallot(message, 'mbal', location),
          value: readValue(message, 'mval', location),
        },
      ];
}

function eventOf(message: Message, leader: string, location: MessageLocation): TraceEvent {
  switch (message.type) {
    case '1a':
      return { at: leader, kind: 'prepare', ballot: readBallot(message, 'bal', location) };
    case '1b':
      return {
        at: readAcceptor(message, location),
        kind: 'promise',
        ballot: readBallot(message, 'bal', location),
        votes: readReportedVotes(message, location),
      };
    case '2a':
      return {
        at: leader,
        kind: 'accept',
        ballot: readBallot(message, 'bal', location),
        value: readValue(message, 'val', location),
      };
    case '2b':
      return {
        at: readAcceptor(message, location),
        kind: 'accepted',
        ballot: readBallot(message, 'bal', location),
        value: readValue(message, 'val', location),
      };
    default:
      throw invalidStateError(
        location.statesFile,
        `${location.path}.type`,
        `one of ${MESSAGE_TYPES.map(showJson).join(', ')}`,
        message.type,
      );
  }
}

/** Returns the messages in a state's `msgs` variable, keyed by their canonical string form. */
function messagesIn(statesFile: StatesFile, index: number): Map<string, Message> {
  const field = `${statesFile.jsonPathOfState(index)}.msgs`;
  const { msgs } = statesFile.states[index]!;
  const members = tlaMembersOf(msgs);
  if (members === undefined) throw invalidStateError(statesFile, field, 'a set of messages', msgs);
  return new Map(
    members.map((member, memberIndex) => {
      const message = tlaFieldsOf(member);
      if (message === undefined)
        throw invalidStateError(
          statesFile,
          `${field}[${memberIndex}]`,
          'a message: a record with a field type',
          member,
        );
      return [tlaKeyOf(member), normalizeMessage(message)];
    }),
  );
}

/** Yields, state by state, the messages that were not yet in the previous state's `msgs` set. */
function* newMessagesOf(
  statesFile: StatesFile,
): Generator<{ readonly message: Message; readonly location: MessageLocation }> {
  let previousMessages: ReadonlyMap<string, Message> = new Map();
  for (const index of statesFile.states.keys()) {
    const currentMessages = messagesIn(statesFile, index);
    const path = `${statesFile.jsonPathOfState(index)}.msgs`;
    const removedMessage = [...previousMessages].find(([key]) => !currentMessages.has(key));
    if (removedMessage !== undefined)
      throw invalidStateError(
        statesFile,
        path,
        `a set that only grows and still contains ${showJson(removedMessage[1])}`,
        [...currentMessages.values()],
        'never remove a message from msgs; Paxos.tla models a lost message as one that no node handles',
      );
    const newMessages = [...currentMessages]
      .filter(([key]) => !previousMessages.has(key))
      .map(([, message]) => message);
    newMessages.sort(
      (a, b) =>
        MESSAGE_TYPES.indexOf(a.type as (typeof MESSAGE_TYPES)[number]) -
        MESSAGE_TYPES.indexOf(b.type as (typeof MESSAGE_TYPES)[number]),
    );
    for (const message of newMessages) yield { message, location: { statesFile, path } };
    previousMessages = currentMessages;
  }
}

const ACCEPTORS_HINT =
  'list all acceptors, including those that sent no message, as in --acceptors a1,a2,a3';

/**
 * Returns the acceptor names from the first available source: the user's option, the domain of
 * `maxBal`, or the constant `Acceptor` that Apalache writes into the first state.
 */
function acceptorsOf(
  statesFile: StatesFile,
  givenAcceptors: readonly string[] | undefined,
): readonly string[] {
  if (givenAcceptors !== undefined) return givenAcceptors;
  const { maxBal, Acceptor } = statesFile.states[0]!;
  const names = (
    maxBal === undefined
      ? tlaMembersOf(Acceptor)
      : tlaEntriesOf(maxBal)?.map(([acceptor]) => acceptor)
  )?.map(tlaNameOf);
  const field = `${statesFile.jsonPathOfState(0)}.maxBal`;
  if (names === undefined || names.length === 0)
    throw invalidStateError(
      statesFile,
      field,
      'a function from acceptors to ballots',
      maxBal,
      ACCEPTORS_HINT,
    );
  return names.map((name) => {
    if (name === undefined)
      throw invalidStateError(
        statesFile,
        field,
        'acceptors that are strings, model values or integers',
        maxBal,
        ACCEPTORS_HINT,
      );
    return name;
  });
}

/**
 * Returns the quorum rule that the user specified. Falls back to the constant `Quorum` of the first
 * state, and then to majority quorums.
 */
function quorumsOf(statesFile: StatesFile, givenQuorums: QuorumRule | undefined): QuorumRule {
  const { Quorum } = statesFile.states[0]!;
  if (givenQuorums !== undefined || Quorum === undefined)
    return givenQuorums ?? { kind: 'majority' };
  const sets = tlaMembersOf(Quorum)?.map((quorum) => tlaMembersOf(quorum)?.map(tlaNameOf));
  const hasOnlyNames = (quorum: readonly (string | undefined)[] | undefined): quorum is string[] =>
    quorum?.every((name) => name !== undefined) === true;
  if (!sets?.every(hasOnlyNames))
    throw invalidStateError(
      statesFile,
      `${statesFile.jsonPathOfState(0)}.Quorum`,
      'a set of sets of acceptors',
      Quorum,
      'specify the quorums, as in --quorums majority',
    );
  return { kind: 'sets', phase1: sets, phase2: sets };
}

function notesOn(input: StatesFile, options: ImportOptions): ImportNotes {
  const firstState = input.states[0]!;
  const { msgs, Acceptor, Quorum } = withUsualVariables(firstState);
  return {
    isViolation: input.isViolation,
    hasLaterRuns: input.hasLaterRuns ?? false,
    ignoredVariables: Object.keys(firstState).filter(
      (name) => name !== '#meta' && ![msgs, Acceptor, Quorum].includes(firstState[name]),
    ),
    assumesMajorities: options.quorums === undefined && Quorum === undefined,
  };
}

/**
 * Converts the states of an imported TLA+ run to a trace. Throws a TraceSchemaError if a state is
 * malformed or the resulting trace is invalid.
 */
export function traceOfStates(input: StatesFile, options: ImportOptions): ImportedTrace {
  const statesFile = { ...input, states: input.states.map(withUsualVariables) };
  const { file, states } = statesFile;
  if (states.length === 0)
    throw invalidStateError(
      statesFile,
      statesFile.jsonPathOfState(0),
      'at least one state',
      undefined,
    );
  checkLimit(states.length, MAX_STATES, 'states', file, 'import a shorter counterexample');
  const acceptors = acceptorsOf(statesFile, options.acceptors);
  checkLimit(acceptors.length, MAX_ACCEPTORS, 'acceptors', file, 'use a smaller cluster');
  const leader = unusedLeaderName(acceptors);
  const events = [...newMessagesOf(statesFile)].map(({ message, location }) => ({
    event: eventOf(message, leader, location),
    location,
  }));
  const header = {
    format: 'paxos-trace',
    version: '1.6',
    profile: 'synod',
    nodes: [
      ...acceptors.map((id) => ({ id, roles: ['acceptor'] })),
      { id: leader, roles: ['leader'] },
    ],
    quorums: quorumsOf(statesFile, options.quorums),
    ballots: { kind: 'integer' },
    order: 'total',
    complete: ['prepare', 'promise', 'accept', 'accepted'],
    durable: 'before-send',
    // `msgs` only grows, so even a late first state holds every message of the run.
    since: 0,
    source: { implementation: statesFile.implementation },
    events: events.length,
  };
  const context = validateHeader(header, { file });
  for (const { event, location } of events) {
    if (!context.roles.has(event.at))
      throw invalidStateError(
        statesFile,
        `${location.path}.acc`,
        `an acceptor: ${acceptors.map(showJson).join(', ')}`,
        event.at,
        ACCEPTORS_HINT,
      );
  }
  return {
    file,
    header: context.header,
    headerLine: 1,
    warnings: [],
    notes: notesOn(input, options),
    events: events.map(({ event }, index) => ({
      event: validateEvent({ ...event }, context, { file, line: index + 2 }),
      line: index + 2,
    })),
  };
}

/**
 * Throws TraceSchemaError LIMIT if `count` exceeds `max`. `noun` names the counted items in the
 * error message.
 */
function checkLimit(count: number, max: number, noun: string, file: string, hint: string): void {
  if (count <= max) return;
  const expectedText = `at most ${max} ${noun}`;
  throw traceError('LIMIT', { file }, { expected: expectedText, got: String(count), hint });
}
