/**
 * The panel beside a run that the user builds outside a lesson. It holds the challenge text,
 * the mutant selector and the buttons that switch between alternative runs.
 */

import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import { plural } from '../../base/base.js';
import {
  CHALLENGE_MUTANT_IDS,
  runOfChallenge,
  shortestCounterexampleLength,
  stepsToDisagreement,
  withChallenge,
} from '../lessons/challenge.js';
import { violationsUpTo } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import type { Run } from '../run/run.js';
import { standstillOf } from './flow.js';
import { type PageCommand, type PageState, currentRun } from './page-state.js';

export function CustomRunPanel({
  state,
  dispatch,
}: {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
}) {
  const run = currentRun(state);
  const { origin, mutants } = run.config;
  const standstill = standstillOf(state);
  return (
    <section class="task own" aria-labelledby="own-title">
      <h1 id="own-title">Playground</h1>
      <div class="words" aria-live="polite">
        <p>{describeChallenge(run, state.cursor)}</p>
        {standstill && (
          <p>
            <strong>{standstill.reason}</strong>
          </p>
        )}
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
          <button
            type="button"
            disabled={state.sourceTrace === null}
            onClick={() => dispatch({ kind: 'goBack' })}
          >
            Back to the trace
          </button>
        ) : (
          <>
            {offersBugs(run.config) && (
              <select
                aria-label="Bug to add"
                value={mutants[0] ?? ''}
                onChange={({ currentTarget: { value } }) =>
                  dispatch({
                    kind: 'configure',
                    config:
                      value === ''
                        ? { ...run.config, mutants: [] }
                        : withChallenge(run.config, value),
                  })
                }
              >
                <option value="">{mutants.length === 0 ? 'Add a bug' : 'No bug'}</option>
                {[...new Set([...CHALLENGE_MUTANT_IDS, ...mutants])].map((id) => (
                  <option key={id} value={id} disabled={!isChallenge(id)}>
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
              Start over
            </button>
          </>
        )}
      </div>
    </section>
  );
}

/** The challenges' bugs are those of single-decree Paxos. */
const offersBugs = ({ isRegister, slots }: Run['config']): boolean => !isRegister && !slots;

const isChallenge = (id: string): boolean => CHALLENGE_MUTANT_IDS.some((known) => known === id);

function shortMutantTitle(id: string): string {
  const mutant = mutantNamed(id) ?? LOG_MUTANTS.find((candidate) => candidate.id === id)!;
  return mutant.title.replace(/(:|, so ).*/, '');
}

function describeDiskLoss(run: Run, cursor: number): string {
  const playback = playbackOfRun(run);
  const hasForgotten = playback.rows
    .slice(0, cursor)
    .some(({ isCause }, index) => isCause && run.actions[index]!.kind === 'wipe');
  if (!hasForgotten)
    return 'The lost disk held nothing that a leader relies on. Try again after a vote.';
  const safety = safetyPropertyNames(playback.protocol).at(-1);
  const isUnsafe = violationsUpTo(playback, cursor).some(({ name }) => name === safety);
  const [harm, question] = run.config.isRegister
    ? ['An update is lost.', 'Can you now lose an update?']
    : ['Two values are chosen.', 'Can you now get two values chosen?'];
  return `Paxos does not tolerate an acceptor that forgets. ${isUnsafe ? harm : question}`;
}

function describeChallenge(run: Run, cursor: number): string {
  const { origin, mutants, isRegister } = run.config;
  if (origin !== undefined)
    return (
      `This run continues from ${origin.title}. From here on, every node follows the protocol.` +
      ((origin.violatedRules ?? []).length === 0
        ? ''
        : ` Rules already violated: ${[...new Set(origin.violatedRules)].join(', ')}.`)
    );
  if (run.actions.slice(0, cursor).some(({ kind }) => kind === 'wipe'))
    return describeDiskLoss(run, cursor);
  // The shortest run is known only for the challenge's own number of ballots.
  const { ballots } = isChallenge(mutants[0] ?? '')
    ? runOfChallenge(mutants[0]!).config
    : run.config;
  const shortestLength =
    ballots > run.config.ballots ? null : shortestCounterexampleLength({ ...run.config, ballots });
  const kind = ballots === run.config.ballots ? 'run' : `run with ${plural(ballots, 'ballot')}`;
  const stepCount = stepsToDisagreement(run, cursor);
  if (stepCount !== null && shortestLength !== null)
    return (
      `Two values are chosen after ${stepCount} steps. ` +
      (stepCount <= shortestLength
        ? `No ${kind} is shorter.`
        : `The shortest ${kind} has ${shortestLength} steps. Can you find it?`)
    );
  if (shortestLength !== null)
    return (
      `This cluster has a bug: ${shortMutantTitle(mutants[0]!)}. Can you get two ` +
      `values chosen? The shortest ${kind} has ${shortestLength} steps.`
    );
  return (
    'Click a node or a message, or press Play and interfere. ' +
    (isRegister ? 'Can you lose an update?' : 'Can you get two values chosen?') +
    (mutants.length > 0 ? '' : ` If not, add a bug${offersBugs(run.config) ? '' : ' in the Lab'}.`)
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
    <button type="button" onClick={() => switchBranch(-1)} aria-label="Previous branch">
      [
    </button>
    <span>
      Branch {branch + 1} of {branchCount}
    </span>
    <button type="button" onClick={() => switchBranch(1)} aria-label="Next branch">
      ]
    </button>
  </span>
);
