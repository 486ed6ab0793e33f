/** The ways in which missing events may explain a whole-log finding. */

import type { Source } from '../../../../model/rules/whole-log-attributes.js';
import { type Resolution, resolveFinding } from '../../evidence/resolution.js';
import type { BlindSpot } from '../../evidence/types.js';
import type { UnresolvedFinding } from '../../types/analysis.js';
import { mayHideEntries } from './doubts.js';
import type { WholeLogFinding } from './finding.js';
import type { Denials } from './stated/denials.js';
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
      .filter((node) => earlyHolders.includes(node) && blindSpots.startOf(node).kind === 'cut');
    if (voters.length > 0 && missing.suffices(voters, false)) return resolveAt(voters);
  }
  // A leader's proposals only grow, so none before the trace is longer than a logged one.
  if (missing?.kind === 'accept' && !missing.candidates.some((node) => node.fitsBeforeStart))
    return undefined;
  const lateNodes = doubts.withUnknownLog(blindSpots);
  if (isEarly && lateNodes.length > 0) return resolveAt(lateNodes);
  const isOwnStart = missing === undefined && mayHaveHeld && lateNodes.includes(event.at);
  return isOwnStart ? resolveAt([event.at]) : undefined;
};

const byPrerequisite: Explanation = ({ missing, possible }, { blindSpots }) => {
  const resolution = resolveFinding(missing, blindSpots);
  return resolution && (resolveFinding(possible, blindSpots) ?? withoutExcuse(resolution));
};

const byGuessedLogs: Explanation = (suspicion) =>
  restsOnLogs(suspicion)
    ? resolutionBy(suspicion.doubtsAboutLogs.filter(mayHideEntries))
    : undefined;

const byGuessedMembers: Explanation = ({ line, sources }, { blindSpots, doubts }) =>
  sources.length > 0 ? resolutionBy(doubts.aboutMembers(line, blindSpots), 'configure') : undefined;

/** The trace omits a field, or events of a kind that is not complete. */
const byOmission: Explanation = (suspicion, { membership, seenKinds, symbols }) => {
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
const byDirectCause: Explanation = (suspicion, trace) => {
  const isOmitted = suspicion.missing.some(({ kind }) => !trace.symbols.isComplete(kind));
  const resolution =
    byPrerequisite(suspicion, trace) ?? (isOmitted ? byOmission(suspicion, trace) : undefined);
  return resolution && withoutExcuse(resolution);
};

/** Only events after the finding have shown that the trace starts late. */
const byUnnoticedStart: Explanation = ({ assumesRunStart, sources }, { blindSpots, doubts }) =>
  assumesRunStart && sources.includes('logs')
    ? resolutionBy(doubts.aboutStarts(blindSpots))
    : undefined;

/** What the checker has taken for granted, at the end of the trace. */
interface Guesses extends Pick<TraceFacts, 'blindSpots' | 'seenKinds'> {
  /** For each leader whose replicated log was guessed, the line of its first accept. */
  readonly guessedLeaderLines: ReadonlyMap<string, number>;
  readonly findings: readonly WholeLogFinding[];
  readonly denials: Denials;
}

/** A leader whose start is not cut may have been partitioned, and elected with an empty log. */
const unexcusedLeaders = ({ blindSpots, guessedLeaderLines }: Guesses): UnresolvedFinding[] =>
  [...guessedLeaderLines]
    .filter(([leader]) => blindSpots.startOf(leader).kind !== 'cut')
    .map(([leader, line]) => ({
      finding: {
        line,
        rule: 'adopts-most-up-to-date',
        severity: 'safety',
        at: leader,
        blocked: [],
        expected: 'a log as up to date as every reported log',
        got: 'a first accept by a leader that has logged no vote',
        because: [],
      },
      resolution: { needs: ['accepted'], blindSpots: [blindSpots.describeOpenStart(leader)] },
      count: 1,
    }));

/** Votes that are never logged are taken for granted, unless later reports deny them. */
function deniedCommits({ denials, findings, seenKinds }: Guesses): UnresolvedFinding[] {
  const finding = findings.find(({ missingKinds }) => missingKinds.includes('accepted'));
  if (seenKinds.has('accepted') || finding === undefined || !denials.denyCommitIn(1, Infinity))
    return [];
  const blindSpots: BlindSpot[] = [{ kind: 'inferred-events', eventKinds: ['accepted'] }];
  return [{ finding, resolution: { needs: ['accepted'], blindSpots }, count: 1 }];
}

interface Row {
  readonly explain: Explanation;
  /** What may still rule the explanation out: a blind spot that closes, or a confirming event. */
  readonly awaits?: 'blind-spot' | 'confirmation';
  /** Replaces the explanation at the end of the trace, if it gives better advice. */
  readonly refine?: Explanation;
  /** Lists the guesses of this kind that raised no finding, but that the whole trace does not bear out. */
  readonly retract?: (guesses: Guesses) => UnresolvedFinding[];
}

/** The first that applies is reported, so those that can excuse a finding come first. */
export const EXPLANATIONS: readonly Row[] = [
  { explain: byBoundary },
  { explain: byPrerequisite, awaits: 'blind-spot' },
  { explain: byGuessedLogs, refine: byDirectCause },
  { explain: byGuessedMembers },
  { explain: byOmission, awaits: 'confirmation', retract: deniedCommits },
  { explain: byUnnoticedStart, retract: unexcusedLeaders },
];
