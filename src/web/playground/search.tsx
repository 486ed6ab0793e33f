/**
 * The panel that searches for the shortest run that reaches a selected goal, such as two chosen
 * values. The search runs in a web worker, so the page stays responsive.
 */

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Action } from '../../../model/synod.js';
import { plural } from '../../base/base.js';
import { type ClusterConfig, namesOfConfig, protocolOf, describeCluster } from '../run/config.js';
import { DISK_LOSS_MUTANT } from '../run/disk-loss.js';
import { type SearchGoal, describeGoal } from '../run/goal.js';
import { formatRunAction, serializeRunAction } from '../run/run-action.js';
import type { Run } from '../run/run.js';
import type { WorkerMessage } from '../run/search-worker.js';
import type { SearchOutcome, SearchRequest } from '../run/shortest.js';
import { repairsAfter } from '../run/traffic.js';

interface SearchProps {
  readonly run: Run;
  readonly cursor: number;
  /**
   * The actions that are not enabled at the current step. The user can search for a run that
   * enables one of them.
   */
  readonly blockedActions: readonly Action[];
  readonly showRun: (actionTexts: readonly string[], from: number) => void;
}

type SearchStatus =
  | { readonly kind: 'idle' }
  | { readonly kind: 'busy'; readonly states: number; readonly length: number }
  | { readonly kind: 'failed'; readonly message: string }
  | SearchOutcome;

/**
 * Starts a web worker that runs the page's own script. The script acts as the search worker when it
 * finds no `document` global.
 */
function startWorker(): Worker {
  const code = new Blob([document.getElementById('code')!.textContent], {
    type: 'text/javascript',
  });
  const scriptUrl = URL.createObjectURL(code);
  const worker = new Worker(scriptUrl);
  URL.revokeObjectURL(scriptUrl);
  return worker;
}

/**
 * A hook that runs one search at a time in a web worker. It returns the current request and status,
 * and functions to start and cancel a search. A change of the cluster discards the search.
 */
function useSearchWorker(config: ClusterConfig) {
  const [request, setRequest] = useState<SearchRequest | null>(null);
  const [status, setStatus] = useState<SearchStatus>({ kind: 'idle' });
  const worker = useRef<Worker | null>(null);
  const stopWorker = (): void => {
    worker.current?.terminate();
    worker.current = null;
  };
  useLayoutEffect(() => {
    setRequest(null);
    setStatus({ kind: 'idle' });
    return stopWorker;
  }, [JSON.stringify(config)]);
  const startSearch = (newRequest: SearchRequest): void => {
    stopWorker();
    setRequest(newRequest);
    setStatus({ kind: 'busy', states: 0, length: 0 });
    worker.current = startWorker();
    worker.current.onmessage = ({ data }: MessageEvent<WorkerMessage>) =>
      setStatus(
        data.kind === 'done'
          ? data.outcome
          : data.kind === 'failed'
            ? data
            : { ...data, kind: 'busy' },
      );
    worker.current.onerror = ({ message }) => setStatus({ kind: 'failed', message });
    worker.current.postMessage(newRequest);
  };
  const cancel = (): void => {
    stopWorker();
    setStatus({ kind: 'idle' });
  };
  return { request, status, startSearch, cancel };
}

/**
 * Lists the search goals that the user can pick: disagreement, a decision, any violation, a
 * violation of each invariant, and enabling each blocked action.
 */
const listGoals = (run: Run, blockedActions: readonly Action[]): readonly SearchGoal[] => [
  { kind: 'disagreement' },
  { kind: 'decision' },
  { kind: 'broken' },
  ...propertiesOf(protocolOf(run.config))
    .filter(({ kind }) => kind !== 'possibility')
    .map(({ name }): SearchGoal => ({ kind: 'property', name })),
  ...blockedActions.map((action): SearchGoal => ({ kind: 'enabled', action })),
];

export function SearchView({ run, cursor, blockedActions, showRun }: SearchProps) {
  const [goalKey, setGoalKey] = useState('disagreement');
  const [isFromHere, setFromHere] = useState(false);
  const { request, status, startSearch, cancel } = useSearchWorker(run.config);
  const goals = listGoals(run, blockedActions);
  const goal = goals.find((candidate) => keyOfGoal(candidate) === goalKey) ?? goals[0]!;
  const search = (): void => {
    const taken = run.actions.slice(0, isFromHere ? cursor : 0);
    const actions = [...taken, ...repairsAfter(taken)];
    startSearch({ run: { ...run, actions }, from: actions.length, goal });
  };
  const renderOption = (candidate: SearchGoal) => (
    <option key={keyOfGoal(candidate)} value={keyOfGoal(candidate)}>
      {describeGoal(candidate, namesOfConfig(run.config))}
    </option>
  );
  return (
    <section class="panel half" aria-labelledby="search-title">
      <h2 id="search-title">Find the shortest run</h2>
      <div class="fields">
        <label>
          Goal{' '}
          <select
            value={keyOfGoal(goal)}
            onChange={({ currentTarget }) => setGoalKey(currentTarget.value)}
          >
            {goals.slice(0, 3).map(renderOption)}
            <optgroup label="Violate one invariant">
              {goals.filter(({ kind }) => kind === 'property').map(renderOption)}
            </optgroup>
            {blockedActions.length > 0 && (
              <optgroup label="Enable a step that is not possible now">
                {goals.filter(({ kind }) => kind === 'enabled').map(renderOption)}
              </optgroup>
            )}
          </select>
        </label>
        <label>
          <input
            type="checkbox"
            checked={isFromHere}
            onChange={({ currentTarget }) => setFromHere(currentTarget.checked)}
          />{' '}
          Start from the current step
        </label>
        <button type="button" onClick={search} disabled={status.kind === 'busy'}>
          Search
        </button>
        <button type="button" onClick={cancel} disabled={status.kind !== 'busy'}>
          Cancel
        </button>
      </div>
      <div class="outcome" role="status">
        {request === null ? (
          <p class="dim">
            The model checker tries every run of this cluster, shortest first. If the search
            finishes without a result, no run reaches the goal.
          </p>
        ) : (
          <OutcomeText status={status} request={request} />
        )}
        {run.actions.some(({ kind }) => kind === 'wipe') && (
          <p class="dim">
            The search adds no restart without a disk, unless the acceptors have bug{' '}
            {DISK_LOSS_MUTANT.id}.
          </p>
        )}
        {request !== null && status.kind === 'found' && (
          <button
            type="button"
            onClick={() =>
              showRun(
                [
                  ...request.run.actions.slice(0, request.from).map(serializeRunAction),
                  ...status.actions,
                ],
                request.from,
              )
            }
          >
            Show the run
          </button>
        )}
      </div>
    </section>
  );
}

const keyOfGoal = (goal: SearchGoal): string =>
  goal.kind === 'property'
    ? goal.name
    : goal.kind === 'enabled'
      ? `enabled ${formatRunAction(goal.action)}`
      : goal.kind;

function OutcomeText({
  status,
  request,
}: {
  readonly status: SearchStatus;
  readonly request: SearchRequest;
}) {
  const goalDescription = describeGoal(request.goal, namesOfConfig(request.run.config));
  switch (status.kind) {
    case 'idle':
      return <p class="dim">Cancelled.</p>;
    case 'busy':
      return (
        <p>
          Searching for {goalDescription}. Explored {plural(status.states, 'state')} and runs of up
          to {status.length} steps.
        </p>
      );
    case 'failed':
      return <p class="bad-text">The search failed: {status.message}.</p>;
    case 'impossible':
      return <p class="bad-text">The search cannot start. {status.reason}</p>;
    case 'never':
      return (
        <p class="good-text">
          No run{request.from > 0 ? ` from step ${request.from}` : ''} leads to {goalDescription}{' '}
          with {describeCluster(request.run.config)}. The search explored all{' '}
          {plural(status.states, 'state')}, counting symmetric states once.
        </p>
      );
    case 'limit':
      return (
        <p>
          The search stopped at its limit of {plural(status.states, 'state')}. No run of up to{' '}
          {status.length} steps leads to {goalDescription}, but a longer run might.
        </p>
      );
    case 'found':
      return (
        <p>
          {status.actions.length === 0
            ? `The run has already reached ${goalDescription}.`
            : `The shortest run to ${goalDescription} has ${status.actions.length} ` +
              `steps${request.from > 0 ? ` after step ${request.from}` : ''}.`}{' '}
          The search explored {plural(status.states, 'state')}, counting symmetric states once.
          {status.ballots !== undefined &&
            ` It tried only ${status.ballots} ballots, because this cluster is too large to search.`}
        </p>
      );
  }
}
