/** The main screen for the runs of a user's model, and for the schedules of a cluster. */

import type { PlaybackRow } from '../playback/playback.js';
import type { GeneralRuns } from '../views/general-run.js';
import { type SteppingProps, RunSteps } from './run-steps.js';

export function ModelPage({
  model: { runs, selectedIndex },
  ...stepping
}: SteppingProps & { readonly model: GeneralRuns }) {
  const run = runs[selectedIndex]!;
  return (
    <>
      <section class={`ask model ${run.isFailure ? 'broken' : 'asked'}`} aria-label="Result">
        <h1>
          {run.headline} <span class="dim">{run.subject}</span>
        </h1>
        {run.source === 'schedule' && <MarkedSteps rows={run.rows} {...stepping} />}
        {runs.length > 1 && (
          <div class="runs">
            <select
              aria-label="Run to show"
              value={selectedIndex}
              onChange={({ currentTarget }) =>
                stepping.dispatch({
                  kind: 'loadModel',
                  model: { runs, selectedIndex: Number(currentTarget.value) },
                })
              }
            >
              {runs.map(({ label }, index) => (
                <option key={index} value={index}>
                  {label}
                </option>
              ))}
            </select>
          </div>
        )}
      </section>
      <RunSteps run={run} {...stepping} />
    </>
  );
}

/** Renders a button for the violating step, and for each step that it cites. */
const MarkedSteps = ({
  rows,
  cursor,
  dispatch,
}: SteppingProps & { readonly rows: readonly PlaybackRow[] }) => (
  <span class="views">
    {rows.map(
      ({ violations, isCited }, index) =>
        (violations.length > 0 || isCited) && (
          <button
            key={index}
            type="button"
            aria-pressed={cursor === index + 1}
            onClick={() => dispatch({ kind: 'go', to: index + 1 })}
          >
            {violations.length > 0 ? 'Violation' : 'Cited'}: {index + 1}
          </button>
        ),
    )}
  </span>
);
