/**
 * Describes the state graph of a `Synod` for export. A drawn state shows the sent messages and each
 * acceptor's latest promise and vote.
 */

import { highestPromise, highestVote } from '../../../model/history.js';
import { chosenValues } from '../../../model/learner.js';
import { namesOf } from '../../../model/names.js';
import { safetyPropertyNames } from '../../../model/properties/invariants.js';
import {
  type Acceptor,
  type Action,
  type Cluster,
  type Synod,
  messageHistoryOf,
} from '../../../model/synod.js';
import { type Names, NO_BALLOT, PLAIN_NAMES } from '../../../model/types.js';
import type { GraphState } from '../../engine/general/explicit-graph.js';
import type { StateGraph } from '../../engine/paxos/state-graph.js';
import { wordingOf } from '../text/profiles.js';
import type { DescribedGraph, DrawnState } from './graph-export.js';
import { formatActionLabel, formatBounds, synodIdentityJson } from './synod-model.js';

const NUMBERING_NOTE =
  'Acceptors and values are numbered from 0, and ballots from 1. State 0 is the initial state. ' +
  "A state's level is the length of the shortest run that reaches it.";
const SYMMETRY_NOTE =
  'Symmetry reduction merges states that differ only in names. An action uses the names of ' +
  'its "from" state, and reaches its "to" state up to renaming.';

function formatAcceptor({ history }: Acceptor, index: number, names: Names): string {
  const [promisedBallot, vote] = [highestPromise(history), highestVote(history)];
  const parts = [
    ...(promisedBallot === NO_BALLOT ? [] : [`promised ${promisedBallot}`]),
    ...(vote === null ? [] : [`vote ${vote.ballot} ${names.value(vote.value)}`]),
  ];
  return `${PLAIN_NAMES.acceptor(index)}: ${parts.join(', ') || '-'}`;
}

function stateLines({ prepares, accepts, acceptors }: Cluster, names: Names): string[] {
  const sentMessages = [
    ...(prepares.length > 0 ? [`prepare ${prepares.join(' ')}`] : []),
    ...accepts.map((vote) => formatActionLabel({ kind: 'accept', ...vote }, names)),
  ];
  return [
    sentMessages.join(', ') || 'nothing sent',
    ...acceptors.map((acceptor, index) => formatAcceptor(acceptor, index, names)),
  ];
}

function colourOf(protocol: Synod, { state, broken }: GraphState<Cluster>): DrawnState['colour'] {
  if (broken.some((name) => safetyPropertyNames(protocol).includes(name))) return 'red';
  if (broken.length > 0) return 'yellow';
  return chosenValues(messageHistoryOf(protocol, state)).length > 0 ? 'green' : undefined;
}

/** Returns the full cluster state, including the acceptor variables that the label omits. */
function tooltipOf({ id, level, state, broken }: GraphState<Cluster>): string {
  const violationSuffix = broken.length > 0 ? `; violated: ${broken.join(', ')}` : '';
  return `state ${id}, level ${level}${violationSuffix}; ${JSON.stringify(state)}`;
}

export function describeSynodGraph(
  { protocol, merged, states, edges }: StateGraph,
  mutantId?: string,
): DescribedGraph<Cluster, Action> {
  const { valueLegend, unsafeStateLegend } = wordingOf(protocol);
  const names = namesOf(protocol);
  return {
    states,
    edges,
    title: `${mutantId ?? 'reference model'}: ${formatBounds(protocol)}; quorums: ${protocol.quorums.name}`,
    note: merged.acceptors || merged.values ? `${NUMBERING_NOTE} ${SYMMETRY_NOTE}` : NUMBERING_NOTE,
    legend: [
      'Labels name the acceptors a1, a2, ... and the values x, y, ... The tooltips contain JSON.',
      ...(valueLegend === undefined ? [] : [valueLegend]),
      `red: ${unsafeStateLegend}; yellow: another invariant is violated; green: a value is chosen`,
    ],
    headerJson: { ...synodIdentityJson(protocol, mutantId), merged },
    drawState: (graphState) => ({
      labelLines: stateLines(graphState.state, names),
      colour: colourOf(protocol, graphState),
      tooltip: tooltipOf(graphState),
    }),
    labelAction: (action) => formatActionLabel(action, names),
    stateJson: (cluster) => ({ cluster }),
    actionJson: (action) => action,
  };
}
