import { describe, expect, it } from 'vitest';
import { checkAll } from '../../../library/check.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../../testing/traces.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import type { CheckResult } from '../../testing/harness.js';

const IDS = ['n1', 'n2', 'n3'];

/** n1 leads ballot 4 and commits these entries with n2. */
const commits = (from: number, to: number): string =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index)
    .map(
      (upto) =>
        `n1 accept 4 ${upto}; n1 accepted 4 ${upto}; n2 accepted 4 ${upto} last=${upto}; n1 chosen 4 ${upto};`,
    )
    .join('');

/** Entry 50 is in progress at the cut, and n3 lags behind from then on. */
const LATE_START = `n3 accepted 3 20 last=20; n1 chosen 4 49; n1 accepted 4 50; n1 accept 4 50;
  n2 accepted 4 50 last=50; n1 chosen 4 50; ${commits(51, 62)}`;

describe.each(['total', 'per-node'])('a late trace in %s order', (order) => {
  async function check(script: string, fields: Partial<TraceHeader> = {}): Promise<CheckResult> {
    const runHeader = buildHeader({
      profile: 'whole-log',
      nodes: colocated(IDS),
      version: '1.6',
      stamp: 'entry',
      ...fields,
    });
    const traces =
      order === 'total'
        ? [buildTrace(runHeader, script, 'log')]
        : buildNodeTraces(runHeader, script);
    return (await checkAll(traces))[0]!;
  }

  it.each([
    ['stays behind', ''],
    ['restarts', 'n3 restart promised=3 log=[[1,7],[3,20]]; n3 decided 18'],
    [
      'installs a snapshot',
      'n3 snapshot 40 installed=true ballot=3 last=40; n3 promise 5 last=[3,40]',
    ],
    ['catches up with older entries', 'n3 accepted 4 30 last=30; n3 promise 5 last=[3,30]'],
  ])('conforms from its first whole entry if a follower %s', async (_, ending) => {
    const { verdict, evidence } = await check(LATE_START + ending);
    expect(verdict).toBe('conforms');
    expect(evidence?.assumptions).toMatchObject([{ kind: 'excused-start', since: '51' }]);
  });

  it.each([
    [
      'chosen-has-votes',
      'n1 accept 4 63; n1 chosen 4 63; n2 promise 5 last=[4,62]; n3 promise 5 last=[3,20]',
    ],
    ['promise-reports-log', 'n2 promise 5 to=n3 last=[3,20]'],
  ])(
    'is unsafe beyond its boundary, although a follower never catches up [%s]',
    async (rule, ending) => {
      expect(await check(LATE_START + ending)).toMatchObject({
        verdict: 'unsafe',
        first: { rule },
      });
    },
  );

  it('conforms with a declared boundary, and is inconclusive if that is too low', async () => {
    const { verdict, evidence } = await check(LATE_START, { since: 55 });
    expect(verdict).toBe('conforms');
    expect(evidence?.assumptions).toMatchObject([{ kind: 'excused-start', since: '55' }]);
    const tooLow = await check(`${LATE_START} n3 promise 5 last=[3,20]`, { since: 40 });
    expect(tooLow).toMatchObject({ verdict: 'inconclusive', findings: [] });
  });

  it('conforms if it begins with a replay of the first entries', async () => {
    const replay = 'n3 applied slot=1 value="a"; n3 applied slot=2 value="b";';
    expect((await check(replay + LATE_START)).verdict).toBe('conforms');
  });

  it('has a violation if lines contradict each other below its boundary', async () => {
    const { first } = await check(
      `n2 chosen 3 19; ${LATE_START} n3 restart promised=3 log=[[3,10]]`,
    );
    expect(first).toMatchObject({ rule: 'restart-remembers', at: 'n3' });
  });
});

describe('a report of entries whose leader is not in the trace', () => {
  const start = `n1 promise 4 to=n1 last=[0,0]; n2 promise 4 to=n1 last=[0,0];
    n3 promise 4 to=n1 last=[0,0]; n1 accept 4 0; n1 accept 4 4; n1 accepted 4 4;`;

  it.each([
    ['absent-member', 'n1 accepted 5 2 last=4; n1 promise 6 last=[4,4]'],
    ['open-start', 'n4 restart promised=4 log=[[1,4]]; n5 promise 6 last=[1,2]'],
  ])('is put down to an %s, rather than to a field that is logged', async (cause, ending) => {
    const runHeader = buildHeader({
      profile: 'whole-log',
      nodes: colocated([...IDS, 'n4', 'n5']),
      version: '1.6',
      stamp: 'entry',
    });
    const [result] = await checkAll([buildTrace(runHeader, start + ending, 'log')]);
    const causes = result!.evidence!.gaps.flatMap((gap) =>
      gap.kind === 'unresolved' ? gap.blindSpots.map(({ kind }) => kind) : gap.kind,
    );
    expect(new Set(causes)).toEqual(new Set([cause]));
  });
});
