/**
 * A crash within a step. The node handles the whole input, and lists its syncs. The step is then
 * *cut* just before one of them: later messages are never sent, and the disk undoes later syncs.
 *
 * Messages and syncs are facts, but a node may report an event before or after it takes effect. A
 * cut step therefore has several *readings*, and a run fails only if it fails in all of them.
 * So has a crash that keeps unsynced writes, because their reports may have waited for the sync.
 */

import { isSameJson } from '../../../base/objects.js';
import { TraceError } from '../../../trace/parse/errors.js';
import type {
  DriveCaps,
  NodeOkAnswer,
  NodeOutAnswer,
  NodeSync,
  TraceEvent,
} from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import type { TraceRecorder } from '../recording/trace-recorder.js';

export type StepAnswer = NodeOkAnswer | NodeOutAnswer;

export const canCutSteps = ({ crash, syncs, machineFaults }: DriveCaps = {}): boolean =>
  crash === true && (syncs === true || machineFaults === true);

/** A failing run is checked once for each combination of its steps' readings. */
const MAX_READINGS = 64;

/** A saved schedule must still be cut after its nodes have begun to report more. */
const MAX_PLANNED_READINGS = 4096;

/** These events describe what the node stores, so they take effect with a sync. */
const STORED_KINDS = ['promise', 'accepted', 'nack', 'state', 'snapshot', 'trim'];

/** These are no reports but the deed itself, such as the reply to a client. */
const CERTAIN_KINDS = ['returned', 'read', 'failed', 'unknown', 'restart'];

/** A long series of these counts as one event, which keeps the readings few. */
const LEARNING_KINDS = ['chosen', 'decided', 'applied', 'executed', 'skipped'];

/** The indices of those events of a step that took effect. */
type Reading = readonly number[];

/** Lists the indices before which the other events may end, and likewise the stored events. */
function endsOfGroups(kinds: readonly string[], reportedCount: number): [number[], number[]] {
  const indices = [...kinds.keys()];
  const isIn = (group: readonly string[], index: number): boolean => group.includes(kinds[index]!);
  const stored = indices.filter((index) => isIn(STORED_KINDS, index));
  const others = indices.filter((index) => !isIn([...STORED_KINDS, ...CERTAIN_KINDS], index));
  const endsOf = (group: readonly number[]): number[] => [
    ...new Set([
      group.find((index) => index >= reportedCount) ?? Infinity,
      Infinity,
      ...group.filter(
        (index, at) => !(isIn(LEARNING_KINDS, index) && isIn(LEARNING_KINDS, group[at - 1] ?? -1)),
      ),
    ]),
  ];
  return [endsOf(others), endsOf(stored)];
}

/**
 * Lists the readings, beginning with the literal one. Stored events take effect in the order of
 * their reports, and so do the others, but each group at its own pace.
 */
export function readingsOf(kinds: readonly string[], reportedCount: number): Reading[] {
  const [otherEnds, storedEnds] = endsOfGroups(kinds, reportedCount);
  return otherEnds.flatMap((otherEnd) =>
    storedEnds.map((storedEnd) =>
      [...kinds.keys()].filter((index) => {
        if (CERTAIN_KINDS.includes(kinds[index]!)) return index < reportedCount;
        return index < (STORED_KINDS.includes(kinds[index]!) ? storedEnd : otherEnd);
      }),
    ),
  );
}

function requireOrderedSyncs(
  node: string,
  { syncs = [], out = [], events = [] }: StepAnswer,
): void {
  const ends = [...syncs.slice(1), { out: out.length, events: events.length }];
  if (syncs.some((sync, index) => sync.out > ends[index]!.out || sync.events > ends[index]!.events))
    throw new DriverError(
      'ADAPTER_INVALID_ANSWER',
      `Node ${node} lists syncs whose counts decrease, or exceed the ${out.length} messages and ${events.length} events of the step`,
      {},
      'For each sync, count the messages and events that precede it in the same step.',
    );
}

const keysOf = (syncs: readonly NodeSync[]): string[] => [
  ...new Set(syncs.flatMap(({ keys = [] }) => keys)),
];

/**
 * Such an event of a whole-log node may take several syncs, as when it truncates and then appends.
 * No event describes the log in between, so one more reading has a gap there.
 */
const changesLog = (event: TraceEvent): boolean =>
  event.kind === 'accepted' || (event.kind === 'snapshot' && event.installed === true);

/** An empty list of votes speaks for the untrimmed slots, and a gap may hide a trim. */
function withoutEmptyVotes(event: TraceEvent): TraceEvent {
  if (event.kind !== 'restart' && event.kind !== 'state') return event;
  const { votes, ...rest } = event;
  return votes?.length === 0 ? rest : event;
}

const hasGap = ({ events }: TraceRecorder): boolean => events.some(({ kind }) => kind === 'lost');

/** A run with a lower score is closer to a correct one. */
function scoreOf(recorder: TraceRecorder, adoptsWholeLog: boolean): number {
  const { findings } = recorder.summary();
  const gaps = adoptsWholeLog && !recorder.hasOwnGap ? recorder.currentResult().evidence?.gaps : [];
  const doubt = gaps?.some(({ kind }) => kind === 'unresolved') ? 0.5 : 0;
  const weights = { consensus: 1e4, safety: 1e2, deviation: 1, warning: 0 };
  const weightByRule = new Map(findings.map(({ rule, severity }) => [rule, weights[severity]]));
  return [...weightByRule.values()].reduce((sum, weight) => sum + weight, doubt);
}

/** Outweighs any set of rules. It is finite, because the other readings may all be invalid. */
const DENIED_PROPOSAL_SCORE = 1e6;

const isVoteFor = (vote: TraceEvent, proposal: TraceEvent): boolean =>
  vote.kind === 'accepted' &&
  proposal.kind === 'accept' &&
  vote.slot === proposal.slot &&
  isSameJson(vote.ballot, proposal.ballot) &&
  (vote.value === undefined ||
    proposal.value === undefined ||
    isSameJson(vote.value, proposal.value));

interface CutStep {
  readonly node: string;
  readonly step: number;
  /** The literal reading lies in the recorder from this index on. */
  readonly start: number;
  readonly readings: readonly (readonly TraceEvent[])[];
  /** True if a message left the node before the crash. */
  readonly hasSent?: boolean;
  /** Stands for the reports of the writes that a crash has kept. */
  readonly gap?: TraceEvent;
}

interface KeptSyncs {
  /** A number beyond the last sync of the node's latest step. */
  readonly beforeSync: number;
  /** True if the node's last output went only to the sender of its input. */
  readonly looksLikeReply: boolean;
}

/** The cut steps of one run. */
export class CutSteps {
  private readonly steps: CutStep[] = [];
  private readingCount = 1;
  private readonly syncsToKeep = new Map<string, KeptSyncs>();
  /** True if a schedule asked for a cut that has too many readings. */
  hasRefusedPlan = false;

  constructor(
    private readonly recorder: TraceRecorder,
    private readonly adoptsWholeLog: boolean,
  ) {}

  has(step: number): boolean {
    return this.steps.some((cut) => cut.step === step);
  }

  /** Returns true if a crash from this step on may have cost the node its last report of a kind. */
  mayHide(kind: TraceEvent['kind'], node: string, firstStep: number): boolean {
    const isReport = (event: TraceEvent): boolean => event.kind === kind && event.at === node;
    return this.steps
      .filter((cut) => cut.node === node && cut.step >= firstStep)
      .filter(({ gap, readings }) => gap !== undefined || readings.flat().some(isReport))
      .some(
        ({ start, readings }) =>
          !this.recorder.events.slice(start + readings[0]!.length).some(isReport),
      );
  }

  /** Returns false if the step has no such sync, or the run would have too many readings. */
  canCut(node: string, answer: StepAnswer, syncNumber: number, isPlanned: boolean): boolean {
    const limit = isPlanned ? MAX_PLANNED_READINGS : MAX_READINGS;
    requireOrderedSyncs(node, answer);
    const { syncs = [], events = [] } = answer;
    const sync = syncs[syncNumber - 1];
    const kinds = events.map(({ kind }) => kind);
    if (sync === undefined) return false;
    const [otherEnds, storedEnds] = endsOfGroups(kinds, sync.events);
    const fits = this.readingCount * otherEnds.length * storedEnds.length <= limit;
    this.hasRefusedPlan ||= isPlanned && !fits;
    return fits;
  }

  /**
   * A host's crash undoes the syncs after the node's last output. But if the node has reported what
   * they store, that would be a cut with only its literal reading, so they are kept instead.
   */
  noteWholeStep(node: string, answer: StepAnswer, sender: string | undefined): void {
    if (answer.syncs === undefined && this.syncsToKeep.size === 0) return;
    const { syncs = [], out = [], events = [] } = answer;
    const earlier = out.length + events.length === 0 ? this.syncsToKeep.get(node) : undefined;
    const isReportAhead =
      syncs.at(-1)?.out === out.length &&
      syncs.at(-1)?.events === events.length &&
      events.some(({ kind }) => STORED_KINDS.includes(kind));
    const looksLikeReply =
      earlier?.looksLikeReply ?? (out.length > 0 && out.every(({ to }) => to === sender));
    if (isReportAhead || earlier)
      this.syncsToKeep.set(node, { beforeSync: syncs.length + 1, looksLikeReply });
    else this.syncsToKeep.delete(node);
  }

  /** Returns the syncs that a crash between two steps must keep. */
  takeKeptSyncs(node: string): KeptSyncs | undefined {
    const kept = this.syncsToKeep.get(node);
    this.syncsToKeep.delete(node);
    return kept;
  }

  /** Notes that the node crashes now with unsynced writes, which it may not have reported. */
  noteKeptWrites(node: string, step: number): void {
    this.recorder.stopChecking();
    const gap = { at: node, kind: 'lost', count: 1 } as const;
    this.steps.push({ node, step, start: this.recorder.events.length, readings: [[]], gap });
  }

  /** Logs the step's events, and returns what remains of the rest of the answer. */
  cut(node: string, answer: StepAnswer, syncNumber: number, step: number): StepAnswer {
    const { recorder } = this;
    const { id, syncs = [], out = [], events = [] } = answer;
    const sync = syncs[syncNumber - 1]!;
    const start = recorder.events.length;
    recorder.stopChecking();
    recorder.logNodeEvents(node, events.slice(0, sync.events), step);
    const reportedCount = recorder.events.length - start;
    recorder.logNodeEvents(node, events.slice(sync.events), step);
    const logged = recorder.events.slice(start);
    recorder.truncate(start + reportedCount);
    const readings = readingsOf(
      logged.map(({ kind }) => kind),
      reportedCount,
    ).map((reading) => reading.map((index) => logged[index]!));
    if (syncNumber > 1 && this.adoptsWholeLog && logged.some(changesLog))
      readings.push([
        ...logged.filter((event, index) => index < reportedCount && !changesLog(event)),
        { at: node, kind: 'lost', count: 1 },
      ]);
    this.readingCount *= readings.length;
    this.steps.push({ node, step, start, readings, hasSent: sync.out > 0 });
    const cut = {
      synced: keysOf(syncs.slice(0, syncNumber - 1)),
      lost: keysOf(syncs.slice(syncNumber - 1)),
      unsentMessages: out.length - sync.out,
    };
    return { id, out: out.slice(0, sync.out), ...{ cut } };
  }

  /**
   * Returns a recorder with the reading that violates the fewest rules, and among those the latest.
   * If `isKnown` says that a violation needs no report, no better reading is sought.
   */
  bestReading(isKnown: (recorder: TraceRecorder) => boolean): TraceRecorder {
    if (this.steps.length === 0) return this.recorder;
    // The precheck finds a correct reading much faster than the checker refutes the others.
    for (let number = 0; this.recorder.hasPrecheck && number < this.readingCount; number++) {
      const recorder = this.read(number, true);
      if (recorder.hasPassedPrecheck) return recorder;
    }
    let best = { number: 0, score: Infinity, step: 0 };
    let firstError: TraceError | undefined;
    const count = this.readingCount * (this.steps.some(({ gap }) => gap) ? 2 : 1);
    for (let number = 0; number < count; number++) {
      try {
        const recorder = this.read(number);
        const score =
          scoreOf(recorder, this.adoptsWholeLog) +
          (this.deniesProposal(number, recorder) ? DENIED_PROPOSAL_SCORE : 0);
        if (score === 0 || isKnown(recorder)) return recorder;
        const step = recorder.firstViolation ? recorder.stepOf(recorder.firstViolation) : 0;
        if ((best.score - score || step - best.step) > 0) best = { number, score, step };
      } catch (error) {
        if (!(error instanceof TraceError)) throw error;
        firstError ??= error;
      }
    }
    if (best.score < Infinity) return this.read(best.number);
    const { message, adapterHint, hint } = firstError!;
    throw new DriverError(
      'ADAPTER_INVALID_ANSWER',
      `A node reported an invalid event: ${message}`,
      {},
      adapterHint ?? hint,
    );
  }

  /** A vote shows that its proposal was sent. A reading without it would blame a correct acceptor. */
  private deniesProposal(number: number, { firstViolation, events }: TraceRecorder): boolean {
    if (firstViolation?.rule !== 'vote-has-proposal' && firstViolation?.rule !== 'vote-has-accept')
      return false;
    const vote = events[firstViolation.line - 1]!;
    const chosen = this.readingsNumbered(number);
    return this.steps.some(
      ({ readings, hasSent = false }, index) =>
        hasSent &&
        readings.flat().some((event) => isVoteFor(vote, event) && !chosen[index]!.includes(event)),
    );
  }

  /** Returns the reading of each step in one combination. */
  private readingsNumbered(number: number): (readonly TraceEvent[])[] {
    let rest = number;
    return this.steps.map(({ readings }) => {
      const reading = readings[rest % readings.length]!;
      rest = Math.floor(rest / readings.length);
      return reading;
    });
  }

  /** Checks the run with one combination of readings. From `readingCount` on, they repeat with gaps. */
  private read(number: number, onlyPrechecks = false): TraceRecorder {
    const copy = this.recorder.createEmptyCopy();
    copy.onlyPrechecks = onlyPrechecks;
    const nodesWithGap = new Set<string>();
    const rewrite = (event: TraceEvent): TraceEvent =>
      copy.profile.hasSlots && nodesWithGap.has(event.at) ? withoutEmptyVotes(event) : event;
    const chosen = this.readingsNumbered(number);
    let next = 0;
    for (const [index, { step, start, readings, gap }] of this.steps.entries()) {
      this.recorder.copyTo(copy, next, start, rewrite);
      for (const event of chosen[index]!) copy.log(event, step);
      if (gap && number >= this.readingCount) {
        copy.log(gap, step);
        nodesWithGap.add(gap.at);
      }
      next = start + readings[0]!.length;
    }
    this.recorder.copyTo(copy, next, this.recorder.events.length, rewrite);
    copy.hasOwnGap = hasGap(copy) && !hasGap(this.recorder);
    return copy;
  }
}
