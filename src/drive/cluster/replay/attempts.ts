/**
 * Runs a saved schedule, first as it stands. If the nodes depart from it and do not fail, it is
 * adapted to them. Nothing tells which of their timeouts have changed, so that is tried in several
 * manners. Each run has only faults that a search could have chosen, so a failure in it counts.
 */

import { isSameJson } from '../../../base/objects.js';
import type { NodeAction, Schedule } from '../../../schedule/schedule.js';
import type { ClusterHarness, ClusterRun, SearchSetup } from '../harness/harness.js';
import type { ReplayFit } from '../report/facts.js';
import { stepsOf } from '../run/steps.js';
import { AdaptedRun } from '../shrink/adapted-run.js';
import { kindOf } from '../shrink/message-format.js';
import { classifyFailure } from '../triage/failures.js';
import { type Manner, Adaptation } from './adaptation.js';

export interface Attempt {
  readonly run: ClusterRun;
  readonly pace: number;
  /** For each saved action, the action that was performed in its place, if any. */
  readonly counterparts: readonly (NodeAction | undefined)[];
}

const MANNERS: readonly Manner[] = [
  { pace: 1, insists: false },
  { pace: 3 / 2, insists: false },
  { pace: 2 / 3, insists: false },
  { pace: 1, insists: true },
  { pace: 3 / 2, insists: true },
  { pace: 9 / 4, insists: true },
  { pace: 4 / 9, insists: true },
];

/** With other timeouts, another node may win the first election. Another seed can undo that. */
const OTHER_SEEDS = 8;

/** A harmless deviation may accompany the failure for which the schedule was saved. */
const hasFailed = ({ run }: Attempt): boolean =>
  ![null, 'deviation'].includes(classifyFailure(run));

type SavedRun = Pick<Schedule, 'actions' | 'steps'>;

type Player = AdaptedRun | Adaptation;

/** Notes for each kind of message whether a timer has sent it. A write may wait for its connection. */
function noteSenders(
  { performedSteps, sentMessages }: Player,
  sentByTimers: Map<unknown, boolean>,
): void {
  const steps = new Map(performedSteps.map((step) => [step.id, step]));
  for (const { message, origin } of sentMessages) {
    let sender = steps.get(origin);
    while (sender?.received?.isUpkeep) sender = steps.get(sender.received.origin);
    const kind = kindOf(message);
    if (kind !== undefined && sentByTimers.get(kind) !== true)
      sentByTimers.set(kind, sender?.action.do === 'fire');
  }
}

/** Returns the attempts, beginning with the exact one. Throws DriverError. */
export async function attemptSchedule(
  harness: ClusterHarness,
  saved: SavedRun,
  setup: SearchSetup,
): Promise<Attempt[]> {
  const { actions } = saved;
  const sentByTimers = new Map<unknown, boolean>();
  async function attempt(player: Player, pace = 1, seed = setup.seed): Promise<Attempt> {
    // A shorter calm start could let faults strike while the nodes join.
    const calm = setup.calmMs && { calmMs: Math.ceil(setup.calmMs * Math.max(1, pace)) };
    const run = await harness.run((cluster) => player.actionsFor(cluster), 'none', true, {
      ...setup,
      ...calm,
      seed,
    });
    noteSenders(player, sentByTimers);
    const performed = new Map(player.performedSteps.map(({ id, action }) => [id, action]));
    // A liveness check that passes at once takes no step.
    const counterparts = actions.map((action, id) =>
      action.do === 'quiet' ? action : performed.get(id),
    );
    return { run, counterparts, pace };
  }
  const steps = actions.map((action, id) => ({ id, action }));
  const attempts = [await attempt(new AdaptedRun(steps, 'saved'))];
  if (findDeparture(saved, attempts[0]!) === undefined) return attempts;
  const adapt = async (manner: Manner, seed?: number): Promise<void> => {
    if (hasFailed(attempts.at(-1)!)) return;
    attempts.push(await attempt(new Adaptation(actions, manner, sentByTimers), manner.pace, seed));
  };
  const hasWaits = actions.some((action) => action.do === 'fire' || action.do === 'wait');
  for (const manner of MANNERS) if (manner.pace === 1 || hasWaits) await adapt(manner);
  for (let count = 1; count <= OTHER_SEEDS; count++) {
    const closest = closestOf(attempts);
    if (countMatched(closest) === actions.length) break;
    await adapt(
      { pace: closest.pace, insists: false },
      (setup.seed + count * setup.nodes) % 2 ** 31,
    );
  }
  return attempts;
}

/** Returns the attempt that the report is about: the first with the worst result. */
export const worstOf = (attempts: readonly Attempt[]): Attempt =>
  attempts.find(hasFailed) ??
  attempts.find(({ run }) => classifyFailure(run) !== null) ??
  attempts[0]!;

const countMatched = ({ counterparts }: Attempt): number =>
  counterparts.filter((action) => action !== undefined).length;

export const closestOf = (attempts: readonly Attempt[]): Attempt =>
  attempts.reduce((best, each) => (countMatched(each) > countMatched(best) ? each : best));

/**
 * Returns the number of the first action that was skipped or changed, or at which a node has sent
 * more or fewer messages than the schedule's recording shows.
 */
export function findDeparture(
  { actions, steps }: SavedRun,
  { run, counterparts }: Attempt,
): number | undefined {
  const own = steps && stepsOf(run.cluster, run.actions).steps;
  const index = counterparts.findIndex(
    (action, at) =>
      !isSameJson(actions[at], action ?? null) ||
      (steps?.[at]?.out?.length ?? 0) !== (own?.[at]?.out?.length ?? 0),
  );
  return index < 0 ? undefined : index + 1;
}

export function countMatches(actions: readonly NodeAction[], attempt: Attempt): ReplayFit {
  const matched = countMatched(attempt);
  const changed = attempt.counterparts.filter(
    (action, index) =>
      action !== undefined && 'message' in action && !isSameJson(action, actions[index]),
  ).length;
  return { matched, changed, skipped: actions.length - matched };
}
