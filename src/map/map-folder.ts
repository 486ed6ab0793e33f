/** Reads the files of the built-in maps. Requires Node. */

import { readdirSync, readFileSync } from 'node:fs';
import { isMacMetadata } from '../base/mac-metadata.js';

const MAPS_FOLDER = new URL('maps/', import.meta.url);

export const builtInMapNames = (): string[] =>
  readdirSync(MAPS_FOLDER)
    .filter((name) => !isMacMetadata(name))
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => file.slice(0, -'.yaml'.length))
    .sort();

/** Returns the YAML text of a built-in map, or undefined if there is none with that name. */
export const builtInMapText = (name: string): string | undefined =>
  builtInMapNames().includes(name)
    ? readFileSync(new URL(`${name}.yaml`, MAPS_FOLDER), 'utf8')
    : undefined;
