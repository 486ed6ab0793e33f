/** Which properties are looked at: those of the protocol, and whatever else is asked for: drafts, and properties of one's own. */
import { PROPERTIES, promisesOf, propertiesOf } from '../../../model/properties/invariants.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Synod } from '../../../model/synod.js';
import type { Slots } from '../../../model/words.js';
import type { Symmetry } from '../space/symmetry.js';

type Profile = Pick<Synod, 'profile'> & Partial<Slots>;

/** A property of one decision is asked of every slot, if the protocol is a log. */
export const asAsked = (protocol: Profile, properties: readonly Property[]): Property[] =>
  properties.map((property) =>
    protocol.profile === 'multi' && PROPERTIES.includes(property)
      ? propertiesOf(protocol).find(({ name }) => name === property.name)!
      : property,
  );

/** The properties of the protocol, and those wanted besides. Throws if two have the same name: what is found is told by name. */
export function withOwn(protocol: Profile, wanted: readonly Property[]): Property[] {
  const all = [...new Set([...propertiesOf(protocol), ...wanted])];
  const twice = all.find(
    ({ name }, index) => all.findIndex((other) => other.name === name) !== index,
  );
  if (twice !== undefined)
    throw new Error(`two properties are called ${twice.name}: give yours another name`);
  return all;
}

/** What must be looked at if these are wanted, in a fixed order: always what decides between unsafe and everything else. */
export const lookedAt = (protocol: Profile, wanted: readonly Property[]): Property[] => {
  const promised = promisesOf(protocol);
  return withOwn(protocol, wanted).filter(
    (property) => promised.includes(property.name) || wanted.includes(property),
  );
};

const symmetryIn = (property: Property): Property['symmetric'] =>
  property.symmetric ?? PROPERTIES.includes(property);

/** Which states may be merged, of those that differ in names as asked: all of the properties hold of one if they hold of the other. */
export function symmetryFor(asked: Symmetry, properties: readonly Property[]): Symmetry {
  const kinds = properties.map(symmetryIn);
  if (kinds.every((kind) => kind === true)) return asked;
  return kinds.includes(false) || asked === 'values'
    ? 'none'
    : asked === 'full'
      ? 'acceptors'
      : asked;
}
