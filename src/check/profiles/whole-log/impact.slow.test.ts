/** Compares the safety impact with the model of membership changes, which shares no code with the search. */

import { expect, it } from 'vitest';
import {
  type MembershipBounds,
  membershipCluster,
} from '../../../../model/whole-log/membership-cluster.js';
import { randomBelow, randomSequence } from '../../../base/random.js';
import { readTraces } from '../../../index.js';
import { traceOfMembershipRun } from '../../../trace/from-membership-run.js';
import type { Trace } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { createImpactBudget } from '../../types/result.js';
import { checkWholeLogEvent } from './check-event.js';
import { findImpactAt } from './impact.js';
import { WholeLogCheckerState } from './state.js';

type Run = Parameters<typeof traceOfMembershipRun>[0];

async function traceOf(run: Run, { activation }: MembershipBounds): Promise<Trace> {
  const lines = traceOfMembershipRun(run, { activation, id: 'run' });
  for await (const trace of readTraces(lines.map((line) => JSON.stringify(line)).join('\n'), 'run'))
    return trace;
  throw new Error('no trace');
}

/** Elections are rare and votes frequent, so that runs commit several changes. */
const WEIGHTS = { elect: 1, append: 2, activate: 2, commit: 3, vote: 4 };
const WEIGHTED_KINDS = Object.entries(WEIGHTS).flatMap(([kind, weight]) =>
  Array<string>(weight).fill(kind),
);

function randomRun(bounds: MembershipBounds, random: ReturnType<typeof randomSequence>): Run {
  const { initial, next } = membershipCluster(bounds);
  const transitions = [];
  for (let state = initial, attempts = 20 + randomBelow(random, 60); attempts > 0; attempts--) {
    const kind = WEIGHTED_KINDS[randomBelow(random, WEIGHTED_KINDS.length)];
    const steps = next(state).filter(({ action }) => action[0]!.kind === kind);
    if (steps.length === 0) continue;
    transitions.push(steps[randomBelow(random, steps.length)]!);
    state = transitions.at(-1)!.next;
  }
  return { start: initial, transitions };
}

/** Rewrites an event as etcd traces it, which gives no positions of changes. */
function withoutPositions(event: TraceEvent): TraceEvent[] {
  if (event.kind !== 'configure') return [event];
  const { from: _, ...rest } = event;
  return event.pending === true ? [] : [rest];
}

const RUN_COUNT = 40;
const LIMITS = { 'whole-log-steps': 200 };

it.each([
  { activation: 'append', changes: 'any', hasPositions: true },
  { activation: 'commit', changes: 'any', hasPositions: true },
  { activation: 'commit', changes: 'single', hasPositions: false },
  { activation: 'stop-sign', changes: 'any', hasPositions: true },
] as const)(
  `no counterexample continues a correct run (A=4, %j, ${RUN_COUNT} random runs)`,
  async ({ hasPositions, ...design }) => {
    const random = randomSequence(42);
    for (let index = 0; index < RUN_COUNT; index++) {
      const bounds = { ...design, acceptors: 4, members: 3 + (index % 2), ballots: 8, length: 8 };
      const run = randomRun(bounds, random);
      if (run.transitions.length === 0) continue;
      const { header, events: tracedEvents } = await traceOf(run, bounds);
      const events = tracedEvents.flatMap(({ event }) =>
        hasPositions ? [event] : withoutPositions(event),
      );
      const checkerState = new WholeLogCheckerState(header);
      for (const [position, event] of events.entries())
        checkWholeLogEvent(checkerState, event, position + 2);
      const impact = findImpactAt(checkerState, events.at(-1), createImpactBudget(LIMITS), LIMITS);
      expect([index, impact.kind]).not.toEqual([index, 'disagreement']);
    }
  },
);
