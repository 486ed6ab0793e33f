import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type LoadedTrace, loadLogs } from '../playback/trace-file.js';
import { configFromOrigin, leaderName } from '../run/config.js';
import type { TraceOrigin } from '../run/origin.js';
import { colocatedTrace } from './testing/colocated-trace.js';
import { picturedTraceOf, traceInvariantsAt, tracePictureAt } from './trace-picture.js';

const readCorpus = (file: string): string =>
  readFileSync(new URL(`../../../traces/${file}`, import.meta.url), 'utf8');

async function load(text: string): Promise<LoadedTrace> {
  const result = await loadLogs([{ name: 'run.ndjson', bytes: new TextEncoder().encode(text) }]);
  if (result.kind === 'error') throw new Error(result.message);
  return result.trace;
}

const pictured = async (text: string) => picturedTraceOf(await load(text))!;

const brokenAt = (...args: Parameters<typeof traceInvariantsAt>): string[] =>
  traceInvariantsAt(...args).flatMap(({ name, failure }) =>
    failure ? `${name} ${failure.step}` : [],
  );

describe("a trace in the lessons' picture", () => {
  it(
    'agrees with the verdict and the history of every single-decree trace of the corpus',
    { tags: 'long' },
    async () => {
      const { traces } = JSON.parse(readCorpus('manifest.json')) as {
        traces: { file: string; verdict: string }[];
      };
      const verdicts: string[] = [];
      for (const { file, verdict } of traces) {
        const text = readCorpus(file);
        const trace = text.includes('"profile":"synod"') ? await pictured(text) : null;
        if (trace === null) continue;
        verdicts.push(verdict);
        const { rows, names, clusterAt } = trace.playback;
        if (verdict === 'unsafe') expect(brokenAt(trace, rows.length), file).not.toEqual([]);
        for (let cursor = 0; cursor <= rows.length; cursor++) {
          const { leaders, acceptors, envelopes } = tracePictureAt(trace, cursor, 'done');
          const figures = [...leaders, ...acceptors];
          const ids = figures.map(({ id }) => id);
          expect(
            [...new Set([...ids, ...envelopes.flatMap(({ from, to }) => [from, to])])],
            file,
          ).toEqual(ids);
          // A restart can lose a vote that the history keeps.
          if (!text.includes('"restart"'))
            expect(
              acceptors.map(({ votes }) => votes.map(({ label }) => label)),
              file,
            ).toEqual(
              clusterAt(cursor).acceptors.map(({ history }) => {
                const highest = Math.max(...history.votes.map(({ ballot }) => ballot));
                return history.votes.flatMap(({ ballot, value }) =>
                  ballot === highest ? names.value(value) : [],
                );
              }),
            );
          if (verdict === 'conforms')
            expect(
              [...brokenAt(trace, cursor), ...figures.filter(({ isFaulty }) => isFaulty)],
              file,
            ).toEqual([]);
        }
      }
      for (const verdict of ['conforms', 'unsafe'])
        expect(verdicts.filter((other) => other === verdict).length).toBeGreaterThan(50);
    },
  );

  it('breaks an invariant at the event that violates it, and counts events as steps', async () => {
    const trace = await pictured(colocatedTrace());
    expect(brokenAt(trace, 11)).toEqual([]);
    expect(brokenAt(trace, 12)).toEqual(['accept-takes-highest-vote 12', 'SafeAt 12']);
    expect(brokenAt(trace, 15)).toContain('agreement 14');
    expect(traceInvariantsAt(trace, 15).map(({ name }) => name)).not.toContain('Agreement');
  });

  it('breaks agreement if two nodes decide differently, although one value is chosen', async () => {
    const trace = await pictured(readCorpus('rejected/mutant-L1.ndjson'));
    const agreement = traceInvariantsAt(trace, 12).filter(({ name }) => /agreement/i.test(name));
    expect(agreement).toMatchObject([{ status: 'broken' }]);
  });

  it('shows what an acceptor recovered in a restart', async () => {
    // In its 19th event, a3 restarts with its vote in ballot 1, although it has voted in ballot 3.
    const trace = await pictured(readCorpus('rejected/mutant-D6.ndjson'));
    const a3At = (cursor: number) => tracePictureAt(trace, cursor, 'done').acceptors[2];
    expect(a3At(18)).toMatchObject({ health: 'down', votes: [{ ballot: '3' }], isFaulty: false });
    expect(a3At(19)).toMatchObject({ health: 'up', votes: [{ ballot: '1' }], isFaulty: true });
  });

  it('draws a node that leads and accepts twice, and rings only the faulty role', async () => {
    const { leaders, acceptors, learners } = tracePictureAt(
      await pictured(colocatedTrace()),
      12,
      'done',
    );
    expect([...leaders, ...acceptors].map(({ id, isFaulty }) => [id, isFaulty])).toEqual([
      ['n1 (leader)', false],
      ['n3 (leader)', true],
      ['n1', false],
      ['n2', false],
      ['n3', false],
    ]);
    expect(leaders.map(({ name }) => name)).toEqual(['n1', 'n3']);
    expect(learners[0]!.facts.map(({ label, text }) => `${label} ${text}`)).toEqual([
      'n1 x',
      'n3 nothing',
    ]);
  });

  it('keeps those two figures apart in a run that continues from the trace', async () => {
    const origin = (await load(colocatedTrace())).playback!.originAt(6) as TraceOrigin;
    expect(leaderName(configFromOrigin(origin), 0)).toBe('n1 (leader)');
  });

  it("does not repeat the last step's reply at a decision", async () => {
    const trace = await pictured(colocatedTrace());
    const currentAt = (cursor: number) =>
      tracePictureAt(trace, cursor, 'done').envelopes.filter(({ isCurrent }) => isCurrent);
    expect(currentAt(6)).toMatchObject([{ from: 'n2', to: 'n1 (leader)' }]);
    expect(currentAt(7)).toEqual([]);
  });

  it.each([
    ['may omit votes', colocatedTrace().replace(/"complete":\[[^\]]*\]/, '"complete":[]')],
    ['has two leaders in one ballot', readCorpus('accepted/rule-shared-ballot-kept.ndjson')],
    ['uses an optimization', readCorpus('accepted/design-early-phase-1-kept.ndjson')],
    ['is of a register', readCorpus('accepted/run-register-1.ndjson')],
    ['is of a replicated log', readCorpus('rejected/rule-promise-kept-broken-multi.ndjson')],
  ])('keeps its timeline if it %s', async (_, text) => {
    expect(await pictured(text)).toBeNull();
  });
});
