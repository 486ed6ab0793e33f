/**
 * Computes the ballot table, which shows what each acceptor did or can still do in each ballot. All
 * its entries come from predicates of the model.
 */
import { modelProfileOf } from '../../../model/profiles.js';
import { createObstacleFinder } from '../../../model/rules/choosable.js';
import type { Obstacle } from '../../../model/rules/choosable.js';
import { findLosableUpdate } from '../../../model/rules/lost-updates.js';
import { cannotVoteAt, maxBal } from '../../../model/history.js';
import { chosenVotes, distinct } from '../../../model/learner.js';
import { clusterInSlot, protocolInSlot } from '../../../model/properties/log.js';
import { slotsOf } from '../../../model/slots.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { lostUpdate, observedBallots } from '../../../model/properties/register.js';
import { messageHistoryOf } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/types.js';

export interface BallotCell {
  /**
   * Whether the acceptor `voted` in the ballot, passed it without voting (`never`), or can still
   * vote (`open`).
   */
  readonly kind: 'voted' | 'never' | 'open';
  /** The values voted for. There are several only if a rule was violated. */
  readonly values: readonly Value[];
  /** True if the acceptor voted after it had already passed the ballot. */
  readonly violatesPromise: boolean;
  /** The ballot of the vote, given only for a replicated log. */
  readonly voteBallot?: Ballot;
}

export interface BallotRow {
  /** The row's ballot, or its slot number in a replicated log. */
  readonly ballot: Ballot;
  readonly proposed: readonly Value[];
  readonly cells: readonly BallotCell[];
  readonly chosen: readonly Value[];
  /**
   * Whether each value can still be chosen in this row if all nodes obey the rules from now on. It
   * is empty if the acceptors are too far apart to compute this quickly.
   */
  readonly outlooks: readonly ValueOutlook[];
}

export interface ValueOutlook {
  readonly value: Value;
  /**
   * `second` means that choosing the value would conflict with a chosen value or lose an update.
   * `out` means that it can no longer be chosen.
   */
  readonly kind: 'chosen' | 'possible' | 'second' | 'out';
  readonly obstacle: Obstacle | null;
  /** In a register, the ballot whose update would be lost. */
  readonly losesUpdateOf?: Ballot | undefined;
}

export interface BallotTable {
  readonly rows: readonly BallotRow[];
  /** Each acceptor's highest ballot, below which it no longer takes part. */
  readonly highestBallots: readonly Ballot[];
  /** All chosen values, or the chosen ballots for a register. */
  readonly chosen: readonly Value[];
  /** In a register, the ballot whose update is lost. */
  readonly lostUpdateBallot: Ballot | undefined;
  /** True if the rows are the slots of a replicated log instead of ballots. */
  readonly isLog?: boolean;
}

/** The maximum number of ballots that the table shows at once. */
const MAX_ROWS = 12;
/** Outlooks are skipped if the acceptors' highest ballots differ by more than this. */
const MAX_BALLOT_SPREAD = 200;
/** The table shows outlooks only for this many values, in order of first appearance. */
const MAX_VALUES = 4;

/**
 * Returns the ballot table for the last of `states`. If there are more than `MAX_ROWS` ballots, it
 * shows those up to the highest one in use.
 */
export function buildBallotTable(protocol: Synod, states: readonly Cluster[]): BallotTable {
  if (protocol.slots !== undefined) return buildSlotTable(protocol, states);
  const cluster = states.at(-1)!;
  const messageHistory = messageHistoryOf(protocol, cluster);
  const chosen = chosenVotes(messageHistory);
  const isRegister = modelProfileOf(protocol).allowsUpdates;
  const acknowledgedBallots = isRegister ? observedBallots(protocol, cluster) : [];
  // A register value is identified by the lower ballot that it derives from, so ballot b has b
  // candidates.
  const candidateValues = (ballot: Ballot): Value[] =>
    Array.from(
      { length: Math.min(isRegister ? ballot : protocol.values, MAX_VALUES) },
      (_, value) => value,
    );
  const violatingCells = findPromiseViolations(states);
  const obstacleOf = createObstacleFinder(messageHistory, protocol);
  const outlookOf = (ballot: Ballot, value: Value): ValueOutlook => {
    const obstacle = obstacleOf({ ballot, value });
    if (chosen.some((vote) => vote.ballot === ballot && vote.value === value))
      return { value, kind: 'chosen', obstacle };
    if (obstacle !== null) return { value, kind: 'out', obstacle };
    const losesUpdateOf = findLosableUpdate(obstacleOf, acknowledgedBallots, { ballot, value });
    const isConflicting = isRegister
      ? losesUpdateOf !== undefined
      : chosen.some((vote) => vote.value !== value);
    return { value, kind: isConflicting ? 'second' : 'possible', obstacle, losesUpdateOf };
  };
  // An outlook depends on every ballot since the slowest acceptor's, so a large spread is
  // expensive.
  const isSpreadTooLarge =
    Math.max(...messageHistory.histories.map(maxBal)) -
      Math.min(...messageHistory.histories.map(maxBal)) >
    MAX_BALLOT_SPREAD;
  const lastBallot =
    protocol.ballots <= MAX_ROWS
      ? protocol.ballots
      : Math.min(
          protocol.ballots,
          Math.max(MAX_ROWS, ...cluster.prepares, ...messageHistory.histories.map(maxBal)),
        );
  const rows = Array.from({ length: Math.min(lastBallot, MAX_ROWS) }, (_, index): BallotRow => {
    const ballot = lastBallot - Math.min(lastBallot, MAX_ROWS) + index + 1;
    return {
      ballot,
      proposed: cluster.accepts
        .filter((proposal) => proposal.ballot === ballot)
        .map(({ value }) => value),
      cells: messageHistory.histories.map((history, acceptor): BallotCell => {
        const votes = history.votes
          .filter((vote) => vote.ballot === ballot)
          .map(({ value }) => value);
        return {
          kind: votes.length > 0 ? 'voted' : cannotVoteAt(history, ballot) ? 'never' : 'open',
          values: votes,
          violatesPromise: violatingCells.has(cellKey(acceptor, ballot)),
        };
      }),
      chosen: chosen.filter((vote) => vote.ballot === ballot).map(({ value }) => value),
      outlooks: isSpreadTooLarge
        ? []
        : candidateValues(ballot).map((value) => outlookOf(ballot, value)),
    };
  });
  return {
    rows,
    highestBallots: messageHistory.histories.map(maxBal),
    chosen: distinct(chosen.map(({ ballot, value }) => (isRegister ? ballot : value))),
    lostUpdateBallot: lostUpdate(cluster.accepts, acknowledgedBallots, acknowledgedBallots)?.[0],
  };
}

/**
 * Returns the table of a replicated log. Each row is a slot, with every acceptor's latest vote and
 * the values that any ballot can still choose there.
 */
function buildSlotTable(protocol: Synod, states: readonly Cluster[]): BallotTable {
  const slotTables = slotsOf(protocol).map((slot) =>
    buildBallotTable(
      protocolInSlot(protocol, states.at(-1)!, slot),
      states.map((cluster) => clusterInSlot(protocol, cluster, slot)),
    ),
  );
  const rows = slotTables.map(({ rows: ballots, highestBallots }, slot): BallotRow => {
    const toLogValue = (value: Value): Value => slot * (protocol.values / protocol.slots!) + value;
    const outlooks = ballots[0]!.outlooks.map(({ value }) => {
      const valueOutlooks = ballots.map((row) => row.outlooks[value]!);
      const strongestOutlook = (['chosen', 'second', 'possible'] as const)
        .map((kind) => valueOutlooks.find((outlook) => outlook.kind === kind))
        .find((outlook) => outlook !== undefined);
      return { ...(strongestOutlook ?? valueOutlooks.at(-1)!), value: toLogValue(value) };
    });
    const cells = highestBallots.map((_, acceptor): BallotCell => {
      const lastVotedRow = [...ballots]
        .reverse()
        .find((row) => row.cells[acceptor]!.kind === 'voted');
      return lastVotedRow === undefined
        ? { kind: 'open', values: [], violatesPromise: false }
        : {
            ...lastVotedRow.cells[acceptor]!,
            values: lastVotedRow.cells[acceptor]!.values.map(toLogValue),
            voteBallot: lastVotedRow.ballot,
          };
    });
    return {
      ballot: slot + 1,
      proposed: [],
      cells,
      chosen: slotTables[slot]!.chosen.map(toLogValue),
      outlooks,
    };
  });
  const conflictingRow = rows.find(({ chosen }) => chosen.length > 1);
  return {
    rows,
    highestBallots: slotTables[0]!.highestBallots,
    chosen: conflictingRow?.chosen ?? rows.flatMap(({ chosen }) => chosen),
    lostUpdateBallot: undefined,
    isLog: true,
  };
}

/** Returns true if two values are chosen for the same decision. */
export const hasDisagreement = ({ chosen, isLog, rows }: BallotTable): boolean =>
  isLog === true ? rows.some((row) => row.chosen.length > 1) : chosen.length > 1;

export const cellKey = (acceptor: number, ballot: Ballot): string => `${acceptor} ${ballot}`;

/** Returns the keys of the cells in which an acceptor voted after it had passed the ballot. */
function findPromiseViolations(states: readonly Cluster[]): Set<string> {
  const violatingCells = new Set<string>();
  for (let index = 1; index < states.length; index++) {
    states[index]!.acceptors.forEach(({ history }, acceptor) => {
      const previousHistory = states[index - 1]!.acceptors[acceptor]!.history;
      if (history === previousHistory) return;
      for (const { ballot } of history.votes)
        if (cannotVoteAt(previousHistory, ballot)) violatingCells.add(cellKey(acceptor, ballot));
    });
  }
  return violatingCells;
}
