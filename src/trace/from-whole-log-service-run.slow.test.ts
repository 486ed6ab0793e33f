import { expect, it } from 'vitest';
import { majorities } from '../../model/quorum.js';
import { WHOLE_SERVICE_MUTANTS } from '../../model/whole-log/service/mutants.js';
import { type FeatureName, wholeService } from '../../model/whole-log/service/service.js';
import type {
  WholeServiceAction,
  WholeServiceState,
  WholeServiceStep,
} from '../../model/whole-log/service/state.js';
import type { Stamp } from '../../model/whole-log/whole-log.js';
import { randomBelow, randomSequence } from '../base/random.js';
import { type ProtocolRun, exploreProtocol } from '../engine/general/protocol.js';
import { check } from '../index.js';
import { traceIn } from '../testing/stored.nodejs.js';
import { traceOfWholeServiceRun } from './from-whole-log-service-run.js';

type Run = ProtocolRun<WholeServiceState, WholeServiceAction>;

const textOf = (run: Run, stamp: Stamp): string =>
  traceOfWholeServiceRun(run, { stamp, quorums: majorities(3), id: 'run' })
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');

const kindOf = ({ action }: WholeServiceStep): string =>
  action.kind === 'cluster' ? action.step.kind : action.kind;

/** Picks the kind of each step first, because votes would otherwise crowd out the rarer steps. */
function randomRun(feature: FeatureName, stamp: Stamp, random: () => number): Run {
  const { initial, next } = wholeService(feature, { stamp, acceptors: 3, ballots: 3, length: 3 });
  const pick = <T>(items: readonly T[]): T => items[randomBelow(random, items.length)]!;
  const transitions: WholeServiceStep[] = [];
  while (transitions.length < 60) {
    const state = transitions.at(-1)?.next ?? initial;
    // Elections are delayed, so that the early ballots commit too.
    const steps = next(state).filter(
      ({ action }) =>
        action.kind !== 'cluster' || action.step.ballot <= 1 + transitions.length / 15,
    );
    if (steps.length === 0) break;
    const kind = pick([...new Set(steps.map(kindOf))]);
    transitions.push(pick(steps.filter((step) => kindOf(step) === kind)));
  }
  return { start: initial, transitions };
}

const RUN_COUNT = 150;

it.each<[FeatureName, Stamp, string]>([
  ['snapshots', 'entry', 'install'],
  ['snapshots', 'history', 'install'],
  ['reads', 'entry', 'answer'],
  ['reads', 'history', 'answer'],
])(`${RUN_COUNT} random runs with %s conform (A=3 B=3, %s)`, (feature, stamp, exercisedKind) => {
  const random = randomSequence(42);
  const runs = Array.from({ length: RUN_COUNT }, () => randomRun(feature, stamp, random));
  for (const run of runs) {
    const text = textOf(run, stamp);
    const { verdict, findings } = check(traceIn(text));
    expect([verdict, findings], text).toEqual(['conforms', []]);
  }
  const exercisingRuns = runs.filter(({ transitions }) =>
    transitions.some((step) => kindOf(step) === exercisedKind),
  );
  expect(exercisingRuns.length).toBeGreaterThan(RUN_COUNT / 3);
});

it.each(
  (['snapshots', 'reads'] as const).flatMap((feature) =>
    WHOLE_SERVICE_MUTANTS[feature].map((mutant) => ({ feature, ...mutant })),
  ),
)('the counterexample of $id violates $rule first', ({ feature, rule, ballots, length, parts }) => {
  const { properties } = exploreProtocol(
    wholeService(feature, { stamp: 'entry', acceptors: 3, ballots, length }, parts),
  );
  const { run } = properties.find(({ holds }) => holds === false)!;
  const { verdict, findings } = check(traceIn(textOf(run!, 'entry')));
  expect([verdict, findings[0]?.rule]).toEqual(['unsafe', rule]);
});
