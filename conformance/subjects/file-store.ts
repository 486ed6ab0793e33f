/** Stores a model acceptor's state as JSON in the folder that `drive` assigns to it. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StateStore } from '../../src/drive/adapter/module/model-acceptor.js';

const stateFileIn = (dir: string): string => join(dir, 'acceptor.json');

/** No fsync is needed, because `drive` kills only processes and completed writes survive that. */
export const fileStore: StateStore = {
  load: (dir) =>
    existsSync(stateFileIn(dir))
      ? (JSON.parse(readFileSync(stateFileIn(dir), 'utf8')) as unknown)
      : undefined,
  save: (dir, state) => writeFileSync(stateFileIn(dir), JSON.stringify(state)),
};
