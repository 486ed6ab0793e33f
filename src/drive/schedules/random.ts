/** Random schedules, seeded, and shrunk by fast-check. */
import type { Arbitrary } from 'fast-check';
import type { Lab, Ran } from '../cluster/lab.js';
import type { Step, Phase } from './phases.js';
import { chosen, courseOf, phases } from './phases.js';
import { Situations, Trail } from './situations.js';

interface Plan {
  /** Below 0: the run begins at the beginning; otherwise in a situation in which few were. */
  readonly from: number;
  readonly phases: readonly Phase[];
  /** The node that clients ask first. */
  readonly turn: number;
  /** The node that is left alone in the end. */
  readonly last: number;
}

/** Without bias: fast-check would draw the ends of each range most often, and runs would be much alike. */
async function plans(nodes: number, actions: number): Promise<Arbitrary<Plan>> {
  const { default: fc } = await import('fast-check');
  return fc.noBias(
    fc.record({
      from: fc.integer({ min: -LOTS / 4, max: LOTS - 1 }),
      phases: await phases(nodes, actions),
      turn: fc.nat(nodes - 1),
      last: fc.nat(nodes - 1),
    }),
  );
}

const LOTS = 2 ** 20;

async function runPlan(lab: Lab, plan: Plan, situations: Situations): Promise<Ran> {
  const cluster = await lab.fresh();
  const [trail, visited] = [new Trail(), new Set<string>()];
  if (plan.from >= 0)
    for (const action of situations.wayTo(plan.from / LOTS)) await cluster.apply(action as Step);
  const { turn } = plan;
  for (const { likely, steps } of plan.phases) {
    const course = courseOf(cluster, likely, turn);
    for (const step of steps) {
      const action =
        cluster.performed.length < lab.options.actions && cluster.journal.split === undefined
          ? chosen(cluster, lab, course, step)
          : null;
      if (action === null) break;
      await cluster.apply(action);
      situations.note(cluster, trail, visited);
    }
  }
  return lab.finish(cluster, lab.nodes[plan.last] ?? null);
}

/** Where random runs begin, and how many there may be. */
export interface Round {
  readonly seed: number;
  readonly runs: number;
}

export interface RandomResult {
  /** Runs before the first that is wrong, that one included. */
  readonly runs: number;
  /** The first wrong run, and what fast-check made of it. */
  readonly first: Ran | null;
  readonly wrong: Ran | null;
}

/** Tells of a run of a search whether it is wrong, and of a smaller one whether it still is. */
export interface Searching {
  readonly isWrong: (ran: Ran) => Promise<boolean>;
  /** Asked before each run, as `isLate` is: what was looked for has been found by the way. */
  readonly isOver: () => boolean;
  readonly isStillWrong: (first: Ran, ran: Ran) => boolean;
  readonly progress: (text: string) => void;
}

/** Runs until one is wrong, and shrinks that. Throws DriverError. */
export async function runRandom(
  lab: Lab,
  { seed, runs }: Round,
  { isWrong, isOver, isStillWrong, progress }: Searching,
): Promise<RandomResult> {
  const { default: fc } = await import('fast-check');
  const { nodes, actions, shrinkRuns, isLate } = lab.options;
  let [first, smallest]: [Ran | null, Ran | null] = [null, null];
  let [done, shrinking] = [0, 0];
  let failure: unknown;
  const situations = new Situations();
  const property = fc.asyncProperty(await plans(nodes, actions), async (plan) => {
    // What was asked for is done: fast-check is let go through what is left quickly.
    if (
      failure !== undefined ||
      isLate() ||
      isOver() ||
      (smallest !== null && shrinking >= shrinkRuns)
    )
      return true;
    try {
      progress(
        smallest === null
          ? `${++done} random schedules`
          : `making a schedule smaller: ${++shrinking} runs`,
      );
      const ran = await runPlan(lab, plan, situations);
      if (!(first === null ? await isWrong(ran) : isStillWrong(first, ran))) return true;
      first ??= ran;
      situations.freeze();
      smallest = ran;
      return false;
    } catch (error) {
      failure = error;
      return true;
    }
  });
  await fc.check(property, { numRuns: runs, seed });
  if (failure !== undefined) throw failure as Error;
  return { runs: done, first, wrong: smallest };
}
