/** Defines the steps of a general run: one that the page draws without knowing its protocol. */

import { PLAIN_NAMES } from '../../../model/types.js';
import type { PlaybackRow, TimelinePlayback } from './playback.js';

export interface StateChange {
  readonly path: string;
  readonly before: string;
  readonly after: string;
}

/** A titled list, such as the messages that a step sends. The page leaves out an empty one. */
export interface StepList {
  readonly title: string;
  readonly items: readonly string[];
}

export interface StepDescription {
  readonly title: string;
  readonly outcome?: { readonly text: string; readonly isGood: boolean } | undefined;
  readonly paragraphs: readonly string[];
  /** Undefined if the nodes' states are unknown. */
  readonly changes?: readonly StateChange[] | undefined;
  readonly lists: readonly StepList[];
}

export interface GeneralSteps extends TimelinePlayback {
  readonly describeStep: (cursor: number) => StepDescription;
}

export const PLAIN_ROW = {
  outcomes: [],
  shape: 'other',
  ballot: null,
  value: null,
  causeStepIndexes: [],
  violations: [],
  isCause: false,
} as const satisfies Partial<PlaybackRow>;

export const plainTimeline = (
  nodes: readonly string[],
  startText: string,
  rows: readonly PlaybackRow[],
): TimelinePlayback => ({
  rows,
  lanes: nodes.map((id) => ({ id, role: 'acceptor' })),
  // No row has a ballot or a value, so any names will do.
  names: PLAIN_NAMES,
  startText,
});
