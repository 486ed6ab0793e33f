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

/** A map that came along. */
export const knownMap = (name: string): LogMap | undefined => {
  const text = knownMapText(name);
  return text === undefined ? undefined : readMap(text, name);
};

/** The map that fits this beginning of a log; undefined if none does, or several do as well. */
export async function mapFor(file: string, beginning: Uint8Array): Promise<LogMap | undefined> {
  const fits: { map: LogMap; events: number }[] = [];
  for (const name of mapNames()) {
    const map = knownMap(name)!;
    const events = await eventsIn(map, file, beginning);
    if (events > 0) fits.push({ map, events });
  }
  fits.sort((one, other) => other.events - one.events);
  return fits.length > 1 && fits[0]!.events === fits[1]!.events ? undefined : fits[0]?.map;
}

/** A log that is none for this map has none; one that it refuses is one of its own. */
export async function eventsIn(map: LogMap, file: string, beginning: Uint8Array): Promise<number> {
  try {
    return (await mapLogs(map, once({ file, input: once(beginning) }))).events;
  } catch (error) {
    return error instanceof TraceError && error.code === 'UNSUPPORTED' ? 1 : 0;
  }
}

async function* once<T>(item: T): AsyncGenerator<T> {
  yield item;
}
