import { describe, expect, it } from 'vitest';
import paxosRetry from '../../docs/examples/paxos-retry.js';
import { nodeProtocol } from '../../model/nodes/node-protocol.js';
import type { NodeContext, NodeGroup, NodeState } from '../../model/nodes/types.js';
import type { RecoverableProperty } from '../../model/protocol.js';
import { exploreProtocol } from '../../src/engine/general/protocol.js';
import { sampleOf } from '../../src/testing/sample.js';
import { playbackOfModelRun } from '../../src/web/models/model-playback.js';
import { reportsOf } from './model-reports.js';

describe('reports on recoverable properties', () => {
  it(
    'passes correct Paxos even if the other proposer owns the last ballot',
    { tags: 'long' },
    () => {
      expect(reportsOf(paxosRetry({ ballots: 2 })).text).toMatch(
        /^CONFORMS.*livelocks are not detected/,
      );
    },
  );

  // Each run starts with a timeout. A promise takes two further steps, and a crash takes one.
  it.each([
    ['nackOnly', 1],
    ['timerLostInCrash', 2],
    ['staleSenders', 3],
    ['timerOffInPhase2', 5],
  ] as const)('finds that %s is stuck after %i steps', { tags: 'long' }, (bug, length) => {
    const { text, json, page } = reportsOf(paxosRetry({ bug, ballots: 2 }));
    expect(json).toMatchObject({
      verdict: 'unsafe',
      violation: { invariant: 'Decides', length, stuck: { spare: 2, messagesLost: true } },
    });
    for (const report of [text, page]) expect(report).toContain('reaches the goal of Decides');
    expect(text).not.toContain('No handler calls');
    expect(text).not.toContain('missing field');
    const reduced = exploreProtocol(paxosRetry({ bug, ballots: 2 }), { reduce: true });
    expect(reduced.properties[1]!.run!.transitions).toHaveLength(length);
  });

  it('suggests within if the model marks no bound', () => {
    const add = (count: number) => (count < 2 ? { state: count + 1 } : undefined);
    const counters = { names: ['n'], initial: 0, steps: { add } };
    const protocol = nodeProtocol({
      nodes: { counters },
      properties: [{ name: 'Odd', kind: 'recoverable', holds: (s) => s.nodes.counters.n! % 2 > 0 }],
    });
    expect(reportsOf(protocol).text).toContain('No handler calls "within"');
  });
});

describe('a slip in a model with a recoverable property', () => {
  type Worker = Readonly<Record<string, boolean>>;

  function reportOf(goal: string, restart: (state: Worker) => Worker, extra = {}): string {
    const initial: Worker = { ready: true, done: false };
    const finish = (state: Worker) =>
      state.ready === true ? { state: { ...state, done: true } } : undefined;
    const workers = { names: ['n'], initial, steps: { finish }, restart };
    const protocol = nodeProtocol<{ workers: Worker }, never>({
      nodes: { workers },
      crashes: 1,
      properties: [
        {
          name: 'Done',
          kind: 'recoverable',
          holds: (s) => s.nodes.workers.n![goal] === true,
          ...extra,
        },
      ],
    });
    return reportsOf(protocol).text;
  }

  it('is named if the goal misspells a field', () => {
    expect(reportOf('dome', (state) => state)).toMatch(/^STUCK.*missing field dome/);
  });

  it('is named if only the recovery reads a dropped field', () => {
    expect(reportOf('done', () => ({ done: false }))).toMatch(/^STUCK.*missing field ready/);
  });

  it('is refused if it misspells spare', () => {
    expect(() => reportOf('done', (state) => state, { spares: 0 })).toThrow('field spares');
  });
});

describe('a recovery with nodes down', () => {
  type Locals = { proposers: Readonly<Record<string, boolean>>; acceptors: boolean; logs: null };
  type Goal = RecoverableProperty<NodeState<Locals, string>>['holds'];

  /** The proposer asks all acceptors until it has their answers. */
  function poll(size: number, down: unknown, holds: Goal) {
    const names = Array.from({ length: size }, (_, index) => `a${index + 1}`);
    return nodeProtocol<Locals, string>({
      nodes: {
        proposers: {
          names: ['p'],
          initial: Object.fromEntries(names.map((name) => [name, false])),
          steps: { ask: () => ({ send: { to: names, message: 'prepare' } }) },
          receive: (heard, _, { from }) => ({ state: { ...heard, [from]: true } }),
        },
        logs: { names: ['log'], initial: null },
        acceptors: {
          names,
          symmetric: true,
          initial: false,
          receive: () => ({ state: true, send: { to: 'p', message: 'promise' } }),
        },
      },
      properties: [
        { name: 'Done', kind: 'recoverable', holds, down: down as never },
        {
          name: 'HearsOnlyPromises',
          kind: 'state',
          holds: ({ nodes }) =>
            names.every((name) => !nodes.proposers.p![name] || nodes.acceptors[name]),
        },
      ],
    });
  }

  const hears =
    (quorum: number): Goal =>
    ({ nodes }) =>
      Object.values(nodes.proposers.p!).filter(Boolean).length >= quorum;

  it.each(
    sampleOf(1, [
      [3, 3, 0],
      [3, 2, 1],
      [5, 3, 2],
    ]),
  )('passes %i acceptors with a quorum of %i and %i down', (size, quorum, acceptors) => {
    expect(reportsOf(poll(size, { acceptors }, hears(quorum))).text).toMatch(
      new RegExp(`^CONFORMS.*Down: up to ${acceptors} of the acceptors, for Done`),
    );
  });

  it.each([
    [3, ['a1'], 'while a1 stays down'],
    [2, ['a1', 'a2'], 'while a1 and a2 stay down'],
    [4, [], 'the goal of Done.'],
  ])('names the fewest nodes that block a quorum of %i among 3', (quorum, down, words) => {
    const { text, json, page } = reportsOf(poll(3, { acceptors: 2 }, hears(quorum)));
    expect(json).toMatchObject({ verdict: 'unsafe', violation: { length: 0, stuck: { down } } });
    for (const report of [text, page]) expect(report).toContain(words);
  });

  it('passes once the goal exempts the down nodes, as the hint advises', () => {
    const allPromise: Goal = ({ nodes }, ...down) =>
      Object.entries(nodes.acceptors).every(([name, promised]) => promised || down.includes(name));
    expect(reportsOf(poll(3, { acceptors: 2 }, (state) => allPromise(state))).text).toMatch(
      /^STUCK.*\(state, \.\.\.down\)/,
    );
    expect(exploreProtocol(poll(3, { acceptors: 2 }, allPromise))).toMatchObject({
      verdict: 'conforms',
      symmetry: 'verified',
    });
  });

  it('refuses a goal that exempts only one of the interchangeable nodes', () => {
    const holds: Goal = (state, ...down) => down.includes('a3') || hears(2)(state);
    expect(() => exploreProtocol(poll(3, { acceptors: 1 }, holds))).toThrow(/down = .*a3/);
  });

  it.each([
    [3, 'conforms'],
    [2, 'unsafe'],
  ])('finds that Paxos with one of %i acceptors down is %s', (acceptors, verdict) => {
    const paxos = paxosRetry({ acceptors, ballots: 1 });
    const properties = [{ ...paxos.properties[1]!, down: { acceptors: 1 } }];
    for (const reduce of [false, true])
      expect(exploreProtocol({ ...paxos, properties }, { reduce }).verdict).toBe(verdict);
  });

  it.each([
    [1, 'such as { acceptors: 1 }, got 1'],
    [null, 'a number of nodes by group'],
    [['a1'], 'a number of nodes by group'],
    [{ a1: 1 }, 'a group among proposers, logs, acceptors'],
    [{ proposers: 2 }, 'from 0 to 1 for proposers, got 2'],
    [{ proposers: -1 }, 'got -1'],
    [{ proposers: 0.5 }, 'got 0.5'],
    [{ proposers: undefined }, 'got undefined'],
    [{ logs: 1 }, 'a group that has "receive" or "steps"'],
    [{ acceptors: 20 }, 'at most 1000 sets'],
  ])('refuses the declaration %j', (down, message) => {
    expect(() => exploreProtocol(poll(40, down, hears(1)), { symmetry: 'none' })).toThrow(message);
  });

  it('refuses a goal that would take the first name for the list', () => {
    const protocol = poll(3, { acceptors: 1 }, (_, down) => down.includes('a1'));
    expect(() => exploreProtocol(protocol)).toThrow('(state, ...down)');
  });
});

describe('reports on everyRun', () => {
  it.each([{}, { ballots: 4, network: {} }, { proposers: 3, network: {} }])(
    'passes correct Paxos with %j',
    { tags: 'long' },
    (params) => {
      expect(reportsOf(paxosRetry({ ...params, everyRun: true })).text).toMatch(
        /^CONFORMS.*every fair run reaches the goal of Decides/,
      );
    },
  );

  it.each([
    ['nackOnly', 'can get stuck'],
    ['timerLostInCrash', 'can get stuck'],
    ['timerOffInPhase2', 'can get stuck'],
    ['staleSenders', 'probably has a livelock.*seem to repeat.*but no proof.*"spare: 10"'],
  ] as const)('finds %s', (bug, ending) => {
    expect(reportsOf(paxosRetry({ bug, everyRun: true })).text).toMatch(
      new RegExp(`^STUCK.*${ending}`),
    );
  });

  it('warns of the persistent network only', () => {
    const textOn = (network: 'persistent' | object) =>
      reportsOf(paxosRetry({ ballots: 1, everyRun: true, network })).text;
    expect(textOn('persistent')).toContain('keeps arriving');
    expect(textOn({})).not.toContain('keeps arriving');
  });

  it('shows the steps that repeat, in the text and on the page', () => {
    const players: NodeGroup<boolean, string> = {
      names: ['a', 'b'],
      initial: false,
      steps: {
        serve: (hasServed, { self }) =>
          hasServed || self === 'b' ? [] : { state: true, send: { to: 'b', message: 'ball' } },
      },
      receive: (_, message, { from }) => ({ send: { to: from, message } }),
    };
    const everyRun = { timers: [] };
    const { text, page } = reportsOf(
      nodeProtocol({
        nodes: { players },
        network: {},
        properties: [{ name: 'Ends', kind: 'recoverable', everyRun, holds: () => false }],
      }),
    );
    expect(text).toMatch(
      /has a livelock.*1\. a takes step serve.*These steps repeat: 2\. b receives.* 3\. a receives.*Steps 2 to 3 can repeat/,
    );
    const { rows, describeStep } = playbackOfModelRun(JSON.parse(page).model.runs[0]);
    expect(rows.map(({ actionText }) => actionText)).toEqual([
      'a takes step serve',
      '↻ a → b: ball',
      '↻ b → a: ball',
    ]);
    expect(describeStep(3).paragraphs).toEqual([expect.stringContaining('Steps 2 to 3')]);
  });
});

describe('the heading of a model that lacks progress', () => {
  const add = (count: number) => (count < 3 ? { state: count + 1 } : undefined);
  const reportOn = (
    tests: Partial<Record<'recoverable' | 'state' | 'possibility', (count: number) => boolean>>,
    exhaust = false,
  ) =>
    reportsOf(
      nodeProtocol<{ counters: number }, never>({
        nodes: { counters: { names: ['n'], initial: 0, steps: { add } } },
        properties: Object.entries(tests).map(([kind, test]) => ({
          name: kind,
          kind: kind as 'state',
          holds: ({ nodes }: NodeState<{ counters: number }, never>) => test(nodes.counters.n!),
        })),
      }),
      exhaust,
    );
  const never = () => false;
  const belowThree = (count: number) => count < 3;
  const headlineOn = (page: string) => playbackOfModelRun(JSON.parse(page).model.runs[0]).headline;

  it('is STUCK in the text and on the page, and warns that safety is still open', () => {
    const { text, json, page } = reportOn({ recoverable: never, state: belowThree });
    expect(text).toMatch(/^STUCK.*Add --continue/);
    expect(headlineOn(page)).toMatch(/^STUCK/);
    expect(json).toMatchObject({ verdict: 'unsafe' });
  });

  it('is UNSAFE if an invariant fails too, although its run is longer', () => {
    const { text, page } = reportOn({ recoverable: never, state: belowThree }, true);
    expect(text).toMatch(/^UNSAFE model.ts: state is violated/);
    expect(headlineOn(page)).toMatch(/^Counterexample: state/);
  });

  it('does not depend on a possibility', () => {
    const { text } = reportOn({ recoverable: never, possibility: never, state: () => true }, true);
    expect(text).toMatch(/^STUCK/);
    expect(text).not.toContain('may fail in others');
    expect(reportOn({ possibility: never }).text).toMatch(/^DEVIATES/);
  });

  it('says that the goal holds if only an invariant is missing', () => {
    expect(reportOn({ recoverable: (count) => count === 3 }).text).toMatch(
      /^INCONCLUSIVE model.ts: recoverable holds, but safety is untested/,
    );
  });
});

describe('the period of a livelock', () => {
  type Local = { readonly round: number; readonly isDone: boolean };

  /** Each round has two steps. In round `last`, the server finishes in the given way. */
  function retries(last: number, ending: 'flag' | 'return', spare = 3) {
    const initial = { round: 0, isDone: false };
    const nodes: NodeGroup<Local, { type: string }, NodeContext> = {
      names: ['client', 'server'],
      initial,
      steps: {
        retry: ({ round }, { self, within }) =>
          self === 'client' && within(round + 1, 1)
            ? {
                state: { ...initial, round: round + 1 },
                send: { to: 'server', message: { type: 'ask' } },
              }
            : [],
      },
      receive({ round: before, isDone }, { type }) {
        if (type === 'return') return [];
        const round = before + 1;
        return round === last && ending === 'return'
          ? { state: { round, isDone }, send: { to: 'client', message: { type: 'return' } } }
          : { state: { round, isDone: isDone || round === last } };
      },
    };
    const everyRun = { timers: ['retry'] };
    return reportsOf(
      nodeProtocol({
        nodes: { nodes },
        network: {},
        properties: [{ name: 'Ends', kind: 'recoverable', everyRun, spare, holds: () => false }],
      }),
    );
  }

  it.each([
    ['the last but one of four rounds', 9, 'flag', 3, 4],
    ['the round before one in which a node finishes', 3, 'flag', 3, 2],
    ['the round before one in which a call returns', 3, 'return', 3, 2],
    ['the final round if it is the only one', 9, 'flag', 0, 0],
  ] as const)('is %s', (_, last, ending, spare, repeatStart) => {
    expect(retries(last, ending, spare).json).toMatchObject({
      violation: { calm: { repeatStart, repeatEnd: repeatStart + 2 } },
    });
  });

  it('ends the run in the text and on the page', () => {
    const { text, page } = retries(9, 'flag');
    expect(text).toMatch(/higher numbers: 5\. client.* 6\. server.*After 2 more steps, client/);
    expect(text).not.toContain(' 7. ');
    expect(playbackOfModelRun(JSON.parse(page).model.runs[0]).rows).toHaveLength(6);
  });
});
