import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeGroup, NodeNetwork } from '../../../model/nodes/types.js';
import type { Protocol } from '../../../model/protocol.js';
import { runToCompletion } from '../../engine/search-limits.js';
import type { VectorFile } from '../table/format.js';
import { serializeVectorFile } from '../table/serialize.js';
import { type ModelVectorOptions, generateModelVectors } from './model-vectors.js';

const generate = <S, A>(protocol: Protocol<S, A>, options?: ModelVectorOptions) =>
  runToCompletion(generateModelVectors(protocol, options));

/** Each client asks once, and a lock grants only the first request. A restart releases the lock. */
function lock(options: { network?: NodeNetwork; crashes?: number; clients?: string[] } = {}) {
  const { network = 'persistent', crashes = 0, clients = ['c1', 'c2'] } = options;
  const askers: NodeGroup<boolean, string> = {
    names: clients,
    initial: false,
    steps: {
      ask: (hasAsked) => (hasAsked ? [] : { state: true, send: { to: 'l', message: 'ask' } }),
    },
  };
  const locks: NodeGroup<boolean, string> = {
    names: ['l'],
    initial: false,
    receive: (isHeld, _, { from }) =>
      isHeld ? [] : { state: true, send: { to: from, message: 'grant' } },
    restart: () => false,
  };
  const idlers: NodeGroup<null, string> = { names: ['idler'], initial: null };
  return nodeProtocol({
    nodes: { askers, locks, idlers },
    network,
    crashes,
    properties: [],
  });
}

/** Returns each case as its inputs in words, with the recipients of the expected messages. */
function casesOf({ groups, inputs, outputs }: VectorFile, group = 'transitions'): string[] {
  const describeStep = (name: string): string => {
    const { text, outcomes } = inputs[name]!;
    const { sent } = outcomes!.find(({ ends }) => ends !== true)!;
    return `${text!} > ${sent.map((output) => String(outputs[output]!.message.to)).join()}`.trim();
  };
  const { cases } = groups.find(({ id }) => id === group)!;
  return cases.map((line) => line.split(' ').map(describeStep).join('; ')).sort();
}

const vectorsOf = <S, A>(protocol: Protocol<S, A>, name: string, options?: ModelVectorOptions) =>
  generate(protocol, options).nodes.find(({ node }) => node === name)!;

describe('vectors from a node model', () => {
  it('cover ignored messages, and follow each transition by an input that shows the state', () => {
    const { file, ...coverage } = vectorsOf(lock(), 'l');
    // Free or held, times a request from either client.
    expect(coverage).toMatchObject({ transitions: 4, coveredTransitions: 4, separatedShare: 1 });
    const cases = casesOf(file!).map((text) => text.split('; '));
    // A grant, an ignored request, and a further request that shows that the lock is still held.
    for (const steps of cases)
      expect(steps.slice(1).every((step) => step.endsWith('>'))).toBe(true);
    expect(new Set(cases.filter(({ length }) => length === 3).map((steps) => steps[1]))).toEqual(
      new Set(['receive "ask" from c1 >', 'receive "ask" from c2 >']),
    );
  });

  it('repeat no message in a network that delivers each one once', () => {
    for (const text of casesOf(vectorsOf(lock({ network: {} }), 'l').file!))
      expect(new Set(text.match(/from c\d/g)).size).toBe(text.split(';').length);
  });

  it('restart a node no more often than the model allows', () => {
    const restartCounts = (crashes: number) =>
      casesOf(vectorsOf(lock({ crashes }), 'l').file!).map(
        (text) => text.split('crash').length - 1,
      );
    expect(Math.max(...restartCounts(0))).toBe(0);
    expect(Math.max(...restartCounts(1))).toBe(1);
  });

  it('have no file for a node that never sends', () => {
    expect(vectorsOf(lock(), 'idler').file).toBeUndefined();
  });

  it('allow every outcome of a nondeterministic step, and continue after each', () => {
    const coins: NodeGroup<string, string> = {
      names: ['coin'],
      initial: '',
      steps: {
        toss: (side) =>
          (side === '' ? ['heads', 'tails'] : [side]).map((to) => ({
            state: to,
            send: { to, message: 'won' },
          })),
      },
    };
    const sides = { names: ['heads', 'tails'], initial: null };
    const { file } = vectorsOf(nodeProtocol({ nodes: { coins, sides }, properties: [] }), 'coin');
    expect(casesOf(file!, 'choices')).toEqual(
      ['heads', 'tails'].map((side) => Array(3).fill(`take step toss > ${side}`).join('; ')),
    );
    const outcomeCounts = Object.values(file!.inputs).map(({ outcomes }) => outcomes!.length);
    expect(outcomeCounts.sort()).toEqual([1, 1, 2, 2]);
  });

  it.each<NodeNetwork>(['persistent', {}])(
    'test the later steps after each choice (%j)',
    (network) => {
      const names = ['a', 'b', 'c'];
      const echoes: NodeGroup<null, string> = {
        names,
        initial: null,
        receive: (_, message, { from }) => ({ send: { to: from, message } }),
      };
      // The caller pings any one node. After that, all choices lead to the same local states.
      const callers: NodeGroup<string, string> = {
        names: ['caller'],
        initial: 'idle',
        steps: {
          start: (phase) =>
            phase === 'idle'
              ? names.map((to) => ({ state: 'ping', send: { to, message: 'ping' } }))
              : [],
        },
        receive(phase, message) {
          if (message !== phase) return [];
          // There are more rounds than a case can add after a transition.
          const next = `${phase}!`;
          return next.endsWith('!!!!!!!')
            ? { state: 'done', send: { to: 'sink', message: 'done' } }
            : { state: next, send: { to: 'a', message: next } };
        },
      };
      const sinks = { names: ['sink'], initial: null };
      const protocol = nodeProtocol({ nodes: { echoes, callers, sinks }, network, properties: [] });
      const finished = casesOf(vectorsOf(protocol, 'caller').file!, 'choices').filter((text) =>
        text.includes('> sink'),
      );
      expect(new Set(finished.map((text) => /start > (\w)/.exec(text)![1]))).toEqual(
        new Set(names),
      );
    },
  );

  it('have a file for a node that may be silent at first, but must send later', () => {
    const greeters: NodeGroup<number, string> = {
      names: ['greeter'],
      initial: 0,
      steps: {
        tick(count) {
          if (count === 0)
            return [{ state: 1, send: { to: 'sink', message: 'hello' } }, { state: 1 }];
          return count < 6 ? { state: count + 1 } : { send: { to: 'sink', message: 'done' } };
        },
      },
    };
    const sinks = { names: ['sink'], initial: null };
    const protocol = nodeProtocol({ nodes: { greeters, sinks }, properties: [] });
    expect(casesOf(vectorsOf(protocol, 'greeter').file!, 'choices')).toContainEqual(
      expect.stringMatching(/^(take step tick >; ){6}take step tick > sink/),
    );
  });

  it('give a step the inbox that it reads', () => {
    const voters: NodeGroup<null, string> = {
      names: ['v1', 'v2'],
      initial: null,
      steps: { vote: () => ({ send: { to: 'teller', message: 'yes' } }) },
    };
    const tellers: NodeGroup<null, string> = {
      names: ['teller'],
      initial: null,
      steps: {
        count: (_, { inbox }) => (inbox.length < 2 ? [] : { send: { to: 'v1', message: 'won' } }),
      },
    };
    const protocol = nodeProtocol({ nodes: { voters, tellers }, properties: [] });
    expect(
      casesOf(vectorsOf(protocol, 'teller').file!).filter((text) => text.includes('count')),
    ).toEqual([
      'take step count with "yes" from v1 >',
      'take step count with "yes" from v1, "yes" from v2 > v1',
      'take step count with "yes" from v2 >',
      'take step count with an empty inbox >',
    ]);
  });

  it('are reproducible, and sample with the seed above the size limit', () => {
    const sample = (seed: number) =>
      vectorsOf(lock({ clients: ['a', 'b', 'c', 'd', 'e'] }), 'l', { seed, maxBytes: 600 });
    const { transitions, coveredTransitions, file } = sample(1);
    expect(transitions).toBe(10);
    expect(coveredTransitions).toBeLessThan(10);
    expect(serializeVectorFile(sample(1).file!)).toBe(serializeVectorFile(file!));
    expect(serializeVectorFile(sample(2).file!)).not.toBe(serializeVectorFile(file!));
  });

  it('keep the name of a step when the model grows', () => {
    const namesWith = (clients: string[]) =>
      Object.keys(vectorsOf(lock({ clients }), 'l').file!.inputs);
    expect(namesWith(['c0', 'c1', 'c2'])).toEqual(expect.arrayContaining(namesWith(['c1', 'c2'])));
  });

  it('give files safe and distinct names', () => {
    const ids = generate(lock({ clients: ['../a', 'A', 'a'] })).nodes.map(({ file }) => file?.id);
    expect(ids.slice(0, 3)).toEqual(['___a', 'A', 'a_']);
  });

  it('are not generated for an unsafe model', () => {
    const protocol = lock();
    const holds = ({ nodes }: typeof protocol.initial) => !nodes.locks.l;
    const properties = [{ name: 'Free', kind: 'state' as const, holds }];
    const { search, nodes } = generate({ ...protocol, properties }, { search: { exhaust: true } });
    expect([search.verdict, nodes]).toEqual(['unsafe', []]);
  });

  it('need a node model', () => {
    expect(() => generate({ initial: 0, next: () => [], properties: [] })).toThrow(/node model/);
  });
});
