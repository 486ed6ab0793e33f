/** The ballot table: what each acceptor did, or can still do, in each ballot. Every word of it is a predicate of the model. */
import { obstaclesIn } from '../../../model/rules/choosable.js';
import type { Obstacle } from '../../../model/rules/choosable.js';
import { losableBy } from '../../../model/rules/losable.js';
import { cannotVoteAt, maxBal } from '../../../model/history.js';
import { chosenVotes, distinct } from '../../../model/learner.js';
import { clusterIn, protocolIn } from '../../../model/properties/log.js';
import { slotsOf } from '../../../model/slots.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { lostUpdate, toldBallots } from '../../../model/properties/register.js';
import { saidIn } from '../../../model/synod.js';
import type { Ballot, Value } from '../../../model/words.js';

export interface Cell {
  /** Voted; past the ballot without a vote in it; or neither yet. */
  readonly kind: 'voted' | 'never' | 'open';
  /** Of the votes: more than one where an acceptor is wrong. */
  readonly values: readonly Value[];
  /** The vote was cast although the cell read *never* before. */
  readonly isLate: boolean;
  /** In a log: the ballot of the vote. */
  readonly votedIn?: Ballot;
}

export interface BallotRow {
  /** In a log the slot. */
  readonly ballot: Ballot;
  readonly proposed: readonly Value[];
  readonly cells: readonly Cell[];
  readonly chosen: readonly Value[];
  /** For each value what can become of it here, if everybody keeps the rules from here on. None where an acceptor is so far behind that it would take too long to tell. */
  readonly outlooks: readonly Outlook[];
}

export interface Outlook {
  readonly value: Value;
  /** `second`: it can be chosen although another value is, somewhere, or although that loses an update. Somebody broke a rule. */
  readonly kind: 'chosen' | 'possible' | 'second' | 'out';
  readonly obstacle: Obstacle | null;
  /** Of a register: the ballot whose update gets lost. */
  readonly loses?: Ballot | undefined;
}

export interface BallotTable {
  readonly rows: readonly BallotRow[];
  /** For each acceptor the ballot that it is at: it takes part in none below. */
  readonly at: readonly Ballot[];
  /** All values that are chosen in some ballot; of a register the ballots. */
  readonly chosen: readonly Value[];
  /** Of a register: the ballot whose update is lost. */
  readonly lost: Ballot | undefined;
  /** The rows are slots, not ballots. */
  readonly isLog?: boolean;
}

/** More rows are not shown at once. */
const MAX_ROWS = 12;
/** Ballots between the first and the last acceptor. */
const MAX_BEHIND = 200;
/** Of a log with more, the first that came up. */
const MAX_VALUES = 4;

/** `states`: those up to the one to show, which is the last. Of many ballots those up to the highest that anybody has taken part in. */
export function tableOf(protocol: Synod, states: readonly Cluster[]): BallotTable {
  if (protocol.slots !== undefined) return tableOfLog(protocol, states);
  const cluster = states.at(-1)!;
  const said = saidIn(protocol, cluster);
  const chosen = chosenVotes(said);
  const isRegister = protocol.profile === 'register';
  const told = isRegister ? toldBallots(protocol, cluster) : [];
  // What is new is made from something older.
  const valuesIn = (ballot: Ballot): Value[] =>
    Array.from(
      { length: Math.min(isRegister ? ballot : protocol.values, MAX_VALUES) },
      (_, value) => value,
    );
  const late = lateVotes(states);
  const obstacleOf = obstaclesIn(said, protocol);
  const outlookOf = (ballot: Ballot, value: Value): Outlook => {
    const obstacle = obstacleOf({ ballot, value });
    if (chosen.some((vote) => vote.ballot === ballot && vote.value === value))
      return { value, kind: 'chosen', obstacle };
    if (obstacle !== null) return { value, kind: 'out', obstacle };
    const loses = losableBy(obstacleOf, told, { ballot, value });
    const isSecond = isRegister ? loses !== undefined : chosen.some((vote) => vote.value !== value);
    return { value, kind: isSecond ? 'second' : 'possible', obstacle, loses };
  };
  // What can be proposed in a ballot hangs on all between, for whoever is behind.
  const isFar =
    Math.max(...said.histories.map(maxBal)) - Math.min(...said.histories.map(maxBal)) > MAX_BEHIND;
  const top =
    protocol.ballots <= MAX_ROWS
      ? protocol.ballots
      : Math.min(
          protocol.ballots,
          Math.max(MAX_ROWS, ...cluster.prepares, ...said.histories.map(maxBal)),
        );
  const rows = Array.from({ length: Math.min(top, MAX_ROWS) }, (_, index): BallotRow => {
    const ballot = top - Math.min(top, MAX_ROWS) + index + 1;
    return {
      ballot,
      proposed: cluster.accepts
        .filter((proposal) => proposal.ballot === ballot)
        .map(({ value }) => value),
      cells: said.histories.map((history, acceptor): Cell => {
        const votes = history.votes
          .filter((vote) => vote.ballot === ballot)
          .map(({ value }) => value);
        return {
          kind: votes.length > 0 ? 'voted' : cannotVoteAt(history, ballot) ? 'never' : 'open',
          values: votes,
          isLate: late.has(cellKey(acceptor, ballot)),
        };
      }),
      chosen: chosen.filter((vote) => vote.ballot === ballot).map(({ value }) => value),
      outlooks: isFar ? [] : valuesIn(ballot).map((value) => outlookOf(ballot, value)),
    };
  });
  return {
    rows,
    at: said.histories.map(maxBal),
    chosen: distinct(chosen.map(({ ballot, value }) => (isRegister ? ballot : value))),
    lost: lostUpdate(cluster.accepts, told, told)?.[0],
  };
}

/** A row for each slot: the last vote of each acceptor in it, and what can be chosen there in any ballot. Two chosen values are two in one slot. */
function tableOfLog(protocol: Synod, states: readonly Cluster[]): BallotTable {
  const tables = slotsOf(protocol).map((slot) =>
    tableOf(
      protocolIn(protocol, states.at(-1)!, slot),
      states.map((cluster) => clusterIn(protocol, cluster, slot)),
    ),
  );
  const rows = tables.map(({ rows: ballots, at }, slot): BallotRow => {
    const inLog = (value: Value): Value => slot * (protocol.values / protocol.slots!) + value;
    const outlooks = ballots[0]!.outlooks.map(({ value }) => {
      const all = ballots.map((row) => row.outlooks[value]!);
      const best = (['chosen', 'second', 'possible'] as const)
        .map((kind) => all.find((outlook) => outlook.kind === kind))
        .find((outlook) => outlook !== undefined);
      return { ...(best ?? all.at(-1)!), value: inLog(value) };
    });
    const cells = at.map((_, acceptor): Cell => {
      const last = [...ballots].reverse().find((row) => row.cells[acceptor]!.kind === 'voted');
      return last === undefined
        ? { kind: 'open', values: [], isLate: false }
        : {
            ...last.cells[acceptor]!,
            values: last.cells[acceptor]!.values.map(inLog),
            votedIn: last.ballot,
          };
    });
    return {
      ballot: slot + 1,
      proposed: [],
      cells,
      chosen: tables[slot]!.chosen.map(inLog),
      outlooks,
    };
  });
  const split = rows.find(({ chosen }) => chosen.length > 1);
  return {
    rows,
    at: tables[0]!.at,
    chosen: split?.chosen ?? rows.flatMap(({ chosen }) => chosen),
    lost: undefined,
    isLog: true,
  };
}

/** Two values are chosen where one may be. */
export const isSplit = ({ chosen, isLog, rows }: BallotTable): boolean =>
  isLog === true ? rows.some((row) => row.chosen.length > 1) : chosen.length > 1;

export const cellKey = (acceptor: number, ballot: Ballot): string => `${acceptor} ${ballot}`;

/** The cells with a vote that was cast after they had read *never*. */
function lateVotes(states: readonly Cluster[]): Set<string> {
  const late = new Set<string>();
  for (let at = 1; at < states.length; at++) {
    states[at]!.acceptors.forEach(({ history }, acceptor) => {
      const before = states[at - 1]!.acceptors[acceptor]!.history;
      if (history === before) return;
      for (const { ballot } of history.votes)
        if (cannotVoteAt(before, ballot)) late.add(cellKey(acceptor, ballot));
    });
  }
  return late;
}
