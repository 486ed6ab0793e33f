/** Loads the built-in maps and detects which one fits a log file. Requires Node. */

import { type LogContent, bestMapFor } from './detect-map.js';
import { type LogMap, readMap } from './map-file.js';
import { builtInMapNames, builtInMapText } from './map-folder.js';

/**
 * Caches the compiled built-in maps, because `detectMap` runs on every unrecognized file of a
 * folder.
 */
let allMaps: readonly LogMap[] | undefined;

/** Returns the built-in map with this name, if there is one. */
export const builtInMap = (name: string): LogMap | undefined => {
  const text = builtInMapText(name);
  return text === undefined ? undefined : { ...readMap(text, name), isBuiltIn: true };
};

/** Detects which built-in map fits a log file. */
export const detectMap = (file: string, content: LogContent): Promise<LogMap | undefined> =>
  bestMapFor(file, content, (allMaps ??= builtInMapNames().map((name) => builtInMap(name)!)));
