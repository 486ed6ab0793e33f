/** Relates a step of a run to the algorithm: which parts it follows, and which are broken. */

import { withoutSpoilers, type PlaybackRow } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { enabledMutants } from '../run/config.js';
import type { RunAction } from '../run/run-action.js';
import { type Run, executeRun } from '../run/run.js';
import { propertyVerdicts } from '../run/verdicts.js';
import { type PartName, algorithmOf } from './algorithm.js';

interface Requirement {
  readonly kind: 'Rule' | 'Invariant';
  readonly name: string;
  readonly sentence: string;
  /** Says how the run breaks the requirement, or is null if it does not. */
  readonly failure: string | null;
}

export interface PartAtStep {
  readonly name: string;
  readonly text: string;
  readonly isCurrent: boolean;
  readonly requirements: readonly Requirement[];
}

interface AlgorithmAtStep {
  readonly title: string;
  /** Says how the step, or else the run, departs from the algorithm. */
  readonly departures: readonly string[];
  readonly parts: readonly PartAtStep[];
}

const PART_BY_ACTION: Readonly<Record<RunAction['kind'], PartName>> = {
  lose: 'Quorums',
  copy: 'Quorums',
  down: 'Storage',
  wipe: 'Storage',
  leaderDown: 'Quorums',
  leaderUp: 'Quorums',
  cut: 'Quorums',
  mend: 'Quorums',
  prepare: 'Phase 1a',
  promise: 'Phase 1b',
  accept: 'Phase 2a',
  vote: 'Phase 2b',
  learn: 'Learning',
  crash: 'Storage',
  act: 'Storage',
};

function partsOfStep({ kind }: RunAction, { shape, outcomes }: PlaybackRow): PartName[] {
  // An acceptor that checks its promise and votes in separate steps votes in an internal step.
  const part = PART_BY_ACTION[shape === 'vote' ? 'vote' : kind];
  return outcomes.length > 0 ? [part, 'Learning'] : [part];
}

/** `hidesFaults` leaves out everything that tells a faulty run from a correct one. */
export function algorithmAt(run: Run, cursor: number, hidesFaults: boolean): AlgorithmAtStep {
  const { title, parts } = algorithmOf(run.config);
  const playback = playbackOfRun(run);
  const row = (hidesFaults ? withoutSpoilers(playback, cursor) : playback).rows[cursor - 1];
  const currentParts: readonly string[] =
    row === undefined ? ['Quorums'] : partsOfStep(run.actions[cursor - 1]!, row);
  const mutants = hidesFaults ? [] : enabledMutants(run.config);
  const verdicts = propertyVerdicts(executeRun(run));
  const failureOfRule = (id: string): string | null => {
    if (row?.fault?.rule === id) return 'violated in this step';
    return mutants.some(({ rule }) => rule === id) ? 'not enforced' : null;
  };
  const judgeInvariant = (name: string): Requirement => {
    const { property, firstStep } = verdicts.find((verdict) => verdict.property.name === name)!;
    const isViolated = !hidesFaults && firstStep !== null && firstStep <= cursor;
    const when = firstStep === 0 ? 'from the start' : `in step ${firstStep}`;
    return {
      kind: 'Invariant',
      name,
      sentence: property.sentence,
      failure: isViolated ? `violated ${when}` : null,
    };
  };
  return {
    title,
    departures:
      row?.fault === undefined
        ? mutants.map(
            (mutant) =>
              `${mutant.breaks === 'nothing' || mutant.role === 'legitimate' ? 'Safe variant' : 'Bug'} in this run: ${mutant.title}.`,
          )
        : [`Wrong in this step: ${row.fault.text}.`],
    parts: Object.entries(parts).map(([name, { text, rules, invariants }]) => ({
      name,
      text,
      isCurrent: currentParts.includes(name),
      requirements: [
        ...rules.map(({ id, sentence }): Requirement => ({
          kind: 'Rule',
          name: id,
          sentence,
          failure: failureOfRule(id),
        })),
        ...invariants.map(judgeInvariant),
      ],
    })),
  };
}
