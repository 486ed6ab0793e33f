/** The picture of a model run above its ballot table, with toggles for the timeline and the algorithm. */

import { NodeCard } from '../cluster/cluster-view.js';
import { Timeline } from '../diagram/timeline.js';
import type { Moment } from '../picture/moment.js';
import { type PictureControl, PictureView } from '../picture/picture-view.js';
import { pictureAt } from '../picture/picture.js';
import { AlgorithmPanel } from './algorithm.js';
import { useViewFlag } from './shown-entry.js';
import { type ShownRun, focusAt, tableAt } from './shown-run.js';
import { BallotTableView } from './table.js';

interface RunFigureProps {
  readonly shown: ShownRun;
  readonly moment: Moment;
  readonly isMoving: boolean;
  readonly goToStep: (step: number) => void;
  readonly control: PictureControl;
}

type Toggle = 'Timeline' | 'Algorithm';

export function RunFigure({ shown, moment, isMoving, goToStep, control }: RunFigureProps) {
  const { run, playback, isConcealed } = shown;
  // A trace may follow another variant of Paxos than the algorithm states.
  const toggles: Toggle[] =
    run.config.origin === undefined ? ['Timeline', 'Algorithm'] : ['Timeline'];
  const [pressed, press] = useViewFlag('runView', 'Picture');
  const view = toggles.find((toggle) => toggle === pressed);
  const picture = pictureAt(shown, moment);
  const table = tableAt(shown, moment.acceptorStep);
  return (
    <section class={`board with-${view?.toLowerCase() ?? 'picture'}`} aria-label="The run">
      <div class="views" role="group" aria-label="View">
        {toggles.map((toggle) => (
          <button
            type="button"
            key={toggle}
            aria-pressed={toggle === view}
            onClick={() => press(toggle === view ? 'Picture' : toggle)}
          >
            {toggle}
          </button>
        ))}
      </div>
      <div class="picture">
        {view === 'Timeline' ? (
          <Timeline playback={playback} cursor={moment.step} goToStep={goToStep} />
        ) : (
          <PictureView picture={picture} table={table} isMoving={isMoving} control={control} />
        )}
        <BallotTableView
          table={table}
          focus={focusAt(shown, moment.acceptorStep)}
          playback={playback}
          hidesOutlook={isConcealed}
          explainsRanks
        />
        {view !== 'Timeline' && picture.learners.length > 0 && (
          <div class="learners">
            {picture.learners.map((node) => (
              <NodeCard key={node.id} node={node} />
            ))}
          </div>
        )}
      </div>
      {view === 'Algorithm' && (
        <AlgorithmPanel run={run} cursor={moment.step} hidesFaults={isConcealed} />
      )}
    </section>
  );
}
