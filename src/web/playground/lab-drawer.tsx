/**
 * The Lab drawer, which holds the advanced tools: cluster settings, search, export, file loading
 * and invariants.
 */

import type { ComponentChildren } from 'preact';
import { playbackOfRun } from '../playback/run-playback.js';
import { listChoices } from '../run/choices.js';
import { parseRunAction } from '../run/run-action.js';
import { clusterAt, executeRun } from '../run/run.js';
import { propertyVerdicts } from '../run/verdicts.js';
import { Drawer } from '../views/drawer.js';
import { type PageCommand, type PageState, currentRun } from '../views/page-state.js';
import { ShareView } from '../views/share.js';
import { ConfigView } from './config.js';
import { HelpView } from './help.js';
import { InvariantsView } from './invariants.js';
import { SearchView } from './search.js';

interface LabDrawerProps {
  readonly state: PageState;
  readonly dispatch: (command: PageCommand) => void;
  /**
   * True while a lesson's question is unanswered. The cluster settings and invariants are then
   * hidden, because they would reveal the answer.
   */
  readonly hidesSpoilers: boolean;
  readonly close: () => void;
  /** The panel for opening log files. */
  readonly children: ComponentChildren;
}

export function LabDrawer({ state, dispatch, hidesSpoilers, close, children }: LabDrawerProps) {
  const { cursor } = state;
  const run = currentRun(state);
  const execution = executeRun(run);
  const blockedActions = listChoices(
    execution.protocol,
    clusterAt(execution, cursor),
    run.config,
    playbackOfRun(run).names,
  ).flatMap(({ choices }) =>
    choices.filter(({ kind }) => kind === 'blocked').map(({ action }) => action),
  );
  const showRun = (actionTexts: readonly string[], startStep: number): void => {
    dispatch({
      kind: 'open',
      run: { config: run.config, actions: actionTexts.map((text) => parseRunAction(text)!) },
      cursor: startStep,
      lesson: null,
      notice: null,
    });
    close();
  };
  return (
    <Drawer title="Lab" close={close}>
      {hidesSpoilers ? (
        <p>The cluster settings and invariants stay hidden until you reveal the lesson's answer.</p>
      ) : (
        <ConfigView
          config={run.config}
          configure={(config) => dispatch({ kind: 'configure', config })}
        />
      )}
      <SearchView run={run} cursor={cursor} blockedActions={blockedActions} showRun={showRun} />
      <ShareView playback={playbackOfRun(run)} cursor={cursor} run={run} />
      {children}
      {!hidesSpoilers && (
        <InvariantsView
          verdicts={propertyVerdicts(execution)}
          cursor={cursor}
          goToStep={(targetStep) => dispatch({ kind: 'go', to: targetStep })}
        />
      )}
      <HelpView />
    </Drawer>
  );
}
