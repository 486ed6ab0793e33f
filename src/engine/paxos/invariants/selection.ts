/**
 * Selects the properties to check: the protocol's own, plus any draft or custom properties that the
 * caller requests.
 */

import { modelProfileOf } from '../../../../model/profiles.js';
import {
  PROPERTIES,
  safetyPropertyNames,
  propertiesOf,
} from '../../../../model/properties/invariants.js';
import type { Property } from '../../../../model/properties/properties.js';
import type { Synod } from '../../../../model/synod.js';
import type { Slots } from '../../../../model/types.js';
import type { Symmetry } from '../space/symmetry.js';

type ProtocolProfile = Pick<Synod, 'profile'> & Partial<Slots>;

/**
 * In a replicated log, replaces each single-decree property with the version that checks every
 * slot.
 */
export const adaptToProtocol = (
  protocol: ProtocolProfile,
  properties: readonly Property[],
): Property[] =>
  properties.map((property) =>
    modelProfileOf(protocol).hasSlots && PROPERTIES.includes(property)
      ? propertiesOf(protocol).find(({ name }) => name === property.name)!
      : property,
  );

/**
 * Returns the protocol's built-in properties, followed by any additional requested properties.
 * Throws if two properties share a name, because findings are reported by name.
 */
export function withBuiltInProperties(
  protocol: ProtocolProfile,
  requestedProperties: readonly Property[],
): Property[] {
  const allProperties = [...new Set([...propertiesOf(protocol), ...requestedProperties])];
  const duplicateProperty = allProperties.find(
    ({ name }, index) =>
      allProperties.findIndex((otherProperty) => otherProperty.name === name) !== index,
  );
  if (duplicateProperty !== undefined)
    throw new Error(`Two properties are named ${duplicateProperty.name}. Rename your property.`);
  return allProperties;
}

/** Returns the requested properties and the safety properties, in a fixed order. */
export const propertiesToCheck = (
  protocol: ProtocolProfile,
  requestedProperties: readonly Property[],
): Property[] => {
  const safetyNames = safetyPropertyNames(protocol);
  return withBuiltInProperties(protocol, requestedProperties).filter(
    (property) => safetyNames.includes(property.name) || requestedProperties.includes(property),
  );
};

const declaredSymmetry = (property: Property): Property['symmetric'] =>
  property.symmetric ?? PROPERTIES.includes(property);

/** Returns the part of the requested symmetry that all the properties respect. */
export function soundSymmetryFor(
  requestedSymmetry: Symmetry,
  properties: readonly Property[],
): Symmetry {
  const declarations = properties.map(declaredSymmetry);
  if (declarations.every((declaration) => declaration === true)) return requestedSymmetry;
  return declarations.includes(false) || requestedSymmetry === 'values'
    ? 'none'
    : requestedSymmetry === 'full'
      ? 'acceptors'
      : requestedSymmetry;
}
