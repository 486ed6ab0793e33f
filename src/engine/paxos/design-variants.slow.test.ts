import { describe, expect, it } from 'vitest';
import { DESIGN_VARIANTS } from '../../../model/mutants/design-variants.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { propertyNamed } from '../../../model/properties/invariants.js';
import { explore } from './engine.js';
import { whyUnsupportedForLiveness } from './liveness/duel-rules.js';

describe('the designs that change phase 1 (A=3 B=3 V=2)', () => {
  it.each(DESIGN_VARIANTS)('$id breaks $breaks', (variant) => {
    const { verdict } = explore(synodWith(variant, 3, 3, 2), {
      properties: [propertyNamed('Agreement')!],
      until: ['Agreement'],
    });
    expect(verdict).toBe(variant.breaks === 'agreement' ? 'unsafe' : 'conforms');
  });

  it.each(DESIGN_VARIANTS.filter(({ role }) => role === 'legitimate'))(
    '$id violates a weaker invariant, as its entry says',
    (variant) => {
      const { verdict } = explore(synodWith(variant, 3, 3, 2));
      expect([verdict, variant.breaks]).toEqual(['deviates', 'invariant']);
    },
  );

  it('refuses the liveness check of a leader that looks for the previous ballot', () => {
    const variant = DESIGN_VARIANTS.find(({ id }) => id === 'H13')!;
    expect(whyUnsupportedForLiveness(synodWith(variant, 3, 1, 2))).toContain('ballot numbers');
  });
});
