/** The ways in which missing events may explain a whole-log finding. */
import type { Source } from '../../../../model/rules/whole-log-attributes.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolveFinding } from '../../evidence/resolution.js';
import type { BlindSpot } from '../../evidence/types.js';
import { mayHideEntries } from './doubts.js';
import type { Reconstruction, Suspicion } from './suspicion.js';

/** What is known about the trace as a whole. It leaves out the logs, which later events change. */
type TraceFacts = Pick<
  Reconstruction,
  'blindSpots' | 'doubts' | 'membership' | 'seenKinds' | 'symbols'
>;

type Explanation = (suspicion: Suspicion, trace: TraceFacts) => Resolution | undefined;

/** The event kinds from which the checker derives each source. */
const KINDS_BY_SOURCE: Readonly<Record<Source, readonly string[]>> = {
  promises: ['promise'],
  proposals: ['accept'],
  logs: ['accept', 'accepted'],
  'own-log': ['snapshot'],
  configuration: ['configure'],
  prerequisite: [],
};

const restsOnLogs = ({ sources }: Suspicion): boolean =>
  sources.includes('logs') || sources.includes('proposals');

/** `kind` is the kind of event that is missing, unless a blind spot names its own. */
function resolutionBy(blindSpots: readonly BlindSpot[], kind = 'accepted'): Resolution | undefined {
  const needs = blindSpots.flatMap((spot) => {
    if (spot.kind === 'inferred-events') return spot.eventKinds;
    return spot.kind === 'omitted-field' ? spot.eventKind : kind;
  });
  return blindSpots.length === 0 ? undefined : { needs: [...new Set(needs)], blindSpots };
}

/** Returns a resolution that leaves its finding unresolved, and grants no pass. */
export const withoutExcuse = ({
  needs,
  blindSpots,
  assumesRetransmission,
}: Resolution): Resolution => ({
  needs,
  blindSpots,
  ...(assumesRetransmission && { assumesRetransmission }),
});

/** The entry's proposal or votes may precede the trace. */
const byBoundary: Explanation = (suspicion, { blindSpots, doubts, membership, symbols }) => {
  const { event, sources, isEarly, earlyHolders, mayHaveHeld } = suspicion;
  const [missing] = suspicion.missing;
  const restsOnChange = sources.includes('configuration') && membership.mayChange;
  if (!restsOnLogs(suspicion) && !restsOnChange) return undefined;
  const isPossible = (nodes: readonly string[]): boolean => {
    const [votes] = suspicion.possible;
    if (votes?.kind !== 'accepted') return true;
    if (!isEarly && !earlyHolders.includes(event.at)) return votes.suffices(nodes, false);
    // A commit of early entries may be merged before their logged votes, so any node may have voted.
    const candidates = votes.candidates.map(({ node }) => node);
    // The voters before a declared change are unknown.
    const precedesChange = suspicion.entry <= Number(symbols.header.configuration?.from ?? 0);
    return precedesChange || votes.suffices(candidates, false);
  };
  const resolveAt = (nodes: readonly string[]): Resolution => ({
    needs: [missing?.kind ?? 'accepted'],
    blindSpots: nodes.map((node) => blindSpots.describeOpenStart(node)),
    ...(isPossible(nodes) && {
      excuse: 'early-slot',
    }),
  });
  if (missing?.kind === 'accepted') {
    const voters = missing.candidates
      .map(({ node }) => node)
      .filter((node) => earlyHolders.includes(node) && blindSpots.excusesStartOf(node));
    if (voters.length > 0 && missing.suffices(voters, false)) return resolveAt(voters);
  }
  // A leader's proposals only grow, so none before the trace is longer than a logged one.
  if (missing?.kind === 'accept' && !missing.candidates.some((node) => node.fitsBeforeStart))
    return undefined;
  const lateNodes = symbols.acceptors.filter((node) => doubts.startsLate(node));
  if (isEarly && lateNodes.length > 0) return resolveAt(lateNodes);
  const isOwnStart = missing === undefined && mayHaveHeld && lateNodes.includes(event.at);
  return isOwnStart ? resolveAt([event.at]) : undefined;
};

export const byPrerequisite: Explanation = ({ missing, possible }, { blindSpots }) => {
  const resolution = resolveFinding(missing, blindSpots);
  return resolution && (resolveFinding(possible, blindSpots) ?? withoutExcuse(resolution));
};

export const byGuessedLogs: Explanation = (suspicion) =>
  restsOnLogs(suspicion)
    ? resolutionBy(suspicion.doubtsAboutLogs.filter(mayHideEntries))
    : undefined;

const byGuessedMembers: Explanation = ({ line, sources }, { doubts }) =>
  sources.length > 0 ? resolutionBy(doubts.aboutMembers(line), 'configure') : undefined;

/** The trace omits a field, or events of a kind that is not complete. */
export const byOmission: Explanation = (suspicion, { membership, seenKinds, symbols }) => {
  const { event, sources, lacksChosenEntries, omissions } = suspicion;
  const mayOccur = (kind: string): boolean => {
    if (kind === 'configure') return membership.mayChange;
    if (kind !== 'snapshot') return true;
    return lacksChosenEntries && (seenKinds.has('snapshot') || seenKinds.has('trim'));
  };
  // After an unlogged restart, a former leader loads an older configuration, which names no entry.
  const mayFollowRestart =
    event.kind === 'configure' && !Number(event.from ?? 0) && sources.includes('configuration');
  const eventKinds = sources
    .flatMap((source) => KINDS_BY_SOURCE[source])
    .concat(mayFollowRestart ? ['restart'] : [])
    .filter((kind) => !symbols.isComplete(kind) && mayOccur(kind));
  return resolutionBy(
    eventKinds.length > 0 ? [{ kind: 'inferred-events', eventKinds }] : omissions,
  );
};

/** Names the place of the very events that a finding lacks. It grants no pass. */
export const byDirectCause: Explanation = (suspicion, trace) => {
  const isOmitted = suspicion.missing.some(({ kind }) => !trace.symbols.isComplete(kind));
  const resolution =
    byPrerequisite(suspicion, trace) ?? (isOmitted ? byOmission(suspicion, trace) : undefined);
  return resolution && withoutExcuse(resolution);
};

/** Only events after the finding have shown that the trace starts late. */
const byUnnoticedStart: Explanation = ({ assumesRunStart, sources }, { doubts }) =>
  assumesRunStart && sources.includes('logs') ? resolutionBy(doubts.lateStarts) : undefined;

/** The first that applies is reported, so those that can excuse a finding come first. */
export const EXPLANATIONS: readonly Explanation[] = [
  byBoundary,
  byPrerequisite,
  byGuessedLogs,
  byGuessedMembers,
  byOmission,
  byUnnoticedStart,
];
