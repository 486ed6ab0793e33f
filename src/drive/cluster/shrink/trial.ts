/** A finished trial: its cost, and the plan from which shorter trials remove steps. */

import type { Finding } from '../../../check/rules/finding.js';
import { listFaults } from '../../../schedule/machine-faults.js';
import { type NodeAction, cutOf, keepsWrites, ticksOf } from '../../../schedule/schedule.js';
import type { ClusterRun } from '../harness/harness.js';
import type { AdaptedRun } from './adapted-run.js';
import { Forecast } from './forecast.js';
import { countDerivable } from './outline.js';
import { mergeTicks } from './plan.js';
import { type PerformedStep, type Step, isOutline } from './step.js';

/** Up to this length, a run needs no outline, and trying each step gains more than random cuts do. */
export const SHORT_SCHEDULE_STEPS = 50;

/** A program's fault is worth replacing by several ordinary steps, such as a timeout for each peer. */
const FAULT_COST = 10;

/** A tick, heartbeat or segment that an outline leaves to its run. */
const DERIVED_COST = 0.1;

/** On a FIFO link a loss may replace a delivery, and a plain crash may replace any other. */
function costOfAction(action: NodeAction): number {
  const faultCost = FAULT_COST * listFaults(action).length + DERIVED_COST * (ticksOf(action) - 1);
  if (cutOf(action) !== undefined) return 2.5 + faultCost;
  if (keepsWrites(action)) return 1.25;
  return action.do === 'drop' ? 0.5 : 1 + faultCost;
}

/** Only two costs that agree in `isOutlined` can be compared. */
export function costOf(
  { cluster }: ClusterRun,
  steps: readonly PerformedStep[],
  isOutlined: boolean,
): number {
  const whole = steps.reduce(
    (cost, { action }) => cost + costOfAction(action),
    cluster.nodes.length,
  );
  return isOutlined ? whole - (1 - DERIVED_COST) * countDerivable(steps) : whole;
}

export class FailingTrial {
  /** One step for each action. */
  readonly performedSteps: readonly PerformedStep[];
  readonly isOutlined: boolean;
  readonly steps: readonly Step[];
  readonly cost: number;
  readonly forecast: Forecast;

  /** The original run may have needless losses, which only a trial can remove, so it `keepsLosses`. */
  constructor(
    readonly run: ClusterRun,
    { performedSteps, performedPlan, sentMessages }: AdaptedRun,
    keepsLosses: boolean,
  ) {
    this.performedSteps = performedSteps;
    this.isOutlined = isOutline(performedPlan) && performedSteps.length > SHORT_SCHEDULE_STEPS;
    this.steps = this.isOutlined ? performedPlan : keepsLosses ? performedSteps : this.plainPlan;
    this.cost = costOf(run, performedSteps, this.isOutlined);
    this.forecast = new Forecast(
      this.steps,
      this.isOutlined
        ? sentMessages.map((sent) => ({ ...sent, origin: sent.plannedOrigin }))
        : sentMessages,
    );
  }

  /** A FIFO link loses messages as needed, so only a liveness phase depends on explicit losses. */
  get plainPlan(): readonly Step[] {
    if (this.isOutlined) return this.steps;
    const keepsLosses = this.run.stuckNode !== null;
    return mergeTicks(
      this.performedSteps.filter(({ action }) => keepsLosses || action.do !== 'drop'),
    );
  }

  /** Returns the id of the planned step to which an action belongs. */
  idOfAction(index: number): number | undefined {
    const step = this.performedSteps.at(index);
    return this.isOutlined ? step?.plannedId : step?.id;
  }

  idOfEvent(line: number): number | undefined {
    return this.idOfAction(this.run.cluster.recorder.stepOf({ line } as Finding));
  }
}
