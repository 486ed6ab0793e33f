/** Defines what the viewer in `models` shows: a run of a user's model, or a cluster's schedule. */

import type { Scene } from '../cluster/scene.js';
import type { GeneralSteps } from '../playback/general-steps.js';
import type { Playback } from '../playback/playback.js';

export interface RunBallots {
  readonly title: string;
  readonly playback: Playback;
  /** Converts a step of the run to a step of `playback`. */
  readonly cursorAt: (cursor: number) => number;
}

export interface GeneralRun extends GeneralSteps {
  readonly source: 'model' | 'schedule';
  /** The run's entry in the list of runs. */
  readonly label: string;
  readonly headline: string;
  /** The name of the model or implementation. */
  readonly subject: string;
  readonly isFailure: boolean;
  readonly openingStep: number;
  readonly sceneAt: (cursor: number) => Scene;
  readonly ballots?: RunBallots | undefined;
}

export interface GeneralRuns {
  readonly runs: readonly GeneralRun[];
  readonly selectedIndex: number;
}
