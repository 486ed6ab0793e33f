/**
 * A holdout set for the leader vectors: twelve correct designs, each with one wrong variant. They
 * were written from spec/driver-protocol.md without reading the vectors or their generator. Do not
 * change a leader to fit the vectors.
 */

import type { LeaderModule } from '../../../../src/drive.js';
import { Backoff, BackoffKeepingAbortedReplies } from './backoff.js';
import { Batching, BatchingWithCumulativeAcks } from './batching.js';
import { EarlyFinish, EarlyFinishByValue } from './early-finish.js';
import { type LeaderClass, toModule } from './host.js';
import { Overlapping, OverlappingPreferringOwnVote } from './overlapping.js';
import { PerSlot, PerSlotMergingLateVotes } from './per-slot.js';
import { NOOP, Pipeline, PipelineWithLastFloor } from './pipeline.js';
import { Reservation, ReservationOfNextBlock } from './reservation.js';
import { Resume, ResumeWithRequest } from './resume.js';
import { Retransmit, RetransmitNewestRequest } from './retransmit.js';
import { Sequential, SequentialCountingSinceRestart } from './sequential.js';
import { Standby, StandbyStayingPrepared } from './standby.js';
import { Stragglers, StragglersCountingAnswers } from './stragglers.js';

type Family = { filePrefix: string; declarations: Pick<LeaderModule, 'profiles' | 'noop'> };
type FreshLeader = {
  name: string;
  isWrong: boolean;
  /** The names of the vector files for this leader's profile start with this prefix. */
  filePrefix: string;
  createModule: () => LeaderModule;
};

const SINGLE: Family = { filePrefix: 'leader', declarations: {} };
const MULTI: Family = { filePrefix: 'multi-leader', declarations: { profiles: ['multi'] } };
const MULTI_WITH_NOOP: Family = { ...MULTI, declarations: { ...MULTI.declarations, noop: NOOP } };

const DESIGNS: [Family, correct: LeaderClass, wrong: LeaderClass][] = [
  [SINGLE, Backoff, BackoffKeepingAbortedReplies],
  [SINGLE, EarlyFinish, EarlyFinishByValue],
  [SINGLE, Retransmit, RetransmitNewestRequest],
  [SINGLE, Stragglers, StragglersCountingAnswers],
  [SINGLE, Reservation, ReservationOfNextBlock],
  [SINGLE, Resume, ResumeWithRequest],
  [SINGLE, Overlapping, OverlappingPreferringOwnVote],
  [SINGLE, Standby, StandbyStayingPrepared],
  [MULTI_WITH_NOOP, Pipeline, PipelineWithLastFloor],
  [MULTI_WITH_NOOP, Batching, BatchingWithCumulativeAcks],
  [MULTI, Sequential, SequentialCountingSinceRestart],
  [MULTI, PerSlot, PerSlotMergingLateVotes],
];

export const FRESH_LEADERS: readonly FreshLeader[] = DESIGNS.flatMap(
  ([{ filePrefix, declarations }, correct, wrong]) =>
    [correct, wrong].map((Design) => ({
      name: Design.name,
      isWrong: Design === wrong,
      filePrefix,
      createModule: () => toModule(Design, declarations),
    })),
);
