/**
 * Compares the rules for clients with a brute-force linearizability oracle. To search further, set
 * PAXCHECK_SLOW to `all`, and PAXCHECK_SEED to `random`.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampleSize } from '../../../src/testing/sample.js';
import { compare } from './comparison.js';
import type { Event } from './events.js';
import { generateRun } from './generator.js';
import { historyOf } from './history.js';
import { type Rule, isLinearizable, RULES } from './oracle.js';
import { type Fault, type Scenario, type Style, scenarios, VIEWS } from './scenario.js';
import { viewOf } from './views.js';

const SCALE = sampleSize(1, 300);

const FAULT_THAT_VIOLATES: Record<Rule, Fault> = {
  'reply-is-chosen': 'answers-any-slot',
  'failed-has-no-effect': 'fails-pending-request',
  'write-follows-reply': 'fills-gaps',
  'read-is-fresh': 'reads-any-prefix',
  'executed-once': 'executes-duplicate',
  'same-commands': 'replicas-differ',
  'snapshot-is-chosen': 'reads-any-prefix',
};

const scenariosWith = (
  fields: Partial<Scenario>,
  style: Partial<Style> = {},
): fc.Arbitrary<Scenario> =>
  scenarios.map((scenario) => ({ ...scenario, ...fields, style: { ...scenario.style, ...style } }));

/**
 * Compares `count` scenarios of a class, and returns the outcomes. It fails if the generator
 * seldom reaches the class.
 */
async function expectAgreement(
  candidates: fc.Arbitrary<Scenario>,
  isInClass: (scenario: Scenario) => boolean,
  count: number,
): Promise<string[]> {
  const outcomes: string[] = [];
  const property = fc.property(candidates, async (scenario) => {
    fc.pre(isInClass(scenario));
    const { outcome, violated, detail, text } = await compare(scenario);
    outcomes.push(outcome);
    const oracle = outcome === 'false pass' ? `rejects [${violated.join(', ')}]` : 'accepts';
    expect(outcome, `checker: ${detail}; oracle: ${oracle}\n${text}`).not.toMatch(/^false/);
  });
  await fc.assert(property, {
    numRuns: count * SCALE,
    maxSkipsPerRun: 500,
  });
  return outcomes;
}

const isCorrect = (scenario: Scenario): boolean => isLinearizable(historyOf(generateRun(scenario)));

/** Whether the trace shows a fault, which is gone once the `waived` rules are. */
function showsFault(scenario: Scenario, waived: readonly Rule[]): boolean {
  const { run, knowledge } = viewOf(generateRun(scenario), scenario);
  const history = historyOf(run, knowledge);
  return !isLinearizable(history) && isLinearizable(history, waived);
}

/** Whether the run is correct, and its cut removes an event that matters to the remaining ones. */
function cutRemoves(
  scenario: Scenario,
  matters: (removed: Event, rest: readonly Event[]) => boolean,
): boolean {
  const run = generateRun(scenario);
  const rest = viewOf(run, scenario).lines;
  return (
    run.events.some((event) => !rest.includes(event) && matters(event, rest)) && isCorrect(scenario)
  );
}

describe('the checker agrees with the linearizability oracle', () => {
  it.each(VIEWS)('on correct runs, as %s traces', async (view) => {
    const hasAnswer = (scenario: Scenario): boolean =>
      generateRun(scenario).events.some(({ kind }) => kind === 'returned');
    const outcomes = await expectAgreement(
      scenariosWith({ view }),
      (scenario) => hasAnswer(scenario) && isCorrect(scenario),
      8,
    );
    expect(outcomes).toContain('both accept');
  });

  it.each(VIEWS)('on faulty runs, as %s traces', async (view) => {
    await expectAgreement(scenariosWith({ view }), (scenario) => showsFault(scenario, RULES), 3);
  });

  it.each(RULES)('on runs that violate one rule [%s]', async (rule) => {
    const candidates = scenariosWith({ faults: [FAULT_THAT_VIOLATES[rule]] });
    await expectAgreement(candidates, (scenario) => showsFault(scenario, [rule]), 3);
  });

  it("on cuts that remove a read's first start", async () => {
    const candidates = scenariosWith(
      { view: 'declared-cut', cutAfter: 'read', faults: [] },
      { anonymous: false, retriesReads: true },
    );
    // The read is repeated right after an answer that it then misses.
    const isFirstStart = ({ kind, op }: Event, rest: readonly Event[]): boolean => {
      const start = rest.findIndex((event) => event.op === op);
      const [previous, , answer] = rest.slice(Math.max(start - 1, 0));
      return (
        kind === 'read' &&
        previous?.kind === 'returned' &&
        answer?.op === op &&
        (answer?.upto ?? Infinity) < (previous.slot ?? 0)
      );
    };
    await expectAgreement(candidates, (scenario) => cutRemoves(scenario, isFirstStart), 3);
  });

  it('on cuts that remove the `ops` that list one request twice', async () => {
    const candidates = scenariosWith(
      { view: 'declared-cut', cutAfter: 'accept', faults: [], catchingUp: ['n2', 'n3'] },
      {
        profile: 'whole-log',
        namesSlots: false,
        anonymous: false,
        outcomesOnly: false,
        logsOps: true,
        logsCommands: true,
      },
    );
    // More than one replica goes on to skip the second copy.
    const listsTwice = ({ ops = [], upto }: Event, rest: readonly Event[]): boolean =>
      ops.length === 2 &&
      ops[0] === ops[1] &&
      rest.filter(({ kind, slot }) => kind === 'skipped' && slot === upto).length > 1;
    await expectAgreement(candidates, (scenario) => cutRemoves(scenario, listsTwice), 2);
  });

  it('on any run', { tags: 'long' }, async () => {
    const outcomes = await expectAgreement(scenarios, () => true, 200);
    expect(outcomes).toEqual(expect.arrayContaining(['both accept', 'both reject', 'unjudged']));
  });
});
