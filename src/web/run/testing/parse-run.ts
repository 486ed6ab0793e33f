/** Writes a run in the notation of links. */

import { type ClusterConfig, DEFAULT_CONFIG, normalizeConfig } from '../config.js';
import { parseRunAction } from '../run-action.js';
import type { Run } from '../run.js';

export const parseRun = (steps: string, config: Partial<ClusterConfig> = {}): Run => ({
  config: normalizeConfig({ ...DEFAULT_CONFIG, ...config }),
  actions: steps
    .split(' ')
    .filter(Boolean)
    .map((text) => parseRunAction(text)!),
});
