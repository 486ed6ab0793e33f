import { expect, it } from 'vitest';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { hasBallotBetween } from './unseen-ballots.js';

it('allows a ballot above the last one that the header lists, but none between two', () => {
  const header: Pick<TraceHeader, 'ballots' | 'nodes'> = {
    nodes: [{ id: 'a', roles: ['acceptor'] }],
    ballots: { kind: 'list', order: ['first', 'second'] },
  };
  expect(hasBallotBetween(header, 'second', undefined)).toBe(true);
  expect(hasBallotBetween(header, 'first', 'second')).toBe(false);
});
