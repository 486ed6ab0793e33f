/**
 * The panel shown above a run that the user builds outside a lesson. It holds the challenge text,
 * the mutant selector and the buttons that switch between alternative runs.
 */
import { mutantNamed } from '../../../model/mutants/mutants.js';
import {
  CHALLENGE_MUTANT_IDS,
  runOfChallenge,
  shortestCounterexampleLength,
  stepsToDisagreement,
} from '../lessons/challenge.js';
import type { Run } from '../run/run.js';
import { openRun } from './flow.js';
import type { PageCommand, PageState } from './page-state.js';
import { currentRun } from './page-state.js';

export function CustomRunPanel({
  state,
  dispatch,
}: {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
}) {
  const run = currentRun(state);
  const { origin, mutants, isRegister } = run.config;
  return (
    <section class="ask own" aria-labelledby="own-title">
      <h1 id="own-title">Your own run</h1>
      <div class="words" aria-live="polite">
        <p>{describeChallenge(run, state.cursor)}</p>
      </div>
      <div class="runs">
        {state.branches.length > 1 && (
          <BranchSwitcher
            branchCount={state.branches.length}
            branch={state.branch}
            switchBranch={(offset) => dispatch({ kind: 'branch', by: offset })}
          />
        )}
        {origin !== undefined ? (
          <button type="button" onClick={() => dispatch({ kind: 'goBack' })}>
            Back to the log
          </button>
        ) : (
          <>
            {!isRegister && (
              <select
                aria-label="the rule that is dropped"
                value={shortestCounterexampleLength(run.config) === null ? '' : mutants[0]}
                onChange={({ currentTarget: { value } }) =>
                  dispatch(openRun(value === '' ? undefined : runOfChallenge(value)))
                }
              >
                <option value="">{mutants.length === 0 ? 'drop a rule' : 'every rule kept'}</option>
                {CHALLENGE_MUTANT_IDS.map((id) => (
                  <option key={id} value={id}>
                    {shortMutantTitle(id)}
                  </option>
                ))}
              </select>
            )}
            <button
              type="button"
              disabled={run.actions.length === 0}
              onClick={() => dispatch({ kind: 'clear' })}
            >
              Start again
            </button>
          </>
        )}
      </div>
    </section>
  );
}

const shortMutantTitle = (id: string): string => mutantNamed(id)!.title.replace(/:.*/, '');

function describeChallenge(run: Run, cursor: number): string {
  const { origin, mutants, isRegister } = run.config;
  if (origin !== undefined)
    return (
      `This run goes on from ${origin.title}, with everybody correct from there ` +
      'on.' +
      ((origin.violatedRules ?? []).length === 0
        ? ''
        : ` Broken before: ${[...new Set(origin.violatedRules)].join(', ')}.`)
    );
  const [stepCount, shortestLength] = [
    stepsToDisagreement(run, cursor),
    shortestCounterexampleLength(run.config),
  ];
  if (stepCount !== null && shortestLength !== null)
    return (
      `Two values are chosen, in ${stepCount} steps. ` +
      (stepCount <= shortestLength
        ? 'No run is shorter.'
        : `The shortest run has ${shortestLength}: can you find it?`)
    );
  if (shortestLength !== null)
    return (
      `One rule is dropped: ${shortMutantTitle(mutants[0]!)}. Can you get two ` +
      `values chosen? The shortest run has ${shortestLength} steps.`
    );
  return (
    'Pick what happens next. Messages may come late, twice or never: can you ' +
    (isRegister
      ? 'lose an update? If not, drop a rule in the lab'
      : 'get two values chosen? If not, drop a rule') +
    '.'
  );
}

const BranchSwitcher = ({
  branchCount,
  branch,
  switchBranch,
}: {
  readonly branchCount: number;
  readonly branch: number;
  readonly switchBranch: (offset: number) => void;
}) => (
  <span class="branches">
    <button type="button" onClick={() => switchBranch(-1)} aria-label="the branch before">
      [
    </button>
    <span>
      branch {branch + 1} of {branchCount}
    </span>
    <button type="button" onClick={() => switchBranch(1)} aria-label="the branch after">
      ]
    </button>
  </span>
);
