/** Builds the picture at the end of a run. */

import { playbackOfRun } from '../../playback/run-playback.js';
import type { Run } from '../../run/run.js';
import { momentOf } from '../moment.js';
import { type Picture, type PictureSource, pictureAt } from '../picture.js';

export function pictureOf(run: Run, options: Partial<PictureSource> = {}): Picture {
  const playback = playbackOfRun(run);
  const participants = { playback, config: run.config, requests: [], lastConcealedStep: -1 };
  const source = { run, playback, participants, hidesIdleLeaders: false, ...options };
  return pictureAt(source, momentOf(run.actions.length));
}
