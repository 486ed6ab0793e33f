/** Stories against the rules: those of the trace checker, each defined in model What a broken rule can cost, the checker finds, too. */
import type { CheckResult } from '../../check/types/result.js';
import { newExplorations } from '../../check/types/result.js';
import type { Finding } from '../../check/rules/finding.js';
import { choosableIn } from '../../../model/fast.js';
import { majorities } from '../../../model/quorum.js';
import type { Vote } from '../../../model/words.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import { checkTrace } from '../../check/pipeline.js';
import { eventIn } from '../../check/profiles/multi/slots/slots.js';
import { compile } from '../../check/rules/compile.js';
import { benchFor } from '../../check/rules/context.js';
import { judge } from '../../check/rules/judge.js';
import type { Trace } from '../../trace/trace.js';
import { noneFast } from './fast.js';
import { asOneDecision, reportedTo } from './lines.js';
import type { Cast } from './trace.js';
import { bestHeard, chronicle, fastBallots, nodeIn, votesTold } from './trace.js';
import type { Story } from './story.js';

/** What the last announcements of a story break, and which rules they put to the test. */
export interface Judgement {
  readonly findings: readonly Finding[];
  /** Rules that the last announcements put to the test. */
  readonly tested: readonly string[];
  /** False: all that is wrong is whose ballot it is. The ballots of Paxos.tla have no owners: what the leader did, it allows. */
  readonly mayCost: boolean;
}

const NOTHING: Judgement = { findings: [], tested: [], mayCost: false };

/** Costs are not looked for. */
const quickly = () => ({ explorations: { left: 0 }, maxErrors: 50 });

/** What the rules are asked of. */
export const judgedAs = (cast: Cast, story: Story): Story =>
  cast.isRegister === true ? asOneDecision(cast, story) : story;

/** Judges the end of the story; what came before was judged before. */
export function judgeEnd(cast: Cast, given: Story): Judgement {
  const last = given.at(-1);
  if (last?.kind !== 'input' || last.outcome.out.length === 0) return NOTHING;
  const story = judgedAs(cast, given);
  const { trace } = chronicle(cast, story, cast.node);
  const start = trace.events.length - last.outcome.out.length;
  const judged = slotsIn(cast, last.outcome.out).map((slot) =>
    judgeIn(cast, story, { trace: seenFrom(trace, slot), start, slot }),
  );
  if (judged.length === 1) return judged[0]!;
  return {
    findings: judged.flatMap(({ findings }) => findings),
    tested: judged.flatMap(({ tested }) => tested),
    mayCost: judged.some(({ mayCost }) => mayCost),
  };
}

/** The slots that the announcements are about; of one decision it is undefined. What is about all slots is judged in the first. */
function slotsIn({ values }: Cast, out: readonly DriveAnnouncement[]): (number | undefined)[] {
  return values.isLog
    ? [...new Set(out.map((message) => (message.kind === 'prepare' ? 1 : (message.slot ?? 1))))]
    : [undefined];
}

/** Seen from one slot a log is one decision. */
function seenFrom(trace: Trace, slot: number | undefined): Trace {
  if (slot === undefined) return trace;
  const events = trace.events.flatMap(({ event, line }) => {
    const seen = eventIn(event, slot);
    return seen === null ? [] : [{ event: seen, line }];
  });
  return { ...trace, header: { ...trace.header, profile: 'synod' }, events };
}

function judgeIn(
  cast: Cast,
  story: Story,
  {
    trace,
    start,
    slot,
  }: { readonly trace: Trace; readonly start: number; readonly slot: number | undefined },
): Judgement {
  const { tested, broken } = glance(trace, start);
  const wrong = broken.filter((rule) => !isExcused(cast, story, rule, slot));
  if (wrong.length === 0) return { findings: [], tested, mayCost: false };
  const findings = checkTrace(trace, 'harness', quickly()).findings.filter(
    ({ line, at, rule }) =>
      at === nodeIn(cast, story) && line > start + 1 && !isExcused(cast, story, rule, slot),
  );
  return {
    findings: findings.map((finding) => ({ ...finding, ...(slot !== undefined && { slot }) })),
    tested,
    mayCost: wrong.some((rule) => rule !== 'ballot-owned'),
  };
}

/** The rules go by the promises of one ballot. A leader may know more. */
function isExcused(cast: Cast, story: Story, rule: string, slot: number | undefined): boolean {
  if (rule === 'accept-takes-highest-vote') return isFounded(cast, story, slot);
  return rule === 'accept-has-quorum' && slot !== undefined && isKnown(cast, story, slot);
}

/** What is proposed in this slot. */
function proposalsIn(
  { ballots, values }: Cast,
  out: readonly DriveAnnouncement[],
  slot: number,
): Vote[] {
  return out
    .flatMap((message) =>
      message.kind === 'accept'
        ? [{ ballot: ballots.rankOf(message.ballot), value: values.indexIn(message) }]
        : [],
    )
    .filter(({ value }) => values.slotOf(value) === slot);
}

/** It was told of the votes of a majority for what it proposes in this slot: no promise has to tell it, and acceptors that have trimmed the slot do not. */
function isKnown(cast: Cast, story: Story, slot: number): boolean {
  const { told, outcome } = story.filter((part) => part.kind === 'input').at(-1)!;
  return proposalsIn(cast, outcome.out, slot).every(
    ({ value }) => bestHeard(told, value).voters.length * 2 > cast.acceptors,
  );
}

/**
 * What it proposes it has proposed before, or was told of a vote for it, in a ballot that is not below any vote reported now: nothing else
 * can be chosen below that proposal, nor, by these promises, since. Where clients propose, something else can be chosen in the very ballot.
 */
function isFounded(cast: Cast, story: Story, slot = 1): boolean {
  const parts = story.filter((part) => part.kind === 'input');
  const { told, outcome } = parts.at(-1)!;
  const known = [
    ...told.flatMap(({ replies }) => votesTold(replies)),
    ...parts.slice(0, -1).flatMap((part) => proposalsIn(cast, part.outcome.out, slot)),
  ];
  return proposalsIn(cast, outcome.out, slot).every(({ ballot, value }) => {
    const reported = reportedTo(ballot, told)
      .filter((vote) => cast.values.slotOf(vote.value) === slot)
      .map((vote) => vote.ballot);
    if (cast.values.isFast && nothingElseChosen(cast, story, { ballot, value })) return true;
    return known.some(
      (vote) =>
        vote.value === value &&
        (cast.values.isFast
          ? vote.ballot > Math.max(...reported)
          : vote.ballot >= Math.max(...reported)),
    );
  });
}

/**
 * Clients proposed in the highest ballot that promises report, and by all votes there of which the leader was ever told nothing but this value can be chosen in it:
 * an acceptor votes there once.
 */
function nothingElseChosen(cast: Cast, story: Story, { ballot, value }: Vote): boolean {
  const { told } = story.filter((part) => part.kind === 'input').at(-1)!;
  const highest = Math.max(...reportedTo(ballot, told).map((vote) => vote.ballot));
  if (!fastBallots(cast, story).includes(highest)) return false;
  const promised = told.flatMap(({ from, replies: [reply] }) =>
    reply?.kind === 'promise' && reply.ballot === ballot ? [[from, null] as const] : [],
  );
  const voted = told.flatMap(({ from, replies }) =>
    votesTold(replies).flatMap((vote) => (vote.ballot === highest ? [[from, vote] as const] : [])),
  );
  const quorums = {
    ...majorities(cast.acceptors),
    fast: { ...noneFast(cast.acceptors), ballots: [highest] },
  };
  return choosableIn(quorums, highest, new Map<number, Vote | null>([...promised, ...voted])).every(
    (other) => other === value,
  );
}

/** Each event once against its rules, which is all that `check` does with a log that hides nothing and breaks none. */
function glance(
  trace: Trace,
  start: number,
): { readonly tested: string[]; readonly broken: string[] } {
  const bench = benchFor(compile(trace));
  const isNew = ({ line }: { readonly line: number }): boolean => line > start + 1;
  for (const { event, line } of trace.events.filter((one) => !isNew(one)))
    judge(bench, event, line);
  const before = { ...bench.exercised };
  for (const { event, line } of trace.events.filter(isNew)) judge(bench, event, line);
  return {
    tested: Object.keys(bench.exercised).filter((rule) => bench.exercised[rule]! > before[rule]!),
    broken: bench.findings.map(({ rule }) => rule),
  };
}

/** The whole story with what it can cost a cluster in which everybody is correct from there on; of a log, in this slot. */
export const costOf = (cast: Cast, story: Story, slot?: number, maxStates?: number): CheckResult =>
  checkTrace(seenFrom(chronicle(cast, judgedAs(cast, story), cast.node).trace, slot), 'harness', {
    explorations: { ...newExplorations(), maxStates },
  });
