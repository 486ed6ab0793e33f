/** Makes a failing case small, by undoing the erasures that it does not need and cutting its ends. */

import type { Case } from './cases.js';
import { erase } from './erasures.js';
import type { Checker } from './properties.js';
import { type Failure, runTrial } from './survey.js';

export async function shrink(checker: Checker, failure: Failure): Promise<Failure> {
  let { testCase } = failure;
  async function tryChange(change: Partial<Case>): Promise<boolean> {
    const changed = { ...testCase, ...change };
    const problem = await runTrial(checker, { ...failure, testCase: changed });
    if (problem === failure.problem) testCase = changed;
    return problem === failure.problem;
  }

  await tryChange({ isCounted: false });
  await tryChange({ hasFilePerNode: false });
  for (const erasure of failure.testCase.erasures)
    await tryChange({ erasures: testCase.erasures.filter((other) => other !== erasure) });

  // A shorter run is as healthy as the longer one, so this step adds no erasure.
  for (let step = testCase.run.events.length >> 1; step > 0;) {
    const { header, events } = testCase.run;
    const isShorter =
      step < events.length &&
      (await tryChange({ run: { header, events: events.slice(0, -step) } }));
    if (!isShorter) step >>= 1;
  }

  // A case with a late start may fail with a later one.
  const { run, erasures } = testCase;
  if (erasures.some(({ type }) => type === 'prefix'))
    for (let line = 0, step = run.events.length >> 1; step > 0;) {
      const later = [...erasures, { type: 'prefix', line: line + step } as const];
      if (erase(run, later).events.length > 0 && (await tryChange({ erasures: later })))
        line += step;
      else step >>= 1;
    }
  return { ...failure, testCase };
}
