import { describe, expect, it } from 'vitest';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { deletableRegister } from './deletion.js';
import { DELETION_MUTANTS } from './mutants.js';

describe('a register whose key can be deleted', () => {
  it('loses no write or deletion (A=3 B=3)', () => {
    expect(exploreProtocol(deletableRegister(3, 3)).verdict).toBe('conforms');
  });

  it.each(DELETION_MUTANTS)('is unsafe if $title (A=3) [$id]', ({ ballots, mayDelete }) => {
    expect(exploreProtocol(deletableRegister(3, ballots, mayDelete)).verdict).toBe('unsafe');
  });
});
