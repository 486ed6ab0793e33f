/** Loads the built-in maps and detects which one fits a log file. Requires Node. */
import { readdirSync, readFileSync } from 'node:fs';
import { TraceError } from '../trace/parse/errors.js';
import { mapLogs } from './map.js';
import type { LogMap } from './map-file.js';
import { readMap } from './map-file.js';

const MAPS_FOLDER = new URL('maps/', import.meta.url);

export const builtInMapNames = (): string[] =>
  readdirSync(MAPS_FOLDER)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => file.slice(0, -'.yaml'.length))
    .sort();

/** Returns the YAML text of a built-in map, or undefined if there is none with that name. */
export const builtInMapText = (name: string): string | undefined =>
  builtInMapNames().includes(name)
    ? readFileSync(new URL(`${name}.yaml`, MAPS_FOLDER), 'utf8')
    : undefined;

/**
 * Caches the compiled built-in maps, because `detectMap` runs on every unrecognized file of a
 * folder.
 */
let allMaps: readonly LogMap[] | undefined;

/** Returns the built-in map with this name, if there is one. */
export const builtInMap = (name: string): LogMap | undefined => {
  const text = builtInMapText(name);
  return text === undefined ? undefined : readMap(text, name);
};

/**
 * Detects which built-in log map fits a log file. Returns the map that extracts the most events
 * from the start of the file. If no map extracts any, returns the map whose `signature` regular
 * expression matches the text. Returns undefined if no map fits, or if two fit equally well.
 */
export async function detectMap(file: string, firstBytes: Uint8Array): Promise<LogMap | undefined> {
  const maps = (allMaps ??= builtInMapNames().map((name) => builtInMap(name)!));
  const candidates: { map: LogMap; events: number }[] = [];
  for (const map of maps) {
    const events = await countMappedEvents(map, file, firstBytes);
    if (events > 0) candidates.push({ map, events });
  }
  if (candidates.length === 0) {
    const text = new TextDecoder().decode(firstBytes);
    const signatureMatches = maps.filter(({ signaturePattern }) => signaturePattern?.test(text));
    return signatureMatches.length === 1 ? signatureMatches[0] : undefined;
  }
  candidates.sort((a, b) => b.events - a.events);
  return candidates.length > 1 && candidates[0]!.events === candidates[1]!.events
    ? undefined
    : candidates[0]?.map;
}

/**
 * Counts the events that a log map extracts from the start of a log file, or returns 0 if mapping
 * fails. A map's `refuse` rules match input that it does not support. Such a match counts as 1,
 * because it still shows which system wrote the file.
 */
export async function countMappedEvents(
  map: LogMap,
  file: string,
  firstBytes: Uint8Array,
): Promise<number> {
  try {
    let count = 0;
    await mapLogs(
      map,
      yieldOne({ file, input: yieldOne(firstBytes) }),
      (_file, _record, result) => {
        // Count only the events of lines that matched a map rule. A damaged JSON line yields a
        // `lost` event without matching any rule, so it says nothing about which system wrote the
        // file.
        if (result.rules.length > 0) count += result.events.length;
      },
    );
    return count;
  } catch (error) {
    return error instanceof TraceError && error.code === 'UNSUPPORTED' ? 1 : 0;
  }
}

async function* yieldOne<T>(item: T): AsyncGenerator<T> {
  yield item;
}
