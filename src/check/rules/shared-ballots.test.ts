/** Leaders that compete for shared ballots, in both orders, alone and in a replicated log. */

import { describe, expect, it } from 'vitest';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../testing/traces.js';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { createChecker } from '../checker.js';
import { CausalHorizon } from '../evidence/horizon.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import { createPrecheckFactory, exceptionsIn } from '../precheck/precheck.js';
import { OMISSIONS, outcomesOf } from '../testing/outcomes.js';
import type { CheckResult } from '../types/result.js';

const SHARED = { ballots: { kind: 'integer', shared: true } } as const;

const describeResult = (result: CheckResult): string =>
  [result.verdict, result.first?.rule, result.first?.at].join(' ').trim();

const outcomes = (run: string, omissions: string[][] = [[]], fields: Partial<TraceHeader> = {}) =>
  outcomesOf(run.split('; '), omissions, describeResult, { ...SHARED, since: 0, ...fields });

const CONTEST = 'n1 prepare 2; n3 prepare 2; n1 promise 2; n3 promise 2';
const WIN = 'n3 accept 2 x; n3 accepted 2 x; n2 accepted 2 x; n3 decided x';
const RETRY = 'n1 prepare 3; n1 promise 3; n2 promise 3 2:x; n1 accept 3 x; n1 accepted 3 x';

describe('a shared ballot [ballot-owned]', () => {
  it('belongs to the leader that proposes in it, whichever events are logged', async () =>
    expect(await outcomes(`${CONTEST}; n2 promise 2; ${WIN}; ${RETRY}`, OMISSIONS)).toEqual([
      'conforms',
    ]));

  it.each([
    ['conforms shared-ballot', `${CONTEST}; n2 promise 2; ${WIN}`],
    ['conforms shared-ballot', `n3 prepare 2; n3 promise 2; n2 promise 2; ${WIN}; n1 prepare 2`],
    [
      'conforms repeated-prepare resumed-ballot',
      `n3 prepare 2; n3 promise 2; n2 promise 2; ${WIN}; n3 crash; n3 restart; n3 prepare 2`,
    ],
    ['conforms', `n3 prepare 2; n3 prepare 2; n3 promise 2; n2 promise 2; ${WIN}`],
  ])('makes a pass name the exceptions that it used: %s', async (expected, run) => {
    const named = (result: CheckResult): string =>
      [result.verdict, ...exceptionsIn(result)].join(' ');
    expect(await outcomesOf(run.split('; '), [[]], named, SHARED)).toEqual([expected]);
  });

  it.each([
    ['names it', `${CONTEST}; n2 promise 2 to=n3; n2 promise 2 to=n3; ${WIN}`],
    ['had no rival', `n3 prepare 2; n3 promise 2; n2 promise 2; n2 promise 2; ${WIN}`],
  ])('may be promised again to a leader that %s', async (_, run) =>
    expect(await outcomes(run)).toEqual(['conforms']),
  );

  it.each([
    ['to a rival', 'n2 promise 2 to=n3; n2 promise 2 to=n1'],
    ['to an unnamed leader', 'n2 promise 2; n2 promise 2'],
    ['after a promise to an unnamed leader', 'n2 promise 2; n2 promise 2 to=n3'],
    ['after a restart', 'n2 promise 2; n2 crash; n2 restart; n2 promise 2'],
  ])('must not be promised again %s, even if only one leader proposes', async (_, promises) =>
    expect(await outcomes(`${CONTEST}; ${promises}; ${WIN}`, [[], ['prepare']])).toEqual([
      'inconclusive ballot-owned n2',
    ]),
  );

  it('may have been promised to a later rival, unless the order is total', async () => {
    const run = `n3 prepare 2; n3 promise 2; n2 promise 2; n2 promise 2; ${WIN}; n1 decided x; n1 prepare 2`;
    expect(await outcomes(run)).toEqual(['conforms', 'inconclusive ballot-owned n2']);
    expect(await outcomes(run.replaceAll('n2 promise 2', '$& to=n3'))).toEqual(['conforms']);
  });

  it('may have a rival if prepares can be missing', async () => {
    const run = `n3 prepare 2; n3 promise 2; n2 promise 2; n2 promise 2; ${WIN}`;
    expect(await outcomes(run, [[]], { complete: ['promise', 'accept', 'accepted'] })).toEqual([
      'inconclusive ballot-owned n2',
    ]);
  });

  it('is unsafe once two leaders have won it', { tags: 'long' }, async () => {
    const run = `${CONTEST}; n2 promise 2; n2 promise 2; ${WIN}; n1 accept 2 y`;
    expect(await outcomes(run)).toEqual(['unsafe ballot-owned n2']);
    const verdicts = await outcomesOf(
      run.split('; '),
      [['promise']],
      ({ verdict }) => verdict,
      SHARED,
    );
    expect(verdicts).toEqual(['unsafe']);
  });

  it('has one proposer, even for one value', async () => {
    const run = `${CONTEST}; n2 promise 2; ${WIN}; n1 accept 2 x`;
    expect(await outcomesOf(run.split('; '), [[]], undefined, SHARED)).toEqual(['ballot-owned']);
  });
});

describe('the leader of a shared ballot', () => {
  it('cannot count a promise that names a rival [accept-has-quorum]', async () =>
    expect(
      await outcomes(
        'n1 prepare 2; n3 prepare 2; n3 promise 2; n2 promise 2 to=n1; n3 accept 2 x; n1 crash; n2 crash',
      ),
    ).toEqual(['inconclusive accept-has-quorum n3']));

  it('must have prepared it', async () =>
    expect(
      (await outcomes('n1 prepare 2; n1 promise 2; n2 promise 2; n3 accept 2 x')).sort(),
    ).toEqual(['inconclusive accept-has-quorum n3', 'inconclusive ballot-opened n3']));

  it.each([
    [
      'in the lowest ballot',
      'n1 prepare 1; n1 promise 1; n1 accept 1 x; n2 prepare 9; n2 promise 9; n3 promise 9',
    ],
    [
      'after a report of the previous ballot',
      'n3 prepare 2; n3 promise 2; n1 promise 2; n3 accept 2 x; n1 accepted 2 x; n1 prepare 3; n1 promise 3 2:x; n1 accept 3 x; n2 prepare 9; n2 promise 9; n3 promise 9',
    ],
  ])('needs a quorum even %s [accept-has-quorum]', async (_, run) => {
    expect(await outcomesOf(run.split('; '))).toEqual(['conforms']);
    expect(await outcomes(run)).toEqual(['inconclusive accept-has-quorum n1']);
  });

  it('needs phase 1 quorums that intersect each other [quorums-intersect]', async () => {
    const run = `${CONTEST}; n3 accept 2 x`;
    const quorums = { kind: 'flexible', phase1: 1, phase2: 3 } as const;
    expect(await outcomes(run, [[]], { quorums })).toEqual(['inconclusive quorums-intersect']);
  });
});

describe('a replicated log with shared ballots', () => {
  const NODES = ['n1', 'n2', 'n3'];
  const COMPLETE = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

  async function outcomesIn(script: string, fields: Partial<TraceHeader> = {}): Promise<string[]> {
    const runHeader = buildHeader({
      nodes: colocated(NODES),
      profile: 'multi',
      complete: COMPLETE,
      ...SHARED,
      ...fields,
    });
    const logs = toNodeLogs(buildNodeTraces(runHeader, script));
    const results = [
      checkTrace(buildTrace(runHeader, script), 'log'),
      await checkNodeLogs(logs, 'log'),
    ];
    return [...new Set(results.map(describeResult))];
  }

  const decide = (leader: string, slot: number, ballot = 2): string =>
    [`${leader} accept`, ...NODES.map((node) => `${node} accepted`), `${leader} decided`]
      .map((deed) => `${deed} ballot=${ballot} slot=${slot} value=${slot}`)
      .join(';');
  const contest = (scope = ''): string =>
    `n1 prepare ballot=2 ${scope}; n3 prepare ballot=2 ${scope}`;
  const promise = (node: string, fields = ''): string => `${node} promise 2 votes=[] ${fields}`;

  it('elects a leader for each slot', async () => {
    const elect = (leader: string, slot: number): string =>
      [
        contest(`slot=${slot}`),
        ...[leader, 'n2'].map((node) => promise(node, `slot=${slot} to=${leader}`)),
      ].join(';');
    expect(
      await outcomesIn(
        [elect('n1', 1), decide('n1', 1), elect('n3', 2), decide('n3', 2)].join(';'),
      ),
    ).toEqual(['conforms']);
  });

  it.each([
    ['from=5', 'conforms'],
    ['from=4', 'inconclusive ballot-owned n2'],
  ])('with a page up to slot 4 and one %s is %s', async (from, expected) => {
    const pages = [promise('n3'), promise('n2', 'upto=4'), promise('n2', from)].join(';');
    expect(await outcomesIn(`${contest()}; ${pages}; ${decide('n3', 4)}`)).toEqual([expected]);
  });

  it('has one leader if its promises cover all later slots', async () => {
    const election = [contest(), ...NODES.map((node) => promise(node)), decide('n1', 1)].join(';');
    expect(await outcomesIn(`${election}; ${decide('n1', 2)}`)).toEqual(['conforms']);
    expect(await outcomesIn(`${election}; ${decide('n3', 2)}`)).toEqual([
      'inconclusive ballot-owned n3',
    ]);
  });

  it('tells promises apart by their addressee, in slots that are otherwise alike', async () => {
    const slot = (number: number, to: string): string =>
      [
        contest(`slot=${number}`),
        promise('n3', `slot=${number}`),
        promise('n2', `slot=${number} to=n3`),
        promise('n2', `slot=${number} to=${to}`),
        decide('n3', number),
      ].join(';');
    expect(await outcomesIn(`${slot(1, 'n3')}; ${slot(2, 'n3')}; ${slot(3, 'n1')}`)).toEqual([
      'inconclusive ballot-owned n2',
    ]);
  });

  it('remembers the leaders of a ballot after many later elections', { tags: 'long' }, async () => {
    const elections = Array.from({ length: 60 }, (_, index) => [
      `${NODES[index % 3]!} prepare ballot=${index + 3}`,
      ...NODES.map((node) => `${node} promise ${index + 3} votes=[]`),
    ]);
    const start = [contest('slot=1'), promise('n3'), promise('n2'), ...elections.flat()].join(';');
    expect(await outcomesIn(`${contest()}; ${start}; n3 accept ballot=2 slot=1 value=1`)).toEqual([
      'conforms',
    ]);
    expect(await outcomesIn(`${contest()}; ${start}; ${promise('n2', 'slot=1')}`)).toEqual([
      'inconclusive ballot-owned n2',
    ]);
  });

  it.each([
    ['nothing', ''],
    ['promises', NODES.map((node) => promise(node)).join(';')],
  ])(
    "excuses an election before the trace, if a rival's prepare is followed by %s",
    async (_, answers) => {
      const slots = [70, 71, 72].map((slot) => decide('n3', slot)).join(';');
      expect(
        await outcomesIn(`n1 prepare ballot=1; n1 prepare ballot=2; ${answers}; ${slots}`, {
          since: 70,
        }),
      ).toEqual(['conforms']);
    },
  );

  it.each([
    [
      'its prepare',
      `n3 lost; n1 prepare ballot=2; ${NODES.map((node) => promise(node)).join(';')}; ${decide('n3', 1)}`,
    ],
    ['its election', `n2 lost; n3 lost; n1 prepare ballot=2; ${decide('n3', 1)}`],
    [
      'its proposal',
      `n1 prepare ballot=2; ${promise('n2')}; n3 lost; n1 accepted ballot=2 slot=1 value=1`,
    ],
  ])("blames nobody if a gap can hold %s, but not the rival's", async (_, script) =>
    expect(await outcomesIn(script, { since: 0 })).toEqual(['inconclusive']),
  );

  it("excuses a proposal before the trace, although a rival's prepare follows it", async () => {
    const slots = Array.from({ length: 14 }, (_, index) => decide('n3', 70 + index)).join(';');
    const lateVote =
      'n1 prepare ballot=1; n1 prepare ballot=2; n2 accepted ballot=2 slot=69 value=69';
    expect(await outcomesIn(`${lateVote}; ${slots}`)).toEqual(['conforms']);
  });

  it.each([
    [false, true],
    [true, false],
  ])(
    'with shared = %s, a promise proves that its node outlived a prepare: %s',
    (shared, expected) => {
      const header = buildHeader({
        profile: 'whole-log',
        order: 'per-node',
        ballots: { kind: 'integer', shared },
      });
      const [prepare, answer] = eventsOf(
        'multi',
        `n1 prepare ballot=2 i=0; ${promise('n2', 'i=0')}`,
      );
      const horizon = new CausalHorizon(header);
      horizon.recordAnswer(answer!);
      horizon.recordLeaderMessage(prepare!);
      expect(horizon.hasLoggedAfter('n2', prepare!)).toBe(expected);
    },
  );
});

describe('the declaration', () => {
  const nodes = [{ id: 'n1', roles: ['acceptor', 'leader'] }] as TraceHeader['nodes'];
  const base = { nodes, profile: 'synod', ...SHARED } as const;

  it.each([
    [{ profile: 'whole-log', stamp: 'entry' }, 'may always compete'],
    [{ profile: 'fast', fastQuorums: { kind: 'majority' } }, 'Fast Paxos'],
    [{ ballots: { kind: 'pair', shared: true } }, 'names the owner'],
  ] as const)('is refused with %j', (fields, reason) =>
    expect(() => createChecker({ ...base, ...fields })).toThrow(reason),
  );

  it.each([false, true])('set to %s decides whether runs bypass the precheck', (shared) => {
    const fields = {
      profile: 'multi',
      complete: ['propose'],
      ballots: { kind: 'integer', shared },
    };
    const header = buildHeader({ nodes: colocated(['n1']), ...(fields as Partial<TraceHeader>) });
    expect(createPrecheckFactory(header, {}) === undefined).toBe(shared);
  });

  it('needs version 1.9', () =>
    expect(createChecker(base).result().trace.header.version).toBe('1.9'));

  it('allows a promise to name a node', () => {
    const promise = { at: 'n1', kind: 'promise', ballot: 1, to: 'n1' } as const;
    expect(() => createChecker(base).add(promise)).not.toThrow();
    expect(() => createChecker(base).add({ ...promise, to: 'n9' })).toThrow('n9');
    expect(() => createChecker({ nodes, profile: 'synod' }).add(promise)).toThrow('no such field');
  });

  it('is advised if a promise names a node without it', () => {
    const promise = { at: 'n1', kind: 'promise', ballot: 1, to: 'n1' } as const;
    expect(() => createChecker({ nodes, profile: 'synod' }).add(promise)).toThrow(
      expect.objectContaining({
        hint: expect.stringContaining('"shared": true') as string,
        adapterHint: expect.stringContaining('"shared": true') as string,
      }) as Error,
    );
  });
});
