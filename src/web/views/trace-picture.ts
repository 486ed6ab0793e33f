/** Decides whether a trace gets the lessons' picture, and what that shows at each of its events. */

import { RULES } from '../../../model/rules/rules.js';
import { NO_BALLOT } from '../../../model/types.js';
import { type Finding, isSafetyFinding } from '../../check/rules/finding.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import { type SceneFact, type SceneNode, markChanges } from '../cluster/scene.js';
import { type ShownInvariant, invariantsAt } from '../lessons/invariants.js';
import { drawnBallot, drawnName } from '../picture/drawn.js';
import { type Phase, momentOf } from '../picture/moment.js';
import { type Picture, pictureAt } from '../picture/picture.js';
import type { Playback } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import type { LoadedTrace } from '../playback/trace-file.js';
import type { TracePlayback } from '../playback/trace-playback.js';
import { type TraceRun, runOfTrace } from '../playback/trace-run.js';
import { leaderIdOf } from '../run/origin.js';
import { executeRun } from '../run/run.js';
import { firstViolationsByStep } from '../run/verdicts.js';

export interface PicturedTrace extends TraceRun {
  readonly playback: TracePlayback;
  /** The checker's first violation of each safety rule. Its `step` counts events. */
  readonly violations: readonly ShownInvariant[];
  /** The events in which a node goes wrong. A learner has no figure. */
  readonly faults: readonly { readonly step: number; readonly figureId: string | null }[];
}

/** A rule replaces the invariant of the same name, as `promise-kept` does `PromiseKept`. */
const keyOf = ({ name }: ShownInvariant): string => name.replaceAll('-', '').toLowerCase();

const MAX_BALLOT_LENGTH = 10;
const MAX_NAME_LENGTH = 12;

function describeBreach({ rule, severity, at }: Finding): string {
  if (rule === 'agreement') return 'Two values are chosen or decided.';
  return severity === 'consensus' ? 'Safety is violated.' : `${at ?? 'The cluster'} breaks a rule.`;
}

function violationOf(finding: Finding, step: number): ShownInvariant {
  const { rule } = finding;
  const demand = rule === 'agreement' ? '' : (RULES.find(({ id }) => id === rule)?.sentence ?? '');
  const failure = { step, reason: demand.replace(/\.$/, '') };
  return { name: rule, sentence: describeBreach(finding), status: 'broken', failure };
}

/** Gives ballots that are too long for a message or a row the labels of their badges. */
function withShortBallots(playback: TracePlayback): TracePlayback {
  const { names, protocol } = playback;
  const ballots = Array.from({ length: protocol.ballots }, (_, index) => names.ballot(index + 1));
  if (ballots.every(({ length }) => length <= MAX_BALLOT_LENGTH)) return playback;
  const ballot = (rank: number): string =>
    rank === NO_BALLOT ? names.ballot(rank) : drawnBallot(rank, playback);
  return { ...playback, names: { ...names, ballot } };
}

function figureIdAt({ compiledTrace: { trace, acceptors } }: TracePlayback, step: number) {
  const { kind, at } = trace.events[step - 1]!.event;
  if (kind === 'decided' || kind === 'chosen') return null;
  return kind === 'prepare' || kind === 'accept' ? leaderIdOf(at, acceptors) : at;
}

/**
 * Returns null unless the model's invariants agree with the checker. They do not if it has doubts,
 * or if it allows an optimization that the model lacks.
 */
export function picturedTraceOf(trace: LoadedTrace): PicturedTrace | null {
  const { result, stepOfLine } = trace;
  const { hasSlots, hasMutableValue } = traceProfileOf(result.trace.header);
  if (trace.playback === null || hasSlots || hasMutableValue || result.register) return null;
  const playback = withShortBallots(trace.playback);
  const findings = result.findings.filter(isSafetyFinding);
  const isInDoubt =
    findings.length === 0
      ? result.verdict === 'unsafe' || result.verdict === 'inconclusive'
      : findings.some(({ unresolved }) => unresolved);
  const traceRun = isInDoubt || result.lost > 0 ? null : runOfTrace(playback);
  if (traceRun === null) return null;
  const violations = findings
    .filter((finding) => findings.find(({ rule }) => rule === finding.rule) === finding)
    .map((finding) => violationOf(finding, stepOfLine(finding.line) ?? 0));
  const firstViolation = Math.min(...violations.map(({ failure }) => failure!.step));
  const breaksEarlier = [...firstViolationsByStep(executeRun(traceRun.run)).keys()].some(
    (step) => traceRun.stepCounts.findIndex((count) => count >= step) < firstViolation,
  );
  if (breaksEarlier) return null;
  // A correct vote can complete a disagreement, so only a broken rule of a role blames a node.
  const faults = findings.flatMap(({ severity, line }) => {
    const step = stepOfLine(line);
    return severity === 'safety' && step !== null
      ? { step, figureId: figureIdAt(playback, step) }
      : [];
  });
  return { ...traceRun, playback, violations, faults };
}

/** Returns the model's invariants after `cursor` events, and the rules that the checker saw broken. */
export function traceInvariantsAt(
  { run, stepCounts, violations }: PicturedTrace,
  cursor: number,
): ShownInvariant[] {
  const broken = violations.filter(({ failure }) => failure!.step <= cursor);
  const ofModel = invariantsAt(run, stepCounts[cursor]!, 'all').map(
    ({ failure, ...invariant }) => ({
      ...invariant,
      failure: failure && {
        ...failure,
        step: stepCounts.findIndex((count) => count >= failure.step),
      },
    }),
  );
  return [
    ...broken,
    ...ofModel.filter((invariant) => !broken.some((rule) => keyOf(rule) === keyOf(invariant))),
  ];
}

/** Returns one card for all the nodes that log a decision, if there are any. */
function learnersAt({ playback, faults }: PicturedTrace, cursor: number): SceneNode[] {
  const { compiledTrace, names } = playback;
  const decisions = compiledTrace.trace.events.flatMap(({ event }, index) =>
    event.kind === 'decided'
      ? { at: event.at, value: names.value(compiledTrace.valueOf(event.value)), step: index + 1 }
      : [],
  );
  const ids = [...new Set(decisions.map(({ at }) => at))].sort();
  if (ids.length === 0) return [];
  const factsAt = (step: number): SceneFact[] =>
    ids.map((id) => {
      const values = decisions.flatMap((made) =>
        made.at === id && made.step <= step ? made.value : [],
      );
      const text = [...new Set(values)].join(', ') || 'nothing';
      return { label: drawnName(id, ids, MAX_NAME_LENGTH), text };
    });
  const wrong = decisions.find(
    ({ step }) => step <= cursor && faults.some((fault) => fault.step === step),
  );
  const facts = markChanges(factsAt(cursor - 1), factsAt(cursor));
  return [
    {
      id: 'Decided',
      facts,
      fault: wrong && `${drawnName(wrong.at, ids, MAX_NAME_LENGTH)} is wrong`,
    },
  ];
}

/** Marks the steps in which the checker saw a node go wrong, up to `cursor` events. */
function playbackWithFaults({ run, stepCounts, faults }: PicturedTrace, cursor: number): Playback {
  const playback = playbackOfRun(run);
  const rows = playback.rows.map((row, index) => {
    const fault = faults.find(({ step }) => step <= cursor && stepCounts[step] === index + 1);
    const laneIndex = playback.lanes.findIndex(({ id }) => id === fault?.figureId);
    return laneIndex < 0 ? row : { ...row, fault: { laneIndex, text: '' } };
  });
  return { ...playback, rows };
}

export function tracePictureAt(trace: PicturedTrace, cursor: number, phase: Phase): Picture {
  const { run, stepCounts } = trace;
  const playback = playbackWithFaults(trace, cursor);
  const participants = { playback, config: run.config, requests: [], lastConcealedStep: -1 };
  // The picture infers a proposal's quorum, which need not be the one that the trace names.
  const concealsProgress = trace.playback.compiledTrace.trace.events.some(
    ({ event }) => 'quorum' in event,
  );
  const picture = pictureAt(
    { run, playback, participants, hidesIdleLeaders: false, concealsProgress },
    momentOf(stepCounts[cursor]!, phase),
  );
  // At an event that is no step, the last step's messages are no longer current.
  const envelopes =
    stepCounts[cursor] === stepCounts[cursor - 1]
      ? picture.envelopes
          .filter(({ status }) => status === 'in flight')
          .map((envelope) => ({ ...envelope, isCurrent: false, isNew: false }))
      : picture.envelopes;
  return { ...picture, learners: learnersAt(trace, cursor), envelopes };
}
