/**
 * Converts a run of the whole-log model, in which nodes adopt the leader's entire log as in Raft,
 * to a trace.
 */

import type { Quorums } from '../../model/quorum.js';
import { PLAIN_NAMES, type Ballot } from '../../model/types.js';
import {
  type WholeAction,
  type WholeState,
  chosenLogIn,
  logEndOf as modelLogEndOf,
} from '../../model/whole-log/cluster.js';
import type { Stamp, WholeLog } from '../../model/whole-log/whole-log.js';

interface Run {
  readonly start: WholeState;
  readonly transitions: readonly { readonly action: WholeAction; readonly next: WholeState }[];
}

type Line = Readonly<Record<string, unknown>>;

/**
 * Returns the node ID of a ballot's leader. Each ballot has its own leader, which also acts as the
 * learner for that ballot.
 */
const leaderOf = (ballot: Ballot): string => `p${ballot}`;

/**
 * Returns the trace lines for a run of the Raft-style model (spec/whole-logs.md). The trace format
 * cannot express a run in which acceptors start with existing state.
 */
export function traceOfWholeLogRun(
  { start, transitions }: Run,
  {
    stamp,
    quorums,
    id,
  }: { readonly stamp: Stamp; readonly quorums: Pick<Quorums, 'phase2'>; readonly id: string },
): Line[] {
  const logEndOf = (log: WholeLog): readonly number[] => {
    const { ballot, length } = modelLogEndOf(log, stamp);
    return [ballot, length];
  };
  const events = transitions.flatMap(({ action, next }, stepIndex): Line[] => {
    const stateBefore = transitions[stepIndex - 1]?.next ?? start;
    const { ballot } = action;
    switch (action.kind) {
      case 'promise':
        return [
          {
            at: PLAIN_NAMES.acceptor(action.acceptor),
            kind: 'promise',
            ballot,
            to: leaderOf(ballot),
            last: logEndOf(stateBefore.acceptors[action.acceptor]!.log),
          },
        ];
      case 'lead': {
        const { log } = stateBefore.acceptors[action.from]!.reports.find(
          (report) => report.ballot === ballot,
        )!;
        return [
          {
            at: leaderOf(ballot),
            kind: 'accept',
            ballot,
            upto: log.length,
            quorum: action.quorum.map(PLAIN_NAMES.acceptor),
            last: logEndOf(log),
          },
        ];
      }
      case 'append':
        return [
          {
            at: leaderOf(ballot),
            kind: 'accept',
            ballot,
            upto: next.leaders.find((leader) => leader.ballot === ballot)!.log.length,
          },
        ];
      case 'vote': {
        const [{ length: previousLength }, { length }] = [stateBefore, next].map(
          (state) => state.acceptors[action.acceptor]!.log,
        ) as [WholeLog, WholeLog];
        const [chosenLengthBefore, chosenLengthAfter] = [stateBefore, next].map(
          (state) => chosenLogIn(state, ballot, quorums.phase2).length,
        ) as [number, number];
        const vote = {
          at: PLAIN_NAMES.acceptor(action.acceptor),
          kind: 'accepted',
          ballot,
          upto: action.upto,
          ...(Math.max(previousLength, length) > action.upto && { last: length }),
        };
        return chosenLengthAfter > chosenLengthBefore
          ? [vote, { at: leaderOf(ballot), kind: 'chosen', ballot, upto: chosenLengthAfter }]
          : [vote];
      }
    }
  });
  const leaders = [...new Set(transitions.map(({ action }) => leaderOf(action.ballot)))].sort();
  const nodes = [
    ...start.acceptors.map((_, acceptor) => ({
      id: PLAIN_NAMES.acceptor(acceptor),
      roles: ['acceptor'],
    })),
    ...leaders.map((leader) => ({ id: leader, roles: ['leader', 'learner'] })),
  ];
  return [
    {
      format: 'paxos-trace',
      version: '1.6',
      id,
      profile: 'whole-log',
      stamp,
      nodes,
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      order: 'total',
      complete: ['promise', 'accept', 'accepted', 'restart', 'snapshot'],
      durable: 'before-send',
      since: 0,
      source: { implementation: 'paxcheck explore' },
      events: events.length,
    },
    ...events,
  ];
}
