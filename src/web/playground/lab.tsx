/** The lab: all that an expert wants, in a drawer. */
import type { ComponentChildren } from 'preact';
import { readAct } from '../run/act.js';
import { ConfigView } from './config.js';
import { Drawer } from '../views/drawer.js';
import { HelpView } from './help.js';
import { InvariantsView } from './invariants.js';
import { choicesIn } from '../run/next.js';
import type { Command, PageState } from '../views/page-state.js';
import { runOf } from '../views/page-state.js';
import { clusterAt, play } from '../run/run.js';
import { storyOf } from '../playback/run.js';
import { SearchView } from './search.js';
import { ShareView } from '../views/share.js';
import { verdictsOf } from '../run/verdicts.js';

interface LabProps {
  readonly state: PageState;
  readonly dispatch: (command: Command) => void;
  /** The question of a lesson is open: the rules of its cluster would answer it. */
  readonly isHiding: boolean;
  readonly close: () => void;
  /** To open files. */
  readonly children: ComponentChildren;
}

export function Lab({ state, dispatch, isHiding, close, children }: LabProps) {
  const { cursor } = state;
  const run = runOf(state);
  const played = play(run);
  const blocked = choicesIn(
    played.protocol,
    clusterAt(played, cursor),
    run.config,
    storyOf(run).names,
  ).flatMap(({ choices }) =>
    choices.filter(({ kind }) => kind === 'blocked').map(({ action }) => action),
  );
  const open = (acts: readonly string[], from: number): void => {
    dispatch({
      kind: 'open',
      run: { config: run.config, acts: acts.map((text) => readAct(text)!) },
      cursor: from,
      lesson: null,
      notice: null,
    });
    close();
  };
  return (
    <Drawer title="Lab" close={close}>
      {isHiding ? (
        <p>The rules of this cluster are shown with the answer.</p>
      ) : (
        <ConfigView
          config={run.config}
          configure={(config) => dispatch({ kind: 'configure', config })}
        />
      )}
      <SearchView run={run} cursor={cursor} blocked={blocked} open={open} />
      <ShareView story={storyOf(run)} cursor={cursor} run={run} />
      {children}
      {!isHiding && (
        <InvariantsView
          verdicts={verdictsOf(played)}
          cursor={cursor}
          go={(to) => dispatch({ kind: 'go', to })}
        />
      )}
      <HelpView />
    </Drawer>
  );
}
