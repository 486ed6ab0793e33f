import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../check/pipeline.js';
import { checkAll } from '../../library/check.js';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../../testing/traces.js';
import { eventsOf } from '../../trace-generator/notation.js';
import type { TraceHeader } from '../../trace/wire/wire.js';
import { blindSpotNotes, describeAssumption, describeGap } from './evidence.js';

const IDS = ['a', 'b', 'c', 'd', 'e'];

/** The first voter leads the ballot, and commits these entries. */
function commits(voters: string[], from: number, to: number, ballot = 4): string {
  let script = '';
  for (let upto = from; upto <= to; upto++) {
    const votes = voters.map((id) => `${id} accepted ${ballot} ${upto} last=${upto};`).join('');
    script += `${voters[0]} accept ${ballot} ${upto}; ${votes} ${voters[0]} chosen ${ballot} ${upto};`;
  }
  return script;
}

/** The promises show that no vote follows the end of a file. */
const ENDING = IDS.map((id) => `${id} promise 9;`).join('');

/** The voters are a, b and c until entry 63 removes c. Two votes are no majority of all five. */
const ROTATED = `c accepted 3 20 last=20; d accepted 3 20 last=20; e accepted 3 20 last=20;
  ${commits(['a', 'b'], 50, 63)}
  a configure members=["a","b"] from=63; b configure members=["a","b"] from=63;
  ${commits(['a', 'b'], 64, 80)}`;

const DECLARED = { since: 51, configuration: { members: ['a', 'b', 'c'], from: 30 } };

async function checkIn(
  order: string,
  script: string,
  fields: Partial<TraceHeader> = {},
): Promise<CheckResult> {
  const header = { version: '1.7', stamp: 'entry', activation: 'commit', ...fields } as const;
  const runHeader = buildHeader({ profile: 'whole-log', nodes: colocated(IDS), ...header });
  const events = eventsOf('whole-log', script + ENDING);
  const traces =
    order === 'total' ? [buildTrace(runHeader, events, 'log')] : buildNodeTraces(runHeader, events);
  return (await checkAll(traces))[0]!;
}

function adviceOf(result: CheckResult): string {
  const { gaps, assumptions, blindSpots } = result.evidence!;
  return [
    ...gaps.map((gap) => describeGap(gap, result)),
    ...assumptions.map((assumption) => describeAssumption(assumption, result)),
    ...blindSpotNotes(blindSpots, result),
  ]
    .map(({ remedy }) => remedy)
    .join('\n');
}

const pastedFrom = (result: CheckResult): Partial<TraceHeader> =>
  JSON.parse(`{${/write (".*\})/.exec(adviceOf(result))![1]}}`) as Partial<TraceHeader>;

describe.each(['total', 'per-node'])('rotated files with changing members in %s order', (order) => {
  const check = checkIn.bind(undefined, order);

  it.each([{}, { since: 51 }])(
    'conform once the advice for %j is pasted',
    { tags: 'long' },
    async (fields) => {
      const result = await check(ROTATED, fields);
      expect(result.verdict).toBe('inconclusive');
      expect(adviceOf(result)).not.toContain('supply');
      const pasted = pastedFrom(result);
      expect(pasted).toEqual({ since: 64, configuration: { members: ['a', 'b'], from: 63 } });
      expect((await check(ROTATED, pasted)).verdict).toBe('conforms');
    },
  );

  it('conform from their first whole entry with the configuration of that time', async () => {
    const result = await check(ROTATED, DECLARED);
    expect(result.verdict).toBe('conforms');
    expect(adviceOf(result)).not.toContain('supply');
  });

  it('do not take the configuration of a node that lags behind for the current one', async () => {
    const script = `${ROTATED} e configure members=["a","b","c","e"] from=10;`;
    expect(pastedFrom(await check(script)).since).toBe(64);
    expect((await check(script, DECLARED)).verdict).toBe('conforms');
  });

  it('do not conform if the leader commits without the declared quorum', async () => {
    const script = commits(['a', 'b'], 50, 62) + commits(['a'], 63, 63);
    expect((await check(script, DECLARED)).verdict).not.toBe('conforms');
  });

  it.each([{ members: ['c', 'd', 'e'] }, { members: ['a', 'b', 'c'], outgoing: ['a', 'd', 'e'] }])(
    'neither pass nor blame if the votes do not fit %j',
    async (configuration) => {
      expect(await check(ROTATED, { since: 51, configuration })).toMatchObject({
        verdict: 'inconclusive',
        findings: [],
      });
    },
  );

  it.each([30, 63])('have other voters for entry %i corrected by a logged change', async (from) => {
    const fields = { since: 70, configuration: { members: ['a'], from } };
    const result = await check(ROTATED, fields);
    expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect((await check(ROTATED, { ...fields, ...pastedFrom(result) })).verdict).toBe('conforms');
  });

  it.each([
    ['BAD_VALUE', { configuration: DECLARED.configuration }],
    ['BAD_VALUE', { ...DECLARED, since: 30 }],
    ['UNKNOWN_NODE', { since: 51, configuration: { members: ['z'] } }],
  ])('are refused with %s if the header has %j', async (code, fields) => {
    await expect(check(ROTATED, fields)).rejects.toMatchObject({ code });
  });
});

describe('a member that joins later', () => {
  const initially = (ids: string[]): string =>
    ids.map((id) => `${id} configure members=["a"] from=0;`).join('');
  const handOver = `a promise 1 to="a" last=[0,0]; ${commits(['a'], 1, 20, 1)}
    a configure members=["b"] from=20; b snapshot 20 installed=true last=20;
    b configure members=["b"] from=20; b promise 2 to="b"; ${commits(['b'], 21, 22, 2)}`;
  const check = (script: string): Promise<CheckResult> =>
    checkIn('per-node', script, { stamp: 'history', activation: 'stop-sign' });

  it('has no open start if it logs the initial configuration', async () => {
    const { verdict, evidence } = await check(initially(IDS) + handOver);
    expect(verdict).toBe('conforms');
    expect(evidence!.blindSpots.filter(({ kind }) => kind === 'open-start')).toEqual([]);
  });

  it('does not stand in for the missing votes of rotated files', async () => {
    const script = `c accepted 3 20 last=20; ${commits(['a', 'b'], 50, 55)} ${commits(['a'], 56, 63)}
      a configure members=["a","d","e"] outgoing=["a","b","c"] from=63;
      ${commits(['a', 'b', 'd', 'e'], 64, 80)}`;
    const { verdict, evidence } = await checkIn('per-node', script);
    expect(verdict).toBe('inconclusive');
    expect(evidence!.gaps[0]).toMatchObject({ kind: 'unknown-configuration' });
  });

  it('gets no entries excused by leading a fresh instance', async () => {
    expect(await check(initially(['a']) + handOver)).toMatchObject({
      verdict: 'conforms',
      evidence: { assumptions: [] },
    });
    const script = `${initially(['a'])} ${handOver} a promise 3 last=[2,21];`;
    expect((await check(script)).evidence!.assumptions).toEqual([]);
  });
});
