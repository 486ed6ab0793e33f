/**
 * The Lab drawer, which holds the advanced tools: cluster settings, search, export, file loading
 * and invariants.
 */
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

interface LabDrawerProps {
  readonly state: PageState;
  readonly dispatch: (command: Command) => void;
  /**
   * True while a lesson is unanswered. The cluster settings and invariants would reveal the answer,
   * so they are hidden.
   */
  readonly isHiding: boolean;
  readonly close: () => void;
  /** The panel for opening log files. */
  readonly children: ComponentChildren;
}

export function Lab({ state, dispatch, isHiding, close, children }: LabDrawerProps) {
  const { cursor } = state;
  const run = runOf(state);
  const execution = play(run);
  const blockedActions = choicesIn(
    execution.protocol,
    clusterAt(execution, cursor),
    run.config,
    storyOf(run).names,
  ).flatMap(({ choices }) =>
    choices.filter(({ kind }) => kind === 'blocked').map(({ action }) => action),
  );
  const showRun = (actionTexts: readonly string[], startStep: number): void => {
    dispatch({
      kind: 'open',
      run: { config: run.config, acts: actionTexts.map((text) => readAct(text)!) },
      cursor: startStep,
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
      <SearchView run={run} cursor={cursor} blocked={blockedActions} open={showRun} />
      <ShareView story={storyOf(run)} cursor={cursor} run={run} />
      {children}
      {!isHiding && (
        <InvariantsView
          verdicts={verdictsOf(execution)}
          cursor={cursor}
          go={(targetStep) => dispatch({ kind: 'go', to: targetStep })}
        />
      )}
      <HelpView />
    </Drawer>
  );
}
