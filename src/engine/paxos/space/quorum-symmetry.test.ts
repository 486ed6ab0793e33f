import { expect, test } from 'vitest';
import { synod } from '../../../../model/synod.js';
import { withVerifiedQuorums } from './quorum-symmetry.js';

const PAIRS = [0b0011, 0b0101, 0b0110, 0b1001, 0b1010, 0b1100];

test('quorums of two count as symmetric only if every pair is one (A=4)', () => {
  const protocol = synod(4, 2, 2);
  for (let selection = 1; selection < 2 ** PAIRS.length; selection++) {
    const phase2 = PAIRS.filter((_, index) => (selection >> index) % 2 === 1);
    const edited = { ...protocol, quorums: { ...protocol.quorums, phase2 } };
    expect(withVerifiedQuorums(edited).quorums.symmetric).toBe(phase2.length === PAIRS.length);
  }
});
