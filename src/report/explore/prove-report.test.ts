import { expect, it } from 'vitest';
import { systemNamed } from '../../prove/system/variants.js';
import { describeProof } from './prove-report.js';

it('claims a proof for the formulas, and leaves the model to explore', () => {
  const system = systemNamed(undefined, 'majority');
  const lines = describeProof({
    system,
    rule: 'majority',
    solver: 'Z3',
    results: [],
    verdict: 'proved',
  });
  expect(lines.join(' ')).toMatch(/^PROVED +the formulas.*Assumed:.*separately.*explore/);
});
