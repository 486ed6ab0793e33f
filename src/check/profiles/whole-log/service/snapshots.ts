/** Checks how the nodes of a whole-log protocol take and install snapshots, and trim their logs. */

import {
  snapshotIsChosen,
  snapshotIsOwn,
  snapshotKeepsLog,
  trimIsChosen,
} from '../../../../../model/rules/log-rules.js';
import {
  commonPrefixLength,
  compareEnds,
  isLogPrefixOf,
} from '../../../../../model/whole-log/whole-log.js';
import type { ReadEvent, SnapshotEvent, TrimEvent } from '../../../../trace/wire/wire.js';
import { withUnknownEntries } from '../reconstruction/logs.js';
import type { NodeState } from '../run-state.js';
import { type SharedLog, endOfSharedLog, logPrefix, toComparableLogs } from '../shared-log.js';
import type { WholeLogCheckerState } from '../state.js';
import { proofOfLoss } from '../stated/lost-entries.js';
import type { ChosenPrefix } from './chosen-prefix.js';
import { isInstalled } from './installed.js';

const sharedLengthOf = (a: SharedLog, b: SharedLog): number =>
  commonPrefixLength(...toComparableLogs(a, b));

/** Checks that a snapshot or a read covers only chosen entries of `log`. */
export function checkCoveredEntries(
  chosenPrefix: ChosenPrefix,
  event: SnapshotEvent | ReadEvent,
  log: SharedLog,
): boolean {
  const coverage = chosenPrefix.coverageOf(log, Number(event.upto));
  const { upto, chosenLength, isOverwritten } = coverage;
  const context = { lastCoveredSlot: upto, unchosenSlot: chosenLength + 1, isOverwritten };
  const got = (): string => `a ${event.kind} up to entry ${upto}`;
  return chosenPrefix.check(snapshotIsChosen, context, event, coverage, got);
}

export class Snapshots {
  /** The longest snapshot of each node. */
  private readonly snapshotLengths = new Map<string, number>();
  /** The most entries that each node has decided or applied, whether or not it voted for them. */
  private readonly learnedLengths = new Map<string, number>();

  constructor(
    private readonly checkerState: WholeLogCheckerState,
    private readonly chosenPrefix: ChosenPrefix,
  ) {}

  recordLearned(at: string, length: number): void {
    if (length > (this.learnedLengths.get(at) ?? 0)) this.learnedLengths.set(at, length);
  }

  onSnapshot(event: SnapshotEvent): void {
    const { at } = event;
    const upto = Number(event.upto);
    const node = this.checkerState.node(at);
    const { header } = this.checkerState.symbols;
    if (isInstalled(event, header) ?? this.mustBeReceived(event, node)) this.install(event, node);
    else this.take(event, node);
    this.recordLearned(at, upto);
    this.snapshotLengths.set(at, Math.max(upto, this.snapshotLengths.get(at) ?? 0));
  }

  onTrim(event: TrimEvent): void {
    const upto = Number(event.upto);
    const coverage = this.chosenPrefix.coverageOf(this.checkerState.node(event.at).log, upto);
    const chosenLength = Math.max(coverage.chosenLength, this.snapshotLengths.get(event.at) ?? 0);
    const got = (): string => `a trim up to entry ${upto}`;
    this.chosenPrefix.check(trimIsChosen, { upto, chosenLength }, event, coverage, got);
  }

  /**
   * Returns true if a correct node can only have received the snapshot: it lacks the entries, or has
   * other entries in place of the chosen ones and has not treated its own as chosen.
   */
  private mustBeReceived(event: SnapshotEvent, { log }: NodeState): boolean {
    const upto = Number(event.upto);
    if (upto > log.length) return true;
    const { isOverwritten, chosenLength } = this.chosenPrefix.coverageOf(log, upto);
    return (
      isOverwritten &&
      this.chosenPrefix.entriesUpTo(upto, log).length === upto &&
      (this.learnedLengths.get(event.at) ?? 0) <= chosenLength
    );
  }

  private take(event: SnapshotEvent, node: NodeState): void {
    const { checkerState } = this;
    if (!checkCoveredEntries(this.chosenPrefix, event, node.log)) return;
    // Only votes show which entries a node has.
    if (!checkerState.isAcceptor(event.at) || !checkerState.seenKinds.has('accepted')) return;
    const upto = Number(event.upto);
    const heldLength = Math.max(node.log.length, this.learnedLengths.get(event.at) ?? 0);
    if (upto <= heldLength) return;
    checkerState.checkRule(snapshotIsOwn, { upto, heldLength }, event, () => ({
      expected:
        'a snapshot of entries that the node has (if it received one, log "installed": true)',
      got: `a snapshot up to entry ${upto}`,
    }));
  }

  private install(event: SnapshotEvent, node: NodeState): void {
    const { checkerState } = this;
    const upto = Number(event.upto);
    const snapshot = this.entriesOf(event, node);
    const isChosen = checkCoveredEntries(this.chosenPrefix, event, snapshot);
    if (snapshot.length < upto) return;
    const extendsSnapshot = isLogPrefixOf(...toComparableLogs(snapshot, node.log));
    let log = extendsSnapshot ? node.log : this.asPrefixOfLeader(snapshot, node);
    const length = event.last === undefined ? log.length : Number(event.last);
    const context = {
      length,
      requiredLength: Math.max(upto, extendsSnapshot ? this.countedLengthOf(node) : 0),
      keepsConflictingTail:
        !extendsSnapshot &&
        length > upto &&
        length <= node.log.length &&
        !this.mayHaveReceivedTail(node, snapshot, length),
    };
    const isValid =
      !isChosen ||
      checkerState.checkRule(snapshotKeepsLog, context, event, () => ({
        expected: context.keepsConflictingTail
          ? `a replicated log of length ${upto}, because the node's entries conflict with the snapshot`
          : `a replicated log of length ${context.requiredLength} or more, as acknowledged`,
        got: `an installed snapshot up to entry ${upto}, leaving a log of length ${length}`,
        because: [checkerState.chosen.line],
        entry: context.requiredLength,
        ...proofOfLoss(checkerState, event, length),
      }));
    if (!isValid && context.keepsConflictingTail && !checkerState.isLastFindingUnresolved)
      log = withUnknownEntries(
        checkerState,
        snapshot,
        endOfSharedLog(logPrefix(node.log, length), 'entry'),
      );
    node.log = logPrefix(log, length);
    node.votedPrefix = logPrefix(node.votedPrefix, sharedLengthOf(node.votedPrefix, node.log));
  }

  /** With the `history` stamp, the leader sends its own later entries along with the snapshot. */
  private mayHaveReceivedTail(node: NodeState, snapshot: SharedLog, length: number): boolean {
    const { ballots, nodes, seenKinds, symbols } = this.checkerState;
    if (symbols.stamp === 'entry') return false;
    // The leader's `accept` of those entries may be unlogged, or not yet merged.
    if (!seenKinds.has('accept') || symbols.header.linearized === true) return true;
    return [ballots.stateOf(node.promisedBallot), ...nodes.values()].some(
      ({ log }) =>
        log !== undefined &&
        log.length >= length &&
        isLogPrefixOf(...toComparableLogs(snapshot, log)),
    );
  }

  /** With the `history` stamp, equal entries have the ballot of the leader that the node follows. */
  private asPrefixOfLeader(snapshot: SharedLog, { followedBallot }: NodeState): SharedLog {
    const { log = snapshot } = this.checkerState.ballots.stateOf(followedBallot);
    return isLogPrefixOf(...toComparableLogs(snapshot, log))
      ? logPrefix(log, snapshot.length)
      : snapshot;
  }

  /**
   * Returns the number of entries that the node has acknowledged and that can still be counted.
   * Entries that the node's new leader lacks cannot.
   */
  private countedLengthOf({ votedPrefix, promisedBallot }: NodeState): number {
    const { ballots, symbols } = this.checkerState;
    const leaderLog = ballots.stateOf(promisedBallot).log;
    if (leaderLog !== undefined) return sharedLengthOf(votedPrefix, leaderLog);
    // In merged per-node traces, the election may yet follow. Every leader has the chosen entries.
    return symbols.header.linearized === true
      ? sharedLengthOf(votedPrefix, this.chosenPrefix.log)
      : votedPrefix.length;
  }

  /** Returns the entries that a received snapshot stands for, or fewer if they are unknown. */
  private entriesOf(event: SnapshotEvent, node: NodeState): SharedLog {
    const { checkerState } = this;
    const { symbols, ballots } = checkerState;
    const upto = Number(event.upto);
    const chosenEntries = this.chosenPrefix.entriesUpTo(upto, node.log);
    if (
      event.ballot !== undefined &&
      symbols.stamp === 'entry' &&
      this.chosenPrefix.knowsBallotOf(upto)
    ) {
      const end = { ballot: symbols.rankOf(event.ballot), length: upto };
      const entries = checkerState.logEndingAt(end, chosenEntries);
      const isNamedLog = compareEnds(endOfSharedLog(entries, 'entry'), end) === 0;
      if (isNamedLog || upto === 0 || chosenEntries.length < upto) return entries;
      // That ballot wrote no entry at this position, so the last entry differs from the chosen one.
      const earlierEntries = logPrefix(chosenEntries, upto - 1);
      return { ...checkerState.logs.createLeaderLog(end.ballot, earlierEntries), length: upto };
    }
    if (chosenEntries.length === upto) return chosenEntries;
    // The votes may be unlogged. If so, the latest leader has the entries.
    return logPrefix(ballots.stateOf(ballots.highestLedBallot).log ?? chosenEntries, upto);
  }
}
