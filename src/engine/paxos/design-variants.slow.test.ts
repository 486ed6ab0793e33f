import { describe, expect, it } from 'vitest';
import { DESIGN_VARIANTS } from '../../../model/mutants/design-variants.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { explore } from './engine.js';

describe('the designs that shorten phase 1 (A=3 B=3 V=2)', () => {
  it.each(DESIGN_VARIANTS)('$id breaks $breaks', (variant) => {
    const { verdict } = explore(synodWith(variant, 3, 3, 2), {
      properties: [propertyNamed('Agreement')!],
      until: ['Agreement'],
    });
    expect(verdict).toBe(variant.breaks === 'nothing' ? 'conforms' : 'unsafe');
  });
});
