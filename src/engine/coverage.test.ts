import { expect, it } from 'vitest';
import { nodeProtocol } from '../../model/nodes/node-protocol.js';
import type { NodeNetwork } from '../../model/nodes/types.js';
import type { Coverage } from './general/coverage/coverage.js';
import { canonicalText } from './general/plain-data.js';
import { exploreProtocol } from './general/protocol.js';
import { walkProtocol } from './general/random/random-walk.js';
import { runToCompletion } from './search-limits.js';

const send = (type: string) => ({ to: 's', message: { type } });

/** The server receives `ping`, reads `note` through its inbox, and ignores `typo`. */
const pings = (network: NodeNetwork) =>
  nodeProtocol<Record<string, number>, { type: string }>({
    network,
    crashes: 1,
    nodes: {
      clients: {
        names: ['c1', 'c2'],
        initial: 0,
        symmetric: true,
        steps: {
          start: (n) => (n === 0 ? { state: 1, send: ['ping', 'note', 'typo'].map(send) } : []),
          idle: (n) => ({ state: n, send: { to: [], message: { type: 'none' } } }),
          never: () => [],
        },
      },
      servers: {
        names: ['s'],
        initial: 0,
        receive: (_, { type }) => (type === 'ping' ? { state: 1 } : []),
        steps: {
          look: (_, { inbox }) =>
            inbox.some(({ message }) => message.type === 'note') ? { state: 2 } : [],
        },
        restart: () => 0,
      },
    },
    properties: [],
  });

function naiveCounts(protocol: ReturnType<typeof pings>, isSymmetric: boolean) {
  const keyOf = (state: typeof protocol.initial) =>
    [state, isSymmetric ? protocol.exchanges![0]!(state) : state].map(canonicalText).sort()[0];
  const states = new Map([[keyOf(protocol.initial), protocol.initial]]);
  const counts: Record<string, [taken: number, effective: number]> = {};
  for (const state of states.values())
    for (const { action, next } of protocol.next(state)) {
      states.set(keyOf(next), next);
      const kind = action.kind.replace('duplicate', 'receive').replace('crash', 'restart');
      const name = 'message' in action ? action.message.type : 'name' in action ? action.name : '';
      const count = (counts[`${kind} ${name}`] ??= [0, 0]);
      const isChange = canonicalText(state.nodes) !== canonicalText(next.nodes);
      count[0]++;
      if (isChange || kind === 'lose' || action.sent.some(({ to }) => to.length > 0)) count[1]++;
    }
  return counts;
}

const countsOf = (coverage: Coverage) =>
  Object.fromEntries(
    coverage
      .filter(({ taken }) => taken > 0)
      .map(({ kind, name = '', taken, effective }) => [`${kind} ${name}`, [taken, effective]]),
  );

const idleNamesOf = (coverage: Coverage) =>
  coverage.filter((row) => row.effective === 0 && !row.readBySteps).map(({ name }) => name);

it.each<NodeNetwork>(['persistent', {}, { loss: true, duplication: true, reordering: true }])(
  'coverage equals a naive count on network %j',
  { tags: 'long' },
  (network) => {
    for (const symmetry of ['none', 'verify', 'assume'] as const) {
      const expected = naiveCounts(pings(network), symmetry !== 'none');
      for (const exact of [false, true]) {
        const { coverage } = exploreProtocol(pings(network), { symmetry, exact });
        expect(countsOf(coverage)).toEqual(expected);
        expect(idleNamesOf(coverage)).toEqual(['idle', 'never', 'typo']);
      }
    }
  },
);

it('counts the steps that random runs take', { tags: 'long' }, () => {
  const options = { runs: 30, depth: 20, seed: 1 };
  const { coverage, steps } = runToCompletion(walkProtocol(pings('persistent'), options));
  expect(idleNamesOf(coverage)).toEqual(['idle', 'never', 'typo']);
  // Every restart changes the state, because the state counts crashes.
  const changes = coverage.map((row) => (row.kind === 'restart' ? row.taken : row.effective));
  expect(changes.reduce((sum, count) => sum + count)).toBe(steps);
});

it('counts the actions of a plain protocol by name', () => {
  const { coverage } = exploreProtocol<number, unknown>({
    initial: 0,
    next: (n) => [
      { action: `Tick(${n})`, next: (n + 1) % 3 },
      { action: `keep ${n}`, next: n },
      { action: { type: 'reset', n }, next: 0 },
    ],
    properties: [],
  });
  expect(countsOf(coverage)).toEqual({
    'action Tick': [3, 3],
    'action keep #': [3, 0],
    'action reset': [3, 2],
  });
});
