/**
 * Correct runs of Multi-Paxos, registers and whole logs. These models are too large for the search
 * of coverage-entries.ts, so a few random walks are selected that together take every kind of step.
 */

import { isDeepStrictEqual } from 'node:util';
import { log } from '../../model/log.js';
import type { ProtocolStep } from '../../model/protocol.js';
import { register } from '../../model/register.js';
import { type RandomNumbers, randomBelow, randomSequence } from '../base/random.js';
import type { ProtocolRun } from '../engine/general/protocol.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type TracedModel, tracedSynod, tracedWholeLog } from './traced-model.js';

const CANDIDATE_WALKS = 60;
const MAX_STEPS = 30;
/** Refusals and restarts change no state and are nearly always enabled, so they are rationed. */
const STEPS_PER_IDLE_STEP = 5;

function walk<S, A>(
  { initial, next }: TracedModel<S, A>,
  random: RandomNumbers,
): ProtocolRun<S, A> {
  const transitions: ProtocolStep<S, A>[] = [];
  for (let count = 1; count <= MAX_STEPS; count++) {
    const state = transitions.at(-1)?.next ?? initial;
    const mayIdle = count % STEPS_PER_IDLE_STEP === 0;
    const steps = next(state).filter((step) => mayIdle || !isDeepStrictEqual(step.next, state));
    if (steps.length === 0) break;
    transitions.push(steps[randomBelow(random, steps.length)]!);
  }
  return { start: initial, transitions };
}

/** Steps are of one kind if their events differ only in nodes and values. */
const stepKindOf = (event: TraceEvent): string =>
  JSON.stringify(event, ['kind', 'ballot', 'of', 'votes', 'last']);

function entriesOf<S, A>(name: string, model: TracedModel<S, A>): CorpusEntry[] {
  const random = randomSequence(1);
  let candidates = Array.from({ length: CANDIDATE_WALKS }, () => {
    const run = walk(model, random);
    const [, ...events] = model.traceOf(run, name);
    return { run, newKinds: [...new Set(events.map(stepKindOf))] };
  });
  const entries: CorpusEntry[] = [];
  for (;;) {
    const best = candidates.reduce((a, b) => (b.newKinds.length > a.newKinds.length ? b : a));
    if (best.newKinds.length === 0) return entries;
    const id = `run-${name}-${entries.length + 1}`;
    entries.push({
      id,
      about: 'a correct run of the model, from a set that together takes every kind of step',
      lines: model.traceOf(best.run, id),
      bounds: model.bounds,
      expectedVerdict: 'conforms',
    });
    candidates = candidates.map(({ run, newKinds }) => ({
      run,
      newKinds: newKinds.filter((kind) => !best.newKinds.includes(kind)),
    }));
  }
}

export const walkEntries = (): CorpusEntry[] => [
  ...entriesOf('multi', tracedSynod(log(3, 2, 2, 2))),
  ...entriesOf('register', tracedSynod(register(3, 2))),
  ...(['entry', 'history'] as const).flatMap((stamp) =>
    entriesOf(`whole-log-${stamp}`, tracedWholeLog({ stamp, acceptors: 3, ballots: 2, length: 2 })),
  ),
];
