import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup, NodeModel } from '../../../model/nodes/types.js';
import { describeModelRun } from '../../report/check/model-report.js';
import { sampleOf } from '../../testing/sample.js';
import { checkModelTrace } from './check.js';
import type { ModelCheckOptions, ModelDeclarations, ModelLine } from './types.js';

type Message = { readonly type: string; readonly ballot: number };
type Group = NodeGroup<number, Message, NodeContext<Message>>;
type Model = NodeModel<{ proposers: number; acceptors: number }, Message>;
type Changes = Partial<Pick<Model, 'network' | 'properties'>> & {
  proposer?: Partial<Group>;
  acceptor?: Partial<Group>;
};
type Logs = Readonly<Record<string, readonly ModelLine[]>>;

const prepare = (ballot: number): Message => ({ type: 'prepare', ballot });
const promise = (ballot: number): Message => ({ type: 'promise', ballot });
const ask = (ballot: number) => ({ to: ['a', 'b'], message: prepare(ballot) });
const open = (ballot: number) => ({ state: ballot, send: ask(ballot) });
const asked = (ballot: number): ModelLine => ({ from: 'p', message: prepare(ballot) });
const answer = (ballot: number): ModelLine => ({ to: 'p', message: promise(ballot) });
const answered = (ballot: number): ModelLine => ({ from: 'a', message: promise(ballot) });
const round = (ballot: number): ModelLine[] => [asked(ballot), answer(ballot)];
const RESTART: ModelLine = { restart: true };
const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

function modelWith({ proposer, acceptor, ...rest }: Changes) {
  const proposers: Group = {
    names: ['p'],
    initial: 0,
    steps: {
      timeout: (last, { choose }) =>
        choose([1, 2], ({ ballot }) => ballot)
          .filter((ballot) => ballot > last)
          .map(open),
    },
    restart: (last) => last,
    ...proposer,
  };
  const acceptors: Group = {
    names: ['a', 'b'],
    initial: 0,
    receive: (promised, { ballot }, { from }) =>
      ballot > promised
        ? { state: ballot, send: { to: from, message: promise(ballot) } }
        : undefined,
    restart: (promised) => promised,
    ...acceptor,
  };
  return nodeProtocol({ nodes: { proposers, acceptors }, properties: [], ...rest });
}

const check = (
  logs: Logs,
  changes: Changes = {},
  options: ModelDeclarations & ModelCheckOptions = {},
) =>
  checkModelTrace(
    modelWith(changes),
    Object.entries(logs).map(([node, lines]) => ({
      ...options,
      node,
      batches: lines.map((data, index) => [{ file: node, line: index + 1, node, data }]),
    })),
    options,
  );

async function outcomeOf(...args: Parameters<typeof check>): Promise<string> {
  const { verdict, mismatch, violation, gaps } = await check(...args);
  const event = (mismatch ?? violation)?.event;
  if (event !== undefined) return `${mismatch?.kind ?? verdict} ${event.file}:${event.line}`;
  return [verdict, ...gaps.map(({ kind }) => kind)].join(' ');
}

const invariant = (
  holds: (state: ReturnType<typeof modelWith>['initial']) => boolean,
): Changes => ({ properties: [{ name: 'Invariant', kind: 'state', holds }] });

describe('a mismatch', () => {
  it(
    'gives the line, inputs, state, expected send, field and run, and ends the reading',
    { tags: 'long' },
    async () => {
      const a = upTo(2000).flatMap(round);
      a[599] = answer(7);
      const { verdict, mismatch, run, events } = await check({ p: upTo(2000).map(ask), a });
      expect(verdict).toBe('deviates');
      expect(mismatch).toMatchObject({
        event: { file: 'a', line: 600 },
        lastInputs: [591, 593, 595, 597, 599].map((line) => ({ line })),
        state: 300,
        expected: [answer(300)],
        difference: { path: 'message.ballot', expected: 300, actual: 7 },
      });
      expect(run!.transitions).toHaveLength(200);
      expect(run!.start.nodes.acceptors!.a).toBeGreaterThan(99);
      expect(run!.transitions.at(-1)!.next.nodes.acceptors).toEqual({ a: 300, b: 0 });
      expect(events).toBeLessThan(4000);
    },
  );

  it.each<[string, Logs, Changes?]>([
    ['missing-send a:2', { p: [ask(1)], a: [asked(1), asked(1)] }],
    ['wrong-state a:3', { p: [ask(1)], a: [...round(1), { state: 0 }] }],
    ['unexpected-send p:2', { p: [ask(9), ask(8)] }],
    ['disabled-step p:2', { p: [ask(9), { step: 'timeout' }] }],
    ['never-sent a:1', { p: [ask(1), answered(5)], a: round(5) }],
    ['out-of-order p:1', { p: [answered(1), ask(1)], a: round(1) }],
    ['out-of-order a:1', { p: [ask(1), ask(2)], a: round(2) }, { network: {} }],
    [
      'conforms',
      {
        p: [{ to: 'b', message: prepare(5) }, RESTART, ask(6)],
        b: [asked(5), RESTART, ...round(5)],
      },
    ],
  ])('reports %s', async (expected, logs, changes = {}) => {
    expect(await outcomeOf(logs, changes)).toBe(expected);
  });

  it('trusts a message after the end of its sender, unless that file is complete', async () => {
    const logs = { p: [ask(1)], a: round(2) };
    expect(await check(logs)).toMatchObject({ verdict: 'conforms', unconfirmed: { count: 1 } });
    expect(await outcomeOf(logs, {}, { complete: true })).toBe('never-sent a:1');
  });

  it('finds a message that was sent long ago', async () => {
    const p = [...upTo(300).map(ask), answered(300)];
    const a = [...round(300), ...upTo(300).map(asked), asked(301)];
    expect(await outcomeOf({ p, a }, {}, { complete: true })).toBe('never-sent a:303');
  });

  it('allows an unlogged restart only if declared', async () => {
    const [logs, changes] = [{ a: [...round(2), ...round(1)] }, { acceptor: { restart: () => 0 } }];
    expect(await outcomeOf(logs, changes)).toBe('unexpected-send a:4');
    expect(await outcomeOf(logs, changes, { unloggedRestarts: true })).toBe('conforms');
  });

  it('refuses unknown names and failing handlers with their line', async () => {
    await expect(check({ c: round(1) })).rejects.toMatchObject({
      code: 'BAD_VALUE',
      location: { line: 1 },
    });
    await expect(check({ a: [{ from: 'p', message: null }] })).rejects.toThrow('failed at a:1');
  });
});

async function reportOf(...args: Parameters<typeof check>): Promise<string> {
  const result = await check(...args);
  const { statement, lines } = describeModelRun(
    { name: 'run', id: undefined, files: ['run'], module: 'model', params: {}, result },
    { checker: '', sha256: '' },
    { width: Infinity, webCommand: undefined },
  );
  return [statement, ...lines].join('\n');
}

const ECHO: Changes = {
  acceptor: { receive: (_, { ballot }) => ({ send: { to: 'p', message: promise(ballot) } }) },
};

describe('a late send', () => {
  const overlap = [asked(1), asked(2), answer(1), answer(2)];
  const swapped = [asked(1), asked(2), answer(2), answer(1)];

  it.each<[string, string, ModelLine[], Changes?]>(
    sampleOf(5, [
      ['follows the next input', 'conforms', overlap, { network: {} }],
      ['is overtaken', 'conforms', swapped],
      ['is overtaken on a FIFO network', 'missing-send a:2', swapped, { network: {} }],
      ['waits behind many inputs', 'conforms', [...upTo(900).map(asked), ...upTo(900).map(answer)]],
      ['never comes', 'missing-send a:2', [asked(1), ...round(2)]],
      ['never comes, unlike others', 'missing-send a:6', [...overlap, asked(3), ...round(4)]],
      ['has only the line of an equal one', 'missing-send a:3', [asked(1), ...round(1)], ECHO],
      ['follows a restart', 'missing-send a:2', [asked(1), asked(1), RESTART, answer(1)]],
      ['may still be queued', 'inconclusive unsent-messages', [...overlap, asked(3), asked(4)]],
      [
        'is overtaken just before the end, as others were',
        'inconclusive unsent-messages',
        [...swapped, asked(3), ...round(4)],
      ],
      [
        'is overtaken long before the end',
        'missing-send a:6',
        [...swapped, asked(3), ...[4, 5, 6].flatMap(round)],
      ],
      ['leaves the queue in the end', 'conforms', [...overlap, asked(3), asked(4), answer(3)]],
    ]),
  )('that %s: %s', async (_, expected, a, changes = {}) => {
    expect(await outcomeOf({ a }, changes)).toBe(expected);
  });

  it('cannot still be queued in a complete file', async () => {
    const a = [...overlap, asked(3), asked(4)];
    expect(await outcomeOf({ a }, {}, { complete: true })).toBe('missing-send a:6');
  });

  it('is cited if it is wrong', async () => {
    expect(await reportOf({ a: [asked(5), asked(1), answer(4)] })).toMatch(
      /Closest: +a:3[^]*message.ballot is 4, but 5/,
    );
  });

  it('is not received before its line, but is in the inbox for the invariants', async () => {
    expect(await outcomeOf({ p: [ask(1), answered(1), ask(2)], a: overlap })).toMatch(
      /^out-of-order/,
    );
    const isAnswered = invariant(({ nodes, inboxes }) => inboxes.p!.length === nodes.acceptors.a);
    const { verdict, coverage } = await check(
      { p: [ask(1), ask(2)], a: overlap },
      { ...isAnswered, network: {} },
    );
    expect([verdict, coverage[1]!.sent]).toEqual(['conforms', { promise: 2 }]);
  });

  it('does not hide the next choice', async () => {
    const timeout = { step: 'timeout' };
    expect(await outcomeOf({ p: [timeout, timeout, ask(5), ask(7)] })).toBe('conforms');
  });

  it('needs a step event if an input overtakes all sends of a step', { tags: 'long' }, async () => {
    const changes: Changes = { proposer: { receive: (_, { ballot }) => ({ state: ballot }) } };
    const p = [answered(9), ask(5)];
    for (const length of [0, 31, 32, 63, 200]) {
      const earlier = upTo(length).map(() => answered(0));
      expect(await outcomeOf({ p: [...earlier, ...p] }, changes)).toBe(
        'inconclusive overtaken-step',
      );
    }
    expect(await outcomeOf({ p: [ask(6), ...p] }, changes)).toBe('unexpected-send p:3');
    expect(
      await outcomeOf({ p: [answered(9), { step: 'timeout' }, ask(5)] }, changes, {
        loggedSteps: ['timeout'],
      }),
    ).toBe('disabled-step p:2');
    expect(await outcomeOf({ p: [{ step: 'timeout' }, ...p] }, changes)).toBe('conforms');
  });
});

describe('a retransmission', () => {
  it('needs a network that keeps messages, and the same receiver', async () => {
    const a = [...round(1), ...round(2), answer(1)];
    expect(await outcomeOf({ a })).toBe('conforms');
    expect(await outcomeOf({ a }, { network: { reordering: true } })).toBe('unexpected-send a:5');
    expect(await outcomeOf({ a: [...a, { ...answer(1), to: 'b' }] })).toBe('unexpected-send a:6');
  });

  it('does not hide what a node forgot in a restart', async () => {
    const a = [...round(1), ...round(2), RESTART];
    expect(await outcomeOf({ a: [...a, ...round(1)] })).toBe('unexpected-send a:7');
    expect(await outcomeOf({ p: [ask(1), ask(2), RESTART, ask(1)] })).toBe('unexpected-send p:4');
    expect(await outcomeOf({ a: [...a, ...round(3), answer(3)] })).toBe('conforms');
  });

  it('neither replaces a reply nor hides a choice', async () => {
    expect(await outcomeOf({ a: [...round(1), asked(2), answer(1)] })).toBe('unexpected-send a:4');
    expect(await outcomeOf({ p: [ask(5), { step: 'timeout' }, ask(5), ask(7)] })).toBe('conforms');
  });

  it('does not multiply the states of a step that counts equal messages', async () => {
    const changes: Changes = {
      proposer: { steps: { retry: (tries) => ({ state: tries + 1, send: ask(1) }) } },
    };
    const p = upTo(100).map(() => ask(1));
    expect(await outcomeOf({ p }, changes, { maxCandidates: 90 })).toBe('conforms');
    expect(await outcomeOf({ p: [...p, { state: 1 }] }, changes)).toBe(
      'inconclusive ambiguous-sends',
    );
    expect(await outcomeOf({ p: p.flatMap((line) => [line, { state: 1 }]) }, changes)).toBe(
      'conforms',
    );
  });
});

describe('the advice on a mismatch', () => {
  it('marks a bound with within', async () => {
    const p = upTo(3).map(ask);
    const unmarked: Group['steps'] = { timeout: (last) => (last < 2 ? open(last + 1) : []) };
    const marked: Group['steps'] = {
      timeout: (last, { within }) => (within(last + 1, 2) ? open(last + 1) : []),
    };
    expect(await reportOf({ p }, { proposer: { steps: unmarked } })).toContain('within(');
    expect(await outcomeOf({ p }, { proposer: { steps: marked } })).toBe('conforms');
  });

  it.each([{}, { reordering: true }])(
    'blames a second receive, not its answer, on %j',
    async (network) => {
      const logs = { p: [ask(1), answered(1), answered(1), ask(1)], a: [1, 1].flatMap(round) };
      const changes = { ...ECHO, network, proposer: { steps: { ask: () => ({ send: ask(1) }) } } };
      expect(await reportOf(logs, changes)).toMatch(
        /^a receives a message more often.*\nCause: a:3/,
      );
      expect(
        await outcomeOf(logs, { ...changes, network: { ...network, duplication: true } }),
      ).toBe('conforms');
    },
  );
});

it('reads a new choice for an unchanged state', async () => {
  const changes: Changes = {
    proposer: {
      steps: {
        ask: (_, { choose }) =>
          choose([], ({ ballot }) => ballot).map((ballot) => ({ send: ask(ballot) })),
      },
    },
  };
  const pause = (ballot: number): ModelLine[] => upTo(ballot === 50 ? 1100 : 2).map(answered);
  const p = upTo(100).flatMap((ballot) => [ask(ballot), ...pause(ballot)]);
  expect(await outcomeOf({ p }, changes)).toBe('conforms');
});

it('tells duplicates from equal sends when two nodes wait for each other', async () => {
  const sending = (to: string): Partial<Group> => ({
    receive: () => undefined,
    steps: { send: () => [1, 2].map((ballot) => ({ send: { to, message: prepare(ballot) } })) },
  });
  const changes = {
    network: { duplication: true },
    proposer: sending('a'),
    acceptor: sending('p'),
  };
  const linesWith = (peer: string, lateCopies: number): ModelLine[] => {
    const send = (ballot: number): ModelLine => ({ to: peer, message: prepare(ballot) });
    const take = (ballot: number): ModelLine => ({ from: peer, message: prepare(ballot) });
    return [
      send(1),
      take(1),
      take(1),
      send(1),
      send(2),
      ...upTo(lateCopies).map(() => take(1)),
      take(2),
    ];
  };
  const verdictOf = async (atP: number, atA: number) =>
    (await check({ p: linesWith('a', atP), a: linesWith('p', atA) }, changes)).verdict;
  // Whichever node repeats first takes a duplicate, and must still receive the second send.
  expect(await verdictOf(0, 0)).toBe('deviates');
  expect(await verdictOf(1, 0)).toBe('conforms');
  expect(await verdictOf(0, 1)).toBe('conforms');
  expect(await verdictOf(0, 700)).toBe('conforms');
});

it('lifts within in a loop that builds one outcome', async () => {
  const changes: Changes = {
    acceptor: {
      receive: (_, { ballot }, { within }) => ({
        send: upTo(ballot)
          .filter((slot) => within(slot, 2))
          .map((slot) => ({ to: 'p', message: promise(slot) })),
      }),
    },
  };
  const answering = (count: number) =>
    outcomeOf({ a: [asked(50), ...upTo(count).map(answer), asked(1)] }, changes);
  expect(await answering(50)).toBe('conforms');
  expect(await answering(18)).toBe('missing-send a:20');
});

it('allows an unlogged restart between a step and its first send', async () => {
  const upToBallot = (limit: number, ...p: ModelLine[]) =>
    outcomeOf(
      { p },
      { proposer: { steps: { timeout: (last) => (last < limit ? open(last + 1) : []) } } },
      { unloggedRestarts: true, maxCandidates: 50 },
    );
  expect(await upToBallot(5, ask(1), ask(3))).toBe('conforms');
  expect(await upToBallot(5, ask(3), ask(1))).toBe('unexpected-send p:2');
  expect(await upToBallot(Infinity, ask(1), ask(2))).toBe('conforms');
  expect(await upToBallot(Infinity, ask(1), ask(3))).toBe('inconclusive too-many-candidates');
});

it('counts the steps and message types', async () => {
  expect((await check({ p: [ask(1), RESTART], a: round(1), b: [asked(1)] })).coverage).toEqual([
    { group: 'proposers', steps: { timeout: 1 }, received: {}, sent: { prepare: 2 }, restarts: 1 },
    { group: 'acceptors', steps: {}, received: { prepare: 2 }, sent: { promise: 1 }, restarts: 0 },
  ]);
});

describe('invariants', () => {
  it('reports a violation, also if a node that only sends has no file', async () => {
    const changes = invariant(({ nodes }) => nodes.acceptors.a! < 5);
    expect(await outcomeOf({ a: [1, 5].flatMap(round) }, changes)).toBe('unsafe a:3');
  });

  it.each([{}, { receive: () => undefined }])(
    'never reads the stale state of a cut file',
    async (proposer) => {
      const changes = invariant(({ nodes }) => nodes.acceptors.a! <= nodes.proposers.p!);
      expect(
        await check({ p: [ask(1)], a: [1, 2].flatMap(round) }, { ...changes, proposer }),
      ).toMatchObject({ verdict: 'conforms', invariants: [{ evaluations: 2 }] });
    },
  );

  it('says from where it skips an invariant that reads a cut file', async () => {
    const changes = invariant(({ nodes }) => nodes.acceptors.a! <= nodes.proposers.p!);
    const skipOf = async (...p: ModelLine[]) =>
      (await check({ p, a: [1, 2].flatMap(round) }, changes)).invariants[0]!.firstSkippedAt;
    expect(await skipOf(ask(1))).toMatchObject({ file: 'a', line: 3 });
    expect(await skipOf(ask(1), ask(2))).toBeUndefined();
  });

  it('shows the values to an invariant that prints the inboxes', async () => {
    const changes = invariant(
      ({ inboxes }) => !inspect(inboxes, { depth: 9 }).includes('ballot: 2'),
    );
    expect(await outcomeOf({ p: [ask(1)] }, changes)).toBe('conforms');
    expect(await outcomeOf({ p: [ask(1), ask(2)] }, changes)).toBe('unsafe p:2');
  });

  it('shows the values to an invariant that copies the inboxes and hides any error', async () => {
    const changes = invariant(({ inboxes }) => {
      try {
        return structuredClone(inboxes).a!.length < 2;
      } catch {
        return true;
      }
    });
    expect(await outcomeOf({ p: [ask(1)] }, changes)).toBe('conforms');
    expect(await outcomeOf({ p: [ask(1), ask(2)] }, changes)).toBe('unsafe p:2');
  });

  it('judges a printed group as any other once a file is cut', async () => {
    const files = { p: [ask(1)], a: [1, 5].flatMap(round), b: [1, 2].flatMap(round) };
    const listed = invariant(({ nodes }) => !Object.values(nodes.acceptors).includes(5));
    const printed = invariant(({ nodes }) => !inspect(nodes.acceptors).includes('5'));
    expect(await outcomeOf(files, listed)).not.toBe('conforms');
    expect(await outcomeOf(files, printed)).toBe(await outcomeOf(files, listed));
  });

  it('counts the nodes of a group without needing their states', async () => {
    const files = { p: [ask(1)], a: round(1), b: [1, 2].flatMap(round) };
    const counted = invariant(
      ({ nodes }) => nodes.acceptors.b! <= Object.keys(nodes.proposers).length,
    );
    expect(await outcomeOf(files, counted)).toMatch(/^unsafe b/);
    const described = invariant(
      ({ nodes }) => !(Object.getOwnPropertyDescriptor(nodes.acceptors, 'b')!.value > 1),
    );
    expect(await outcomeOf(files, described)).toMatch(/^unsafe b/);
  });

  it('shows a step invariant the inboxes before and after the step', async () => {
    const lengths = new Set<string>();
    const properties: Model['properties'] = [
      {
        name: 'Spy',
        kind: 'step',
        holds: ({ inboxes }, { next }) =>
          lengths.add(`${inboxes.a!.length} to ${next.inboxes.a!.length}`).size > 0,
      },
    ];
    const result = await check(
      { p: [ask(1), ask(2)], a: round(2) },
      { network: { loss: true }, properties },
    );
    expect(result.invariants[0]!.evaluations).toBe(3);
    expect([...lengths]).toEqual(['0 to 1', '1 to 2', '1 to 0']);
  });

  it('reads a long inbox at intervals and at the end', { tags: 'long' }, async () => {
    const result = await check(
      { p: upTo(900).map(ask) },
      invariant(({ inboxes }) => inboxes.a!.length < 900),
    );
    expect(result.verdict).toBe('unsafe');
    expect(result.invariants[0]!.evaluations).toBeLessThan(300);
    expect(result.invariants[0]!.firstSkippedAt).toMatchObject({ line: 258 });
  });
});

describe('the remedy of inconclusive', () => {
  it('logs a send', async () => {
    expect(await outcomeOf({})).toBe('inconclusive nothing-exercised');
    expect(await outcomeOf({ a: [{ state: 0 }, asked(1)] })).toBe('inconclusive nothing-exercised');
    expect(await outcomeOf({ a: round(1) })).toBe('conforms');
  });

  it('logs a state after a late start', async () => {
    const late = (...a: ModelLine[]) => outcomeOf({ a }, {}, { lateStart: true });
    expect(await late(answer(5), asked(4), ...round(6))).toBe('inconclusive late-start');
    expect(await late(answer(5), { state: 5 }, asked(4), ...round(6))).toBe('conforms');
    expect(await late(answer(5), { state: 5 }, ...round(4))).toBe('unexpected-send a:4');
  });

  it('logs a silent step, or raises the limit', async () => {
    const skipping = (limit: number): Changes => ({
      proposer: {
        steps: {
          timeout: (last) => open(last + 1),
          skip: (last) => ({ state: Math.min(limit, last + 1) }),
        },
      },
    });
    const { gaps } = await check({ p: [ask(2)] }, skipping(Infinity));
    expect(gaps[0]!.remedy).toContain('"loggedSteps": ["skip"]');
    expect(
      await outcomeOf({ p: [{ step: 'skip' }, ask(2)] }, skipping(Infinity), {
        loggedSteps: ['skip'],
      }),
    ).toBe('conforms');
    expect(await outcomeOf({ p: [ask(2)] }, skipping(30), { maxCandidates: 30 })).toBe(
      'inconclusive too-many-candidates',
    );
    expect(await outcomeOf({ p: [ask(2)] }, skipping(30), { maxCandidates: 31 })).toBe('conforms');
  });

  it('logs the states of a nondeterministic handler', async () => {
    const changes: Changes = {
      acceptor: { receive: (bits) => [{ state: 2 * bits }, { state: 2 * bits + 1 }] },
    };
    const withStates = [1, 2, 5].flatMap((state) => [asked(1), { state }]);
    const { gaps } = await check({ a: [1, 1, 1].map(asked) }, changes, { maxCandidates: 4 });
    expect(gaps[0]!.remedy).toContain('"state"');
    expect(await outcomeOf({ a: withStates }, changes, { maxCandidates: 4 })).toBe('conforms');
  });

  it('adds a choice beyond the look-ahead to the domain', async () => {
    const picking = (...domain: number[]): Changes => ({
      proposer: {
        steps: {
          pick: (last, { choose }) =>
            last > 0
              ? []
              : choose(domain, ({ type, ballot }) => (type === 'promise' ? ballot : undefined)).map(
                  (state) => ({ state }),
                ),
          tell: (last) =>
            last > 0 ? [{ send: ask(1) }, { send: { to: 'p', message: promise(last) } }] : [],
        },
      },
    });
    const wait = upTo(20).map(() => ask(1));
    const p = [...wait, answer(7)];
    expect(await outcomeOf({ p }, picking(1))).toBe('inconclusive distant-choice');
    expect(await outcomeOf({ p }, picking(1, 7))).toBe('conforms');
    expect(await outcomeOf({ p: [...wait, answer(1), answer(7)] }, picking(1))).toBe(
      'unexpected-send p:22',
    );
    // A step that sends its choice at once is not excused by a pause.
    expect(await outcomeOf({ p: [ask(9), ...upTo(1100).map(answered), ask(8)] })).toBe(
      'unexpected-send p:1102',
    );
  });

  it('adds a choice that takes effect before a send shows it', async () => {
    const picking = (...domain: number[]): Changes => ({
      proposer: {
        steps: {
          pick: (last, { choose }) =>
            last > 0
              ? []
              : choose(domain, ({ type, ballot }) => (type === 'promise' ? ballot : undefined)).map(
                  (state) => ({ state }),
                ),
          tell: (last) =>
            last > 0
              ? [{ send: ask(2 * last) }, { send: { to: 'p', message: promise(last) } }]
              : [],
        },
      },
    });
    const wait = upTo(20).map(() => ask(14));
    for (const p of [wait, [...wait, answer(7)]]) {
      expect(await outcomeOf({ p }, picking(1, 2))).toBe('inconclusive distant-choice');
      expect(await outcomeOf({ p }, picking(1, 7))).toBe('conforms');
    }
    expect(await outcomeOf({ p: [...wait, answer(2)] }, picking(1, 2))).toBe('unexpected-send p:1');
  });

  it('logs the restarts', async () => {
    const changes: Changes = { proposer: { restart: (last) => last + 1 } };
    const { gaps } = await check({ p: [ask(2)] }, changes, { unloggedRestarts: true });
    expect(gaps[0]!.remedy).toContain('Log each restart');
    expect(await outcomeOf({ p: [RESTART, ask(2)] }, changes)).toBe('conforms');
  });

  it('moves a loop over within into choose', async () => {
    const later = (last: number, within: NodeContext['within']): number[] => {
      const ballots: number[] = [];
      for (let ballot = last + 1; within(ballot, 2); ballot++) ballots.push(ballot);
      return ballots;
    };
    const looping: Changes = {
      proposer: { steps: { timeout: (last, { within }) => later(last, within).map(open) } },
    };
    const choosing: Changes = {
      proposer: {
        steps: {
          timeout: (last, { within, choose }) =>
            choose(
              () => later(last, within),
              ({ ballot }) => ballot,
            ).map(open),
        },
      },
    };
    expect(await outcomeOf({ p: [ask(5), ask(900)] }, looping)).toBe('conforms');
    expect(await outcomeOf({ p: [ask(5), answer(5)] }, looping)).toBe('unexpected-send p:2');
    expect(await outcomeOf({ p: [ask(1e9)] }, looping)).toBe('inconclusive endless-choice');
    expect(await outcomeOf({ p: [ask(1e9)] }, choosing)).toBe('conforms');
  });

  it('logs the queued messages that a step reads', async () => {
    const changes: Changes = {
      network: {},
      proposer: {
        steps: { timeout: (last, { inbox }) => (inbox.length === last ? open(last + 1) : []) },
      },
    };
    const between = (...lines: ModelLine[]) =>
      outcomeOf({ p: [ask(1), ...lines, ask(2)], a: round(1) }, changes, { complete: true });
    const queued = { ...answered(1), queued: true };
    expect(await between()).toBe('inconclusive unknown-inbox');
    expect(await between(queued)).toBe('conforms');
    expect(await between(queued, answered(1))).toBe('inconclusive overtaken-step');
    expect(await between(queued, answered(1), { state: 1 })).toBe('unexpected-send p:5');
  });

  it('logs the sender of the messages that an invariant reads', async () => {
    const changes = invariant(({ inboxes }) => inboxes.a!.length === inboxes.b!.length);
    expect(await outcomeOf({ a: round(1) }, changes)).toBe('inconclusive unlogged-sender');
    expect(await outcomeOf({ p: [ask(1)], a: round(1) }, changes)).toBe('conforms');
  });
});
