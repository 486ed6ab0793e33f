/** A node without the model's limits must pass, and must be tested beyond them. */

import { describe, expect, it } from 'vitest';
import { runToCompletion } from '../../../../src/engine/search-limits.js';
import {
  type NodeContext,
  type NodeGroup,
  type NodeNetwork,
  nodeProtocol,
} from '../../../../src/model.js';
import { generateModelVectors } from '../../../../src/vectors/model/model-vectors.js';
import { modelVectorsReadme } from '../../../../src/vectors/model/readme.js';
import { type Adapter, type VectorFile, run } from '../../../vectors/typescript/runner.js';

type Handlers = Omit<NodeGroup<number, number, NodeContext>, 'names' | 'initial'>;
type Step = NonNullable<Handlers['steps']>[string];

const open = (ballot: number) => ({ state: ballot, send: { to: 'a', message: ballot } });
const timeout: Step = (last, { within }) => (within(last + 1, 2) ? open(last + 1) : undefined);

function generate(handlers: Handlers, network: NodeNetwork = 'persistent') {
  const proposers: NodeGroup<number, number, NodeContext> = {
    names: ['p'],
    initial: 0,
    ...handlers,
  };
  const acceptors: NodeGroup<null, number> = {
    names: ['a'],
    initial: null,
    receive: (_, message) => (handlers.receive ? { send: { to: 'p', message } } : undefined),
  };
  const crashes = handlers.restart ? 1 : 0;
  const protocol = nodeProtocol({
    nodes: { proposers, acceptors },
    network,
    crashes,
    properties: [],
  });
  return runToCompletion(generateModelVectors(protocol));
}

/** Every input advances the ballot, and every input but a restart announces it. */
async function passes({ nodes }: ReturnType<typeof generate>, advance: (last: number) => number) {
  function start(): Adapter {
    let ballot = 0;
    return ({ command }) => {
      ballot = advance(ballot);
      return command === 'restart' ? [] : [{ kind: 'send', to: 'a', message: ballot }];
    };
  }
  const { failures } = await run(JSON.parse(JSON.stringify(nodes[0]!.file)) as VectorFile, start);
  return failures.length === 0;
}

describe('vectors from a model with search bounds', () => {
  it.each<[string, Handlers, NodeNetwork?]>([
    ['a step', { steps: { timeout } }],
    [
      'a step that then gives up',
      { steps: { timeout: (last, context) => timeout(last, context) ?? { state: 99 } } },
    ],
    [
      'a receive handler',
      {
        steps: { timeout },
        receive: (last, _, { within }) => (within(last + 1, 2) ? open(last + 1) : undefined),
      },
      {},
    ],
    [
      'a restart handler',
      {
        steps: { timeout },
        restart: (last, { within }) => (within(last + 1, 1) ? last + 1 : last),
      },
    ],
  ])(
    'stop at the bound of %s, and test three more ballots',
    { tags: 'long' },
    async (_, handlers, network) => {
      const vectors = generate(handlers, network);
      expect(await passes(vectors, (last) => last + 1)).toBe(true);
      expect(await passes(vectors, (last) => Math.min(last + 1, 4))).toBe(false);
    },
  );

  it('stop at a bound that the next ballot exceeds by far', { tags: 'long' }, async () => {
    const jump: Step = (last, { within }) => (within(last + 100, 200) ? open(last + 100) : {});
    expect(await passes(generate({ steps: { jump } }), (last) => last + 100)).toBe(true);
  });

  it('allow a choice that only the bound excludes', { tags: 'long' }, async () => {
    const choose: Step = (last, { within }) =>
      [last + 1, last + 10].filter((ballot) => within(ballot, 2)).map(open);
    const vectors = generate({ steps: { choose } });
    expect(await passes(vectors, (last) => last + 10)).toBe(true);
    expect(await passes(vectors, (last) => last + 2)).toBe(false);
  });

  it('demand silence where a rule disables the step as well', async () => {
    const twice: Step = (last, { within }) =>
      within(last + 1, 2) && last < 2 ? open(last + 1) : [];
    expect(await passes(generate({ steps: { twice } }), (last) => last + 1)).toBe(false);
  });

  it('state both bounds in the README', () => {
    const { search, nodes } = generate({ steps: { timeout } });
    expect(search.distinct).toBe(3);
    expect(nodes[0]).toMatchObject({ transitions: 2, coveredTransitions: 2 });
    expect(modelVectorsReadme({ command: '', states: 3, nodes })).toContain('| p | 2 | 5 | 1 |');
  });

  it('explain a failure that needs the larger bounds', () => {
    const table = [{ ballot: 1 }, { ballot: 2 }];
    const next: Step = (last, { within }) => (within(last + 1, 2) ? open(table[last]!.ballot) : []);
    expect(() => generate({ steps: { next } })).toThrow(/raised by 3: TypeError/);
  });

  it('refuse a limit that is no number', () => {
    const next: Step = (last, { within }) => (within(last, NaN) ? {} : []);
    expect(() => generate({ steps: { next } })).toThrow(/expected two numbers, got 0 and NaN/);
  });
});
