import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import type { NodeGroup } from '../../../../model/nodes/types.js';
import type { Protocol } from '../../../../model/protocol.js';
import { runToCompletion } from '../../search-limits.js';
import { walkProtocol } from './random-walk.js';

const verdictsOf = <S, A>(protocol: Protocol<S, A>, seed: number) =>
  (['uniform', 'swarm'] as const).map(
    (choice) =>
      runToCompletion(walkProtocol(protocol, { runs: 100, depth: 30, seed }, choice)).verdict,
  );

describe.each([1, 2, 3])('weighted random runs, unlike uniform ones (seed %d)', (seed) => {
  it('find a bug that needs one kind of step to be rare', () => {
    const history: Protocol<string, string> = {
      initial: '',
      next: (past) => ['w', 'r'].map((action) => ({ action, next: past + action })),
      properties: [{ name: 'Read', kind: 'state', holds: (past) => !/w{20}/.test(past) }],
    };
    expect(verdictsOf(history, seed)).toEqual(['inconclusive', 'unsafe']);
  });

  it(
    'finish a long exchange of messages among duplicates that are ignored',
    { tags: 'long' },
    () => {
      const players: NodeGroup<number, number> = {
        names: ['p'],
        initial: 0,
        steps: {
          serve: (round) => (round === 0 ? { state: 1, send: { to: 'p', message: 1 } } : undefined),
        },
        receive: (round, message) =>
          message === round
            ? { state: round + 1, send: { to: ['p', 'p', 'p'], message: round + 1 } }
            : undefined,
      };
      const rally = nodeProtocol({
        nodes: { players },
        network: { reordering: true },
        properties: [{ name: 'Short', kind: 'state', holds: ({ nodes }) => nodes.players.p! < 25 }],
      });
      expect(verdictsOf(rally, seed)).toEqual(['inconclusive', 'unsafe']);
    },
  );
});
