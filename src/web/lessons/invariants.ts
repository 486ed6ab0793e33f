/** Chooses the invariants that stand beside the picture, and words them plainly. */

import { highestPromise } from '../../../model/history.js';
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import { hasFaultyLearner } from '../run/config.js';
import { type Run, executeRun } from '../run/run.js';
import {
  type InvariantStatus,
  type PropertyVerdict,
  propertyVerdicts,
  statusAt,
} from '../run/verdicts.js';
import type { ProofLink } from './lesson.js';

export interface ShownInvariant {
  readonly name: string;
  /** What holds, or once it is broken, what went wrong. */
  readonly sentence: string;
  readonly status: InvariantStatus;
  /** The step in which it broke, and the details that the sentence leaves out, if any. */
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

/** What went wrong, for an invariant whose reason is too long to lead with. */
const BREACHES: Readonly<Record<string, string>> = {
  QuorumsIntersect: 'Two quorums do not overlap.',
  PromiseReportsHighestVote: 'A promise misreports a vote.',
  SafeAt: 'A proposal is unsafe.',
  SafeOrigin: 'An update builds on a stale value.',
  NoLostUpdate: 'An update is lost.',
  DecidedIsChosen: 'A decided value is not chosen.',
  FreshBallotDecides: 'An undisturbed leader fails.',
  ReadIsChosen: 'A read returns an unchosen value.',
};

const countOf = (count: number, noun: string): string => `${count} ${noun}${count > 1 ? 's' : ''}`;

const mayDecideUnchosen = (config: Run['config']): boolean =>
  hasFaultyLearner(config) || Boolean(config.origin?.decided.length);

function sentenceOf({ config }: Run, { property: { name, sentence } }: PropertyVerdict): string {
  if (name === 'Agreement' && mayDecideUnchosen(config)) return 'At most one value is decided.';
  if (name === 'Agreement' && config.slots) return 'A slot chooses at most one value.';
  if (name === 'OneValuePerBallot' && config.slots) return 'A ballot has one value per slot.';
  return ARGUMENT[name] ?? OTHER_SENTENCES[name] ?? sentence;
}

/** Leaves the formula to the Lab, and what is chosen to the table. */
function reasonOf(run: Run, { property, firstStep, violationReason }: PropertyVerdict): string {
  const { steps, names } = executeRun(run);
  const { quorums, acceptors, origin } = run.config;
  // The model's example of two such quorums need not be the pair that the run uses.
  if (property.name === 'QuorumsIntersect' && quorums !== 'majority' && origin === undefined)
    return `among ${acceptors} acceptors, ${countOf(quorums[0], 'promise')} can miss ${countOf(quorums[1], 'vote')}`;
  if (property.name === 'Agreement' && !mayDecideUnchosen(run.config))
    return violationReason.replace(/decided \(chosen: .*/, 'chosen');
  const step = steps[firstStep! - 1];
  if (property.name !== 'PromiseKept' || step === undefined || !('acceptor' in step.action))
    return violationReason.replace(/ \((must hold|chosen): .*/, '');
  const { acceptor } = step.action;
  const promised = highestPromise(step.before.acceptors[acceptor]!.history);
  return `${names.acceptor(acceptor)} voted below ballot ${names.ballot(promised)}, which it had promised`;
}

/** What a lesson shows besides its goal: nothing before the answer, and then its subject and what breaks. */
export type InvariantScope = 'all' | 'goal' | { readonly subject: string };

function describeFailure(
  run: Run,
  verdict: PropertyVerdict,
): Pick<ShownInvariant, 'sentence' | 'failure'> {
  const [step, reason] = [verdict.firstStep!, reasonOf(run, verdict)];
  const breach = BREACHES[verdict.property.name];
  // A reason may start with the name of a node or a value, which keeps its case.
  const sentence = `${reason.replace(/^(a|an|the|no|ballot) /, (word) => word[0]!.toUpperCase() + word.slice(1))}.`;
  return { sentence: breach ?? sentence, failure: { step, reason: breach ? reason : '' } };
}

/** `proof` holds the links of a lesson's proof so far, which are shown whatever the scope. */
export function invariantsAt(
  run: Run,
  cursor: number,
  scope: InvariantScope,
  proof: readonly ProofLink[] = [],
): ShownInvariant[] {
  const execution = executeRun(run);
  const goal = safetyPropertyNames(execution.protocol).at(-1)!;
  const verdicts = propertyVerdicts(execution).filter(
    ({ property }) => property.kind !== 'possibility',
  );
  const isBroken = (verdict: PropertyVerdict): boolean =>
    statusAt(verdict, verdicts, cursor) === 'broken';
  const firstBroken = verdicts.filter(isBroken).sort((a, b) => a.firstStep! - b.firstStep!)[0];
  const claimOf = ({ property }: PropertyVerdict): string | undefined =>
    proof.find(({ invariant }) => invariant === property.name)?.claim;
  const isShown = (verdict: PropertyVerdict): boolean => {
    if (claimOf(verdict) !== undefined) return true;
    const { name } = verdict.property;
    if (name === goal || scope === 'goal') return name === goal;
    if (name === 'ChosenWasAskedFor') return true;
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
      status: statusAt(verdict, verdicts, cursor),
      ...(isBroken(verdict)
        ? describeFailure(run, verdict)
        : { sentence: claimOf(verdict) ?? sentenceOf(run, verdict) }),
    }));
}
