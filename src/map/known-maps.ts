/** The maps that come along, and the one that fits a log. Needs Node. */
import { readdirSync, readFileSync } from 'node:fs';
import { TraceError } from '../trace/parse/errors.js';
import { mapLogs } from './map.js';
import type { LogMap } from './map-file.js';
import { readMap } from './map-file.js';

const FOLDER = new URL('maps/', import.meta.url);

export const mapNames = (): string[] =>
  readdirSync(FOLDER)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => file.slice(0, -'.yaml'.length))
    .sort();

/** As it stands in its file; undefined if there is none of that name. */
export const knownMapText = (name: string): string | undefined =>
  mapNames().includes(name) ? readFileSync(new URL(`${name}.yaml`, FOLDER), 'utf8') : undefined;

/** Compiled once, because `mapFor` is asked about every unknown file of a folder. */
let allMaps: readonly LogMap[] | undefined;

/** A map that came along. */
export const knownMap = (name: string): LogMap | undefined => {
  const text = knownMapText(name);
  return text === undefined ? undefined : readMap(text, name);
};

/**
 * The map that finds the most events in this beginning of a log, or else the one whose signature it
 * has. Undefined if there is none, or a tie.
 */
export async function mapFor(file: string, beginning: Uint8Array): Promise<LogMap | undefined> {
  const maps = (allMaps ??= mapNames().map((name) => knownMap(name)!));
  const fits: { map: LogMap; events: number }[] = [];
  for (const map of maps) {
    const events = await eventsIn(map, file, beginning);
    if (events > 0) fits.push({ map, events });
  }
  if (fits.length === 0) {
    const text = new TextDecoder().decode(beginning);
    const signed = maps.filter(({ signature }) => signature?.test(text));
    return signed.length === 1 ? signed[0] : undefined;
  }
  fits.sort((one, other) => other.events - one.events);
  return fits.length > 1 && fits[0]!.events === fits[1]!.events ? undefined : fits[0]?.map;
}

/** A log that is none for this map has none; one that it refuses is one of its own. */
export async function eventsIn(map: LogMap, file: string, beginning: Uint8Array): Promise<number> {
  try {
    let count = 0;
    await mapLogs(map, once({ file, input: once(beginning) }), (_file, _record, taken) => {
      // Damaged JSON matches no rule, and could be any system's.
      if (taken.rules.length > 0) count += taken.events.length;
    });
    return count;
  } catch (error) {
    return error instanceof TraceError && error.code === 'UNSUPPORTED' ? 1 : 0;
  }
}

async function* once<T>(item: T): AsyncGenerator<T> {
  yield item;
}
