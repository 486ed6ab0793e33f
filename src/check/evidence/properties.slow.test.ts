/**
 * Property tests of how the checker treats incomplete logs, through the public API. A failure
 * prints the trace, which `paxcheck check` accepts as it is. The properties about rotated files and
 * about agreement between entry points are in src/cli/check/properties.integration.test.ts.
 */
import fc from 'fast-check';
import { describe, it } from 'vitest';
import type { CheckResult, Trace, Verdict } from '../../index.js';
import { checkAll, readTraces } from '../../index.js';
import { BranchCounts } from '../testing/branch-counts.js';
import { hasDifferentDecisions, isContradictory } from '../testing/contradictions.js';
import type { Cut } from '../testing/cuts.js';
import { cutLog, cutsFor } from '../testing/cuts.js';
import { healthyRun } from '../testing/healthy-logs.js';
import type { GeneratedLog, NodeId, Order, Profile, SimulatedRun } from '../testing/log.js';
import { isDecision, NODES, ORDERS, PROFILES, uncutLog } from '../testing/log.js';
import { separateFiles, singleFile } from '../testing/ndjson.js';
import type { RunOptions } from '../testing/network.js';
import { findCompletion } from '../testing/oracle.js';
import { correctOptions, mutantOptions, simulate, simulateUntil } from '../testing/simulate.js';

const NOT_BLAMED: readonly Verdict[] = ['conforms', 'inconclusive'];
const NOT_CONFORMING: readonly Verdict[] = ['unsafe', 'deviates', 'inconclusive'];

/** Whether a run is written as one trace or as one trace per node. */
const layouts = fc.boolean();
const textOf = (log: GeneratedLog, isSplit: boolean): string =>
  isSplit ? separateFiles(log).join('') : singleFile(log);

async function checkText(text: string): Promise<CheckResult> {
  try {
    const traces: Trace[] = [];
    for await (const trace of readTraces(text, 'run.ndjson')) traces.push(trace);
    const [result] = await checkAll(traces);
    return result!;
  } catch (cause) {
    throw new Error(`The check threw ${String(cause)}\n${text}`, { cause });
  }
}

function failure(expected: string, { verdict, findings }: CheckResult, text: string): Error {
  const rules = findings.map(({ rule, line }) => `${rule} at line ${line}`).join(', ');
  return new Error(`Expected ${expected}, got ${verdict} (${rules || 'no findings'})\n${text}`);
}

async function expectVerdict(text: string, allowedVerdicts: readonly Verdict[]): Promise<Verdict> {
  const result = await checkText(text);
  if (!allowedVerdicts.includes(result.verdict))
    throw failure(allowedVerdicts.join(' or '), result, text);
  return result.verdict;
}

/** Limits the run length, because the brute-force oracle handles only short runs. */
const ORACLE_STEPS = 50;
const ORACLE_STATES = 2500;

const faultyRun = (profile: Profile, options: RunOptions): SimulatedRun =>
  simulateUntil(
    profile,
    options,
    (run) => findCompletion(uncutLog(run, 'total'), ORACLE_STATES) === 'none',
  );

const hasDefiniteViolation = ({ verdict, findings }: CheckResult): boolean =>
  verdict === 'unsafe' ||
  verdict === 'deviates' ||
  findings.some(({ severity }) => severity !== 'warning');

describe.each(PROFILES.flatMap((profile) => ORDERS.map((order) => ({ profile, order }))))(
  '$profile in $order order',
  ({ profile, order }) => {
    it('property 1: a correct run conforms if it decides anything', async () => {
      const numRuns = 100;
      const branches = new BranchCounts(numRuns);
      await fc.assert(
        fc.asyncProperty(correctOptions(), layouts, async (options, isSplit) => {
          const run = simulate(profile, options);
          const hasDecision = run.events.some(isDecision);
          if (hasDecision) branches.add('decides');
          const text = textOf(uncutLog(run, order), isSplit);
          await expectVerdict(text, hasDecision ? ['conforms'] : NOT_BLAMED);
        }),
        { numRuns },
      );
      branches.assertReached('decides', 25);
    });

    it('property 1: a cut of a correct run is never unsafe and never deviates', async () => {
      const numRuns = 400;
      const branches = new BranchCounts(numRuns);
      await fc.assert(
        fc.asyncProperty(
          correctOptions(),
          cutsFor(profile),
          layouts,
          async (options, cuts, isSplit) => {
            const log = cutLog(simulate(profile, options), order, cuts);
            branches.add(await expectVerdict(textOf(log, isSplit), NOT_BLAMED));
          },
        ),
        { numRuns },
      );
      branches.assertReached('conforms', 10);
      branches.assertReached('inconclusive', 5);
    });

    it('property 2: a cut never conforms while contradicting lines survive', async () => {
      const numRuns = 100;
      const branches = new BranchCounts(numRuns);
      await fc.assert(
        fc.asyncProperty(
          mutantOptions(),
          cutsFor(profile),
          layouts,
          async (options, cuts, isSplit) => {
            const log = cutLog(simulateUntil(profile, options, isContradictory), order, cuts);
            if (!isContradictory(log)) return;
            branches.add('contradiction survives');
            await expectVerdict(textOf(log, isSplit), NOT_CONFORMING);
          },
        ),
        { numRuns },
      );
      branches.assertReached('contradiction survives', 10);
    });

    // These two profiles are skipped: a register's value changes by design, and whole-log traces
    // record no values.
    it.skipIf(profile === 'register' || profile === 'whole-log')(
      'property 2: two surviving, different decisions in one slot are unsafe',
      async () => {
        const numRuns = 100;
        const branches = new BranchCounts(numRuns);
        await fc.assert(
          fc.asyncProperty(
            mutantOptions(),
            cutsFor(profile),
            layouts,
            async (options, cuts, isSplit) => {
              const run = simulateUntil(profile, options, hasDifferentDecisions);
              const log = cutLog(run, order, cuts);
              if (!hasDifferentDecisions(log)) return;
              branches.add('decisions survive');
              await expectVerdict(textOf(log, isSplit), ['unsafe']);
            },
          ),
          { numRuns },
        );
        branches.assertReached('decisions survive', 5);
      },
    );

    it('the oracle never rules out a cut of a correct run', () => {
      const numRuns = 50;
      const branches = new BranchCounts(numRuns);
      fc.assert(
        fc.property(correctOptions(ORACLE_STEPS), cutsFor(profile), (options, cuts) => {
          const log = cutLog(simulate(profile, options), order, cuts);
          const answer = findCompletion(log, ORACLE_STATES);
          branches.add(answer);
          if (answer === 'none') throw new Error(`No completion of\n${singleFile(log)}`);
        }),
        { numRuns },
      );
      branches.assertReached('exists', 50);
    });

    it('property 3: a definite violation has no correct completion, and a pass has one', async () => {
      const numRuns = 120;
      const branches = new BranchCounts(numRuns);
      await fc.assert(
        fc.asyncProperty(mutantOptions(ORACLE_STEPS), cutsFor(profile), async (options, cuts) => {
          const log = cutLog(faultyRun(profile, options), order, cuts);
          const text = singleFile(log);
          const result = await checkText(text);
          const isDefinite = hasDefiniteViolation(result);
          if (!isDefinite && result.verdict !== 'conforms') return;
          const answer = findCompletion(log, ORACLE_STATES);
          branches.add(answer);
          if (answer === 'exists' && isDefinite)
            throw failure('no violation, because a correct completion exists', result, text);
          if (answer === 'none' && !isDefinite)
            throw failure('no pass, because no completion is correct', result, text);
        }),
        { numRuns },
      );
      // Few faulty runs still pass the check once lines are removed from their logs. Only the slow
      // tests generate enough runs to require that such a run occurs.
      branches.assertReached('exists', 1);
      branches.assertReached('none', 3);
    });

    it('property 3: in an uncut run, the checker finds a violation if the oracle does', async () => {
      const numRuns = 50;
      const branches = new BranchCounts(numRuns);
      await fc.assert(
        fc.asyncProperty(mutantOptions(ORACLE_STEPS), async (options) => {
          const log = uncutLog(faultyRun(profile, options), order);
          const text = singleFile(log);
          const result = await checkText(text);
          const answer = findCompletion(log, ORACLE_STATES);
          branches.add(answer);
          if (answer !== 'unknown' && hasDefiniteViolation(result) !== (answer === 'none'))
            throw failure(answer === 'none' ? 'a violation' : 'no violation', result, text);
        }),
        { numRuns },
      );
      branches.assertReached('none', 15);
    });
  },
);

describe.each(['multi', 'whole-log', 'register'] as const)('a long, healthy %s log', (profile) => {
  const cutsAt = (
    type: 'prefix' | 'suffix',
    nodes: readonly NodeId[],
    max: number,
  ): fc.Arbitrary<Cut[]> =>
    fc.tuple(
      ...nodes.map((node) =>
        fc.noBias(fc.nat({ max })).map((percent) => ({ type, node, percent })),
      ),
    );

  // If leaders replicate their whole log, removing a leader's first lines hides the ballots of the
  // early entries, so the verdict may be inconclusive.
  const verdictsAfterShortCut: readonly Verdict[] =
    profile === 'whole-log' ? NOT_BLAMED : ['conforms'];
  const testCases: [string, Order, fc.Arbitrary<Cut[]>, readonly Verdict[]][] = [
    ['each node ends elsewhere', 'per-node', cutsAt('suffix', NODES, 90), NOT_BLAMED],
    ['each node starts elsewhere', 'per-node', cutsAt('prefix', NODES, 90), NOT_BLAMED],
    ['one node starts late', 'per-node', cutsAt('prefix', ['n2'], 90), NOT_BLAMED],
    ['it starts late in total order', 'total', cutsAt('prefix', ['n1'], 90), NOT_BLAMED],
    ['it ends early in total order', 'total', cutsAt('suffix', ['n1'], 90), ['conforms']],
    [
      'each node lacks a short prefix',
      'per-node',
      cutsAt('prefix', NODES, 25),
      verdictsAfterShortCut,
    ],
    [
      'one node lacks a short prefix',
      'per-node',
      cutsAt('prefix', ['n2'], 25),
      verdictsAfterShortCut,
    ],
    [
      'it lacks a short prefix in total order',
      'total',
      cutsAt('prefix', ['n1'], 25),
      verdictsAfterShortCut,
    ],
  ];
  for (const [description, order, arbitraryCuts, allowedVerdicts] of testCases)
    it(`${allowedVerdicts === NOT_BLAMED ? 'is not blamed' : 'conforms'} if ${description}`, async () => {
      await fc.assert(
        fc.asyncProperty(fc.nat(), arbitraryCuts, layouts, async (seed, cuts, isSplit) => {
          const log = cutLog(healthyRun(profile, seed), order, cuts);
          await expectVerdict(textOf(log, isSplit), allowedVerdicts);
        }),
        // Stop at the first failure, because fast-check's shrinking would not make these generated
        // logs shorter.
        { numRuns: 15, endOnFailure: true },
      );
    });
});
