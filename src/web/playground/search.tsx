/** The shortest run to something: asked of a worker, so that the page stays alive. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { Action } from '../../../model/synod.js';
import { plural } from '../../base/base.js';
import { showAct, writeAct } from '../run/act.js';
import type { Goal } from '../run/goal.js';
import { goalText } from '../run/goal.js';
import { namesIn, protocolOf, sizeText } from '../run/config.js';
import type { Run } from '../run/run.js';
import type { Told } from '../run/search-worker.js';
import type { Outcome, Question } from '../run/shortest.js';

interface SearchProps {
  readonly run: Run;
  readonly cursor: number;
  /** What cannot happen now. */
  readonly blocked: readonly Action[];
  readonly open: (acts: readonly string[], from: number) => void;
}

type Standing =
  | { readonly kind: 'idle' }
  | { readonly kind: 'busy'; readonly states: number; readonly length: number }
  | { readonly kind: 'failed'; readonly message: string }
  | Outcome;

/** The page's own script is the worker's, too: it sees that there is no document. */
function startWorker(): Worker {
  const code = new Blob([document.getElementById('code')!.textContent], {
    type: 'text/javascript',
  });
  const address = URL.createObjectURL(code);
  const worker = new Worker(address);
  URL.revokeObjectURL(address);
  return worker;
}

export function SearchView({ run, cursor, blocked, open }: SearchProps) {
  const [wanted, setWanted] = useState('disagreement');
  const [isFromHere, setFromHere] = useState(false);
  const [asked, setAsked] = useState<Question | null>(null);
  const [standing, setStanding] = useState<Standing>({ kind: 'idle' });
  const worker = useRef<Worker | null>(null);
  const end = (): void => {
    worker.current?.terminate();
    worker.current = null;
  };
  useEffect(() => end, []);
  const goals: readonly Goal[] = [
    { kind: 'disagreement' },
    { kind: 'decision' },
    { kind: 'broken' },
    ...propertiesOf(protocolOf(run.config))
      .filter(({ kind }) => kind !== 'possibility')
      .map(({ name }): Goal => ({ kind: 'property', name })),
    ...blocked.map((action): Goal => ({ kind: 'enabled', action })),
  ];
  const goal = goals.find((one) => keyOf(one) === wanted) ?? goals[0]!;
  const option = (one: Goal) => (
    <option key={keyOf(one)} value={keyOf(one)}>
      {goalText(one, namesIn(run.config))}
    </option>
  );
  const start = (): void => {
    end();
    const question: Question = { run, from: isFromHere ? cursor : 0, goal };
    setAsked(question);
    setStanding({ kind: 'busy', states: 0, length: 0 });
    worker.current = startWorker();
    worker.current.onmessage = ({ data }: MessageEvent<Told>) =>
      setStanding(
        data.kind === 'done'
          ? data.outcome
          : data.kind === 'failed'
            ? data
            : { ...data, kind: 'busy' },
      );
    worker.current.onerror = ({ message }) => setStanding({ kind: 'failed', message });
    worker.current.postMessage(question);
  };
  const cancel = (): void => {
    end();
    setStanding({ kind: 'idle' });
  };
  return (
    <section class="panel half" aria-labelledby="search-title">
      <h2 id="search-title">Shortest run to …</h2>
      <div class="fields">
        <label>
          goal{' '}
          <select
            value={keyOf(goal)}
            onChange={({ currentTarget }) => setWanted(currentTarget.value)}
          >
            {goals.slice(0, 3).map(option)}
            <optgroup label="this invariant broken">
              {goals.filter(({ kind }) => kind === 'property').map(option)}
            </optgroup>
            {blocked.length > 0 && (
              <optgroup label="this event, which cannot happen now">
                {goals.filter(({ kind }) => kind === 'enabled').map(option)}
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
          from the step that is shown
        </label>
        <button type="button" onClick={start} disabled={standing.kind === 'busy'}>
          Search
        </button>
        <button type="button" onClick={cancel} disabled={standing.kind !== 'busy'}>
          Cancel
        </button>
      </div>
      <div class="outcome" role="status">
        {asked === null ? (
          <p class="dim">
            All runs of this cluster are looked at, the short ones first: what is found is a
            shortest one, and “no run” means that there is none.
          </p>
        ) : (
          <OutcomeText standing={standing} asked={asked} />
        )}
        {asked !== null && standing.kind === 'found' && (
          <button
            type="button"
            onClick={() =>
              open(
                [...asked.run.acts.slice(0, asked.from).map(writeAct), ...standing.acts],
                asked.from,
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

const keyOf = (goal: Goal): string =>
  goal.kind === 'property'
    ? goal.name
    : goal.kind === 'enabled'
      ? `enabled ${showAct(goal.action)}`
      : goal.kind;

function OutcomeText({
  standing,
  asked,
}: {
  readonly standing: Standing;
  readonly asked: Question;
}) {
  const what = goalText(asked.goal, namesIn(asked.run.config));
  switch (standing.kind) {
    case 'idle':
      return <p class="dim">Cancelled.</p>;
    case 'busy':
      return (
        <p>
          Looking for {what}: {plural(standing.states, 'state')} seen, runs of {standing.length}{' '}
          steps.
        </p>
      );
    case 'failed':
      return <p class="bad-text">The search failed: {standing.message}.</p>;
    case 'impossible':
      return <p class="bad-text">This cannot be searched: {standing.why}.</p>;
    case 'never':
      return (
        <p class="good-text">
          No run leads to {what}, within {sizeText(asked.run.config)}
          {asked.from > 0 ? `, from step ${asked.from} on` : ''}. All{' '}
          {plural(standing.states, 'state')} were seen, up to names.
        </p>
      );
    case 'limit':
      return (
        <p>
          Not found within {plural(standing.states, 'state')}: no run of up to {standing.length}{' '}
          steps leads to {what}; longer ones were not all seen.
        </p>
      );
    case 'found':
      return (
        <p>
          {standing.acts.length === 0
            ? `${what}: it is so already.`
            : `The shortest run to ${what} has ${standing.acts.length} steps${asked.from > 0 ? ` from step ${asked.from} on` : ''}.`}{' '}
          {plural(standing.states, 'state')} seen, up to names.
        </p>
      );
  }
}
