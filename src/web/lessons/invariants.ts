/** Chooses the invariants that stand beside the picture, and words them plainly. */

import { highestPromise } from '../../../model/history.js';
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import { hasFaultyLearner } from '../run/config.js';
import { type Execution, type Run, executeRun } from '../run/run.js';
import {
  type InvariantStatus,
  type PropertyVerdict,
  propertyVerdicts,
  statusAt,
} from '../run/verdicts.js';

export interface ShownInvariant {
  readonly name: string;
  readonly sentence: string;
  readonly status: InvariantStatus;
  /** The step in which it broke, and why. */
  readonly failure?: { readonly step: number; readonly reason: string } | undefined;
}

/** The links of the safety argument, in its order. A register has its own last two. */
const ARGUMENT: Readonly<Record<string, string>> = {
  QuorumsIntersect: 'Quorums of phases 1 and 2 overlap.',
  OneValuePerBallot: "A ballot's votes are for one value.",
  PromiseKept: 'No vote breaks a promise.',
  PromiseReportsHighestVote: 'A promise reports the highest vote.',
  SafeAt: 'Every proposal is safe.',
  SafeOrigin: 'Every update builds on the last.',
  Agreement: 'At most one value is chosen.',
  NoLostUpdate: 'No update is lost.',
};

const OTHER_SENTENCES: Readonly<Record<string, string>> = {
  DecidedIsChosen: 'Only a chosen value is decided.',
  FreshBallotDecides: 'An undisturbed leader gets a value chosen.',
};

function sentenceOf({ config }: Run, { property: { name, sentence } }: PropertyVerdict): string {
  if (name === 'Agreement' && hasFaultyLearner(config)) return 'At most one value is decided.';
  if (name === 'Agreement' && config.slots) return 'A slot chooses at most one value.';
  if (name === 'OneValuePerBallot' && config.slots) return 'A ballot has one value per slot.';
  return ARGUMENT[name] ?? OTHER_SENTENCES[name] ?? sentence;
}

/** Leaves the formula to the Lab, and what is chosen to the table. */
function reasonOf(
  { steps, names }: Execution,
  { property, firstStep, violationReason }: PropertyVerdict,
): string {
  const step = steps[firstStep! - 1];
  if (property.name !== 'PromiseKept' || step === undefined || !('acceptor' in step.action))
    return violationReason.replace(/ \((must hold|chosen): .*/, '');
  const { acceptor } = step.action;
  const promised = highestPromise(step.before.acceptors[acceptor]!.history);
  return `${names.acceptor(acceptor)} voted below ballot ${names.ballot(promised)}, which it had promised`;
}

/** What a lesson shows besides its goal: nothing before the answer, and then its subject and what breaks. */
export type InvariantScope = 'all' | 'goal' | { readonly subject: string };

export function invariantsAt(run: Run, cursor: number, scope: InvariantScope): ShownInvariant[] {
  const execution = executeRun(run);
  const goal = safetyPropertyNames(execution.protocol).at(-1)!;
  const verdicts = propertyVerdicts(execution).filter(
    ({ property }) => property.kind !== 'possibility',
  );
  const isBroken = (verdict: PropertyVerdict): boolean =>
    statusAt(verdict, verdicts, cursor) === 'broken';
  const firstBroken = verdicts.filter(isBroken).sort((a, b) => a.firstStep! - b.firstStep!)[0];
  const isShown = (verdict: PropertyVerdict): boolean => {
    const { name } = verdict.property;
    if (name === goal || scope === 'goal') return name === goal;
    if (name in ARGUMENT && (scope === 'all' || isBroken(verdict))) return true;
    // Most other invariants only repeat a failure of the argument.
    return verdict === firstBroken || (scope !== 'all' && name === scope.subject);
  };
  const rankOf = ({ property: { name } }: PropertyVerdict): number => {
    const names = Object.keys(ARGUMENT);
    return name in ARGUMENT ? names.indexOf(name) : names.indexOf('Agreement') - 0.5;
  };
  return verdicts
    .filter(isShown)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map((verdict) => ({
      name: verdict.property.name,
      sentence: sentenceOf(run, verdict),
      status: statusAt(verdict, verdicts, cursor),
      failure: isBroken(verdict)
        ? { step: verdict.firstStep!, reason: reasonOf(execution, verdict) }
        : undefined,
    }));
}
