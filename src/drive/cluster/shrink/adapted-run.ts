/**
 * Runs a schedule from which actions were removed. One request fewer changes the slots and ballots
 * in all later messages, so a message is identified here by the step that sent it, not by its
 * content. The run supplies the ticks, heartbeats and segments that an outline leaves out, and
 * records the exact actions, which replay like any other schedule.
 *
 * A saved schedule is first run in the same way on nodes whose code has changed.
 */

import { actingNode } from '../../../schedule/schedule.js';
import type { DrivenCluster } from '../run/cluster.js';
import { type Matching, Matcher } from './matching.js';
import { type Actions, Performer } from './performer.js';
import {
  type OnMessage,
  type PerformedStep,
  type SentMessage,
  type Step,
  isOutline,
} from './step.js';
import { Waits } from './waits.js';

export class AdaptedRun {
  /** The planned steps that were possible, with their exact messages. */
  readonly performedPlan: Step[] = [];
  private readonly matcher: Matcher;
  private performer!: Performer;

  constructor(
    private readonly plannedSteps: readonly Step[],
    private readonly matching: Matching,
  ) {
    this.matcher = new Matcher(plannedSteps, matching);
  }

  /** One step for each action. */
  get performedSteps(): readonly PerformedStep[] {
    return this.performer.steps;
  }

  get sentMessages(): readonly SentMessage[] {
    return this.performer.sent;
  }

  /** Yields the actions for a new cluster. The caller performs each before it asks for the next. */
  *actionsFor(cluster: DrivenCluster): Actions {
    const { plannedSteps, matching, matcher } = this;
    const unusedId = plannedSteps.reduce((id, step) => Math.max(id, step.id + 1), 0);
    const performer = (this.performer = new Performer(cluster, unusedId));
    const substitutesTimers = ['substitute', 'burst'].includes(matching) || isOutline(plannedSteps);
    const waits = new Waits(performer, matcher, substitutesTimers);
    for (const [index, step] of plannedSteps.entries()) {
      const { id, action, routine, wait } = step;
      const sentCount = performer.sent.length;
      performer.plannedId = id;
      const actions =
        'message' in action
          ? this.attemptOnMessage(step, action, index)
          : this.recording(step, this.attemptAtNode(waits, step));
      yield* step.timesOut ? waits.withTimeouts(actingNode(action)!, actions) : actions;
      if (routine === undefined || wait !== undefined) continue;
      const routes = routine.union(matcher.dialsFor(id));
      yield* performer.pass(performer.sent.slice(sentCount), routes, matcher.isPlanned);
    }
  }

  /** The step is recorded first, because the generator is not resumed if the step ends the run. */
  private *recording(step: Step, actions: Actions): Actions {
    const stepCount = this.performedSteps.length;
    this.performedPlan.push(step);
    yield* actions;
    if (this.performedSteps.length === stepCount) this.performedPlan.pop();
  }

  private *attemptAtNode(waits: Waits, step: Step): Actions {
    const { id, action, wait } = step;
    if (action.do !== 'fire') yield* this.performer.perform({ id, action });
    else yield* wait === undefined ? waits.tick(step, action) : waits.wait(step, action, wait);
  }

  private *attemptOnMessage(step: Step, action: OnMessage, index: number): Actions {
    const { performer, matcher } = this;
    const messages = performer.links.on(action);
    let match = matcher.find(index, messages);
    if (match === undefined && step.routine) {
      yield* performer.connect(action, matcher.isPlanned);
      match = matcher.find(index, messages);
    }
    if (match === undefined) return;
    const { plannedOrigin: origin } = match;
    const isBurst = this.matching === 'burst' && action.do === 'deliver';
    for (const sent of isBurst
      ? messages.filter((each) => each.plannedOrigin === origin)
      : [match]) {
      const { from, to, message, isUpkeep = false } = sent;
      const id = sent === match ? step.id : performer.newId();
      const exact = { ...(sent === match ? action : { do: action.do }), from, to, message };
      yield* this.recording(
        { ...step, id, origin, isUpkeep, action: exact },
        this.performOn(sent, exact, id),
      );
    }
  }

  private *performOn(sent: SentMessage, action: OnMessage, id: number): Actions {
    if (isOutline(this.plannedSteps) && action.do === 'deliver')
      yield* this.performer.clearWayFor(sent, this.matcher.isPlanned);
    yield* this.performer.performOn(sent, action, id);
  }
}
