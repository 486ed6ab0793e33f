/** Decides, from what all threads saw, which reads of an absent field are slips in the model. */

import { ENTRY } from './place.js';

export interface FieldRead {
  /** `property`: a property read the field. `restart`: a handler missed it after a restart. */
  readonly kind: 'property' | 'restart';
  /** The name of the property, or of the handler's group. */
  readonly reader: string;
  /** The path of the object that was read (place.ts). */
  readonly place: string;
  readonly field: string;
}

/** What one thread saw, as plain data. */
export interface FieldUse {
  readonly places: readonly {
    readonly path: string;
    readonly fields: readonly string[];
    readonly mayBeDictionary: boolean;
    readonly hasMixedTypes: boolean;
  }[];
  /** `segment` is the name under which `places` would list the field. */
  readonly reads: readonly (FieldRead & { readonly segment: string })[];
}

export interface MissingField extends FieldRead {
  /** The fields that do occur in that place. */
  readonly present: readonly string[];
}

/** Any other key of a dictionary may be an entry that no run adds. */
const SIZE_FIELDS = ['length', 'size'];

/** True for paths such as `state.alice.vote` and `state.bob.vote`, which one loop may visit. */
function areParallel(path: string, otherPath: string): boolean {
  const segments = path.split('.');
  const others = otherPath.split('.');
  return (
    segments.length === others.length &&
    segments[0] === others[0] &&
    segments.filter((segment, index) => segment !== others[index]).length <= 1
  );
}

export function missingFieldsOf(uses: readonly FieldUse[]): MissingField[] {
  const fieldsByPlace = new Map<string, Set<string>>();
  const dictionaries = new Set<string>();
  const places = uses.flatMap((use) => use.places);
  for (const { path, fields, mayBeDictionary } of places) {
    fieldsByPlace.set(path, new Set([...(fieldsByPlace.get(path) ?? []), ...fields]));
    if (mayBeDictionary) dictionaries.add(path);
  }
  // A record such as { ballot, value } may also start as {}.
  for (const { path, hasMixedTypes } of places)
    if (hasMixedTypes && !fieldsByPlace.get(path)!.has(ENTRY)) dictionaries.delete(path);
  const reads = uses.flatMap((use) => use.reads);
  const foundReads = new Set(
    reads.filter(({ place, segment }) => fieldsByPlace.get(place)!.has(segment)),
  );
  const isOptional = ({ reader, place, field }: FieldRead): boolean =>
    [...foundReads].some(
      (other) =>
        other.reader === reader && other.field === field && areParallel(place, other.place),
    );
  const missing = new Map<string, MissingField>();
  for (const read of reads) {
    const { kind, reader, place, field } = read;
    if (kind === 'property') {
      const isEntry = dictionaries.has(place) && !SIZE_FIELDS.includes(field);
      if (foundReads.has(read) || isEntry || isOptional(read)) continue;
    }
    const present = [...fieldsByPlace.get(place)!].sort();
    missing.set([kind, reader, place, field].join('\0'), { kind, reader, place, field, present });
  }
  return [...missing.keys()].sort().map((key) => missing.get(key)!);
}
