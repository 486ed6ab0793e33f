/**
 * Computes the ballot table, which shows what each acceptor did or can still do in each ballot. All
 * entries are computed with the predicates of the Paxos model.
 */

import { cannotVoteAt, maxBal } from '../../../model/history.js';
import { chosenVotes, distinct } from '../../../model/learner.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { clusterInSlot, protocolInSlot } from '../../../model/properties/log.js';
import { lostUpdate, observedBallots } from '../../../model/properties/register.js';
import { createObstacleFinder, type Obstacle } from '../../../model/rules/choosable.js';
import { findLosableUpdate } from '../../../model/rules/lost-updates.js';
import { slotsOf } from '../../../model/slots.js';
import { type Cluster, type Synod, messageHistoryOf } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/types.js';

export interface BallotCell {
  /**
   * The acceptor's status in the ballot: it has `voted`, it can `never` vote because it has moved
   * on to a higher ballot, or it can still vote (`open`). A `concealed` cell would give away a
   * lesson's answer, and a `trimmed` one is a slot that the acceptor has compacted.
   */
  readonly kind: 'voted' | 'never' | 'open' | 'concealed' | 'trimmed';
  /**
   * The values that the acceptor voted for in this ballot. There is more than one only if a
   * protocol rule was violated.
   */
  readonly values: readonly Value[];
  /** True if the acceptor voted in this ballot after it had already moved on to a higher ballot. */
  readonly violatesPromise: boolean;
  /**
   * The ballot in which the acceptor cast the vote. It is set only for a replicated log, where
   * table rows are slots instead of ballots.
   */
  readonly voteBallot?: Ballot;
}

export interface BallotRow {
  /**
   * The ballot that this table row shows, or the slot number if the table shows a replicated log.
   */
  readonly ballot: Ballot;
  /** False for a ballot that no message has mentioned yet. */
  readonly hasBegun: boolean;
  readonly proposedValues: readonly Value[];
  readonly cells: readonly BallotCell[];
  readonly chosen: readonly Value[];
  /**
   * For each value, whether it can still be chosen in this ballot if all nodes obey the protocol
   * from now on. The list is empty if the acceptors' ballots are too far apart to compute this
   * cheaply.
   */
  readonly valueOutlooks: readonly ValueOutlook[];
}

export interface ValueOutlook {
  readonly value: Value;
  /**
   * The status of a value in a ballot.
   * - `chosen`: the value is chosen.
   * - `possible`: it can still be chosen.
   * - `second`: it can still be chosen, but that would violate safety.
   * - `out`: it can no longer be chosen.
   */
  readonly kind: 'chosen' | 'possible' | 'second' | 'out';
  readonly obstacle: Obstacle | null;
  /** For a replicated register, the ballot whose update would be lost if this value were chosen. */
  readonly losesUpdateOf?: Ballot | undefined;
}

export interface BallotTable {
  readonly rows: readonly BallotRow[];
  /**
   * The highest ballot that each acceptor has promised or voted in. The acceptor no longer takes
   * part in lower ballots.
   */
  readonly highestBallots: readonly Ballot[];
  /**
   * All values chosen so far. For a register, the list holds the ballots whose values were chosen.
   */
  readonly chosen: readonly Value[];
  /**
   * For a replicated register, the ballot whose update has been lost, or undefined if no update is
   * lost.
   */
  readonly lostUpdateBallot: Ballot | undefined;
  /**
   * True if the rows of the ballot table stand for the slots of a replicated log instead of
   * ballots.
   */
  readonly isLog?: boolean;
}

/** The maximum number of ballots that the table shows at once. */
const MAX_ROWS = 12;
/**
 * If the acceptors' highest ballots differ by more than this, the table does not compute which
 * values can still be chosen.
 */
const MAX_BALLOT_SPREAD = 200;
/**
 * The maximum number of values for which the table shows whether they can still be chosen. Values
 * are taken in order of first appearance.
 */
const MAX_VALUES = 4;

/**
 * Returns the ballot table for the last cluster state in `states`. If there are more than
 * `MAX_ROWS` ballots, the table shows only `MAX_ROWS` of them and includes the highest ballot in
 * use.
 */
export function buildBallotTable(protocol: Synod, states: readonly Cluster[]): BallotTable {
  if (protocol.slots !== undefined) return buildSlotTable(protocol, states);
  const cluster = states.at(-1)!;
  const messageHistory = messageHistoryOf(protocol, cluster);
  const chosenVoteList = chosenVotes(messageHistory);
  const isRegister = modelProfileOf(protocol).allowsUpdates;
  const acknowledgedBallots = isRegister ? observedBallots(protocol, cluster) : [];
  // Returns the values that a ballot could propose. The register model identifies a value by the
  // earlier ballot from whose value it was computed, so ballot b has b possible values.
  const candidateValues = (ballot: Ballot): Value[] =>
    Array.from(
      { length: Math.min(isRegister ? ballot : protocol.values, MAX_VALUES) },
      (_, value) => value,
    );
  const violatingCells = findPromiseViolations(states);
  const findObstacleToChoosing = createObstacleFinder(messageHistory, protocol);
  const computeValueOutlook = (ballot: Ballot, value: Value): ValueOutlook => {
    const obstacle = findObstacleToChoosing({ ballot, value });
    if (chosenVoteList.some((vote) => vote.ballot === ballot && vote.value === value))
      return { value, kind: 'chosen', obstacle };
    if (obstacle !== null) return { value, kind: 'out', obstacle };
    const losesUpdateOf = findLosableUpdate(findObstacleToChoosing, acknowledgedBallots, {
      ballot,
      value,
    });
    const isConflicting = isRegister
      ? losesUpdateOf !== undefined
      : chosenVoteList.some((vote) => vote.value !== value);
    return { value, kind: isConflicting ? 'second' : 'possible', obstacle, losesUpdateOf };
  };
  // To decide whether a value can still be chosen, every ballot above the lowest promised ballot
  // must be examined. This is too expensive if the acceptors' promises are far apart.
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
  const messages = [
    ...cluster.accepts,
    ...messageHistory.histories.flatMap(({ promises, votes }) => [...promises, ...votes]),
  ];
  const rows = Array.from({ length: Math.min(lastBallot, MAX_ROWS) }, (_, index): BallotRow => {
    const ballot = lastBallot - Math.min(lastBallot, MAX_ROWS) + index + 1;
    return {
      ballot,
      hasBegun:
        cluster.prepares.includes(ballot) || messages.some((sent) => sent.ballot === ballot),
      proposedValues: cluster.accepts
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
      chosen: chosenVoteList.filter((vote) => vote.ballot === ballot).map(({ value }) => value),
      valueOutlooks: isSpreadTooLarge
        ? []
        : candidateValues(ballot).map((value) => computeValueOutlook(ballot, value)),
    };
  });
  return {
    rows,
    highestBallots: messageHistory.histories.map(maxBal),
    chosen: distinct(chosenVoteList.map(({ ballot, value }) => (isRegister ? ballot : value))),
    lostUpdateBallot: lostUpdate(cluster.accepts, acknowledgedBallots, acknowledgedBallots)?.[0],
  };
}

/**
 * Returns the table for a replicated log, with one row per slot. A row shows each acceptor's latest
 * vote in the slot and the values that can still be chosen in the slot.
 */
function buildSlotTable(protocol: Synod, states: readonly Cluster[]): BallotTable {
  const slotTables = slotsOf(protocol).map((slot) =>
    buildBallotTable(
      protocolInSlot(protocol, states.at(-1)!, slot),
      states.map((cluster) => clusterInSlot(protocol, cluster, slot)),
    ),
  );
  const rows = slotTables.map(({ rows: ballotRows, highestBallots }, slot): BallotRow => {
    const toLogValue = (value: Value): Value => slot * (protocol.values / protocol.slots!) + value;
    const valueOutlooks = ballotRows[0]!.valueOutlooks.map(({ value }) => {
      const valueOutlooks = ballotRows.map((row) => row.valueOutlooks[value]!);
      const strongestOutlook = (['chosen', 'second', 'possible'] as const)
        .map((kind) => valueOutlooks.find((outlook) => outlook.kind === kind))
        .find((outlook) => outlook !== undefined);
      return { ...(strongestOutlook ?? valueOutlooks.at(-1)!), value: toLogValue(value) };
    });
    const cells = highestBallots.map((_, acceptor): BallotCell => {
      const lastVotedRow = [...ballotRows]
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
      hasBegun: true,
      proposedValues: [],
      cells,
      chosen: slotTables[slot]!.chosen.map(toLogValue),
      valueOutlooks,
    };
  });
  const conflictingRow = rows.find(({ chosen }) => chosen.length > 1);
  return {
    rows,
    // A promise leaves out the slots that its acceptor has trimmed.
    highestBallots: slotTables[0]!.highestBallots.map((_, acceptor) =>
      Math.max(...slotTables.map(({ highestBallots }) => highestBallots[acceptor]!)),
    ),
    chosen: conflictingRow?.chosen ?? rows.flatMap(({ chosen }) => chosen),
    lostUpdateBallot: undefined,
    isLog: true,
  };
}

/**
 * Returns true if two different values are chosen, in the same slot in the case of a replicated
 * log.
 */
export const hasDisagreement = ({ chosen, isLog, rows }: BallotTable): boolean =>
  isLog === true ? rows.some((row) => row.chosen.length > 1) : chosen.length > 1;

/**
 * Conceals that an acceptor can no longer vote in a ballot: both the cell and the acceptor's highest
 * ballot. Returns the table unchanged if the acceptor has voted in that ballot or still can.
 */
export function concealCell(
  table: BallotTable,
  { acceptor, ballot }: { readonly acceptor: number; readonly ballot: Ballot },
): BallotTable {
  const target = table.rows.find((row) => row.ballot === ballot)?.cells[acceptor];
  if (target?.kind !== 'never') return table;
  return {
    ...table,
    highestBallots: table.highestBallots.map((highest, index) =>
      index === acceptor ? 0 : highest,
    ),
    rows: table.rows.map((row) => ({
      ...row,
      cells: row.cells.map((cell) => (cell === target ? { ...cell, kind: 'concealed' } : cell)),
    })),
  };
}

export const cellKey = (acceptor: number, ballot: Ballot): string => `${acceptor} ${ballot}`;

/**
 * Returns the keys of the table cells in which an acceptor voted although it had already moved on
 * to a higher ballot.
 */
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
