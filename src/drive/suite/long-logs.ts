/**
 * What a machine of two slots and two ballots does not show: more of both, prepares from a slot on, decisions out of order, trimming and snapshots.
 * log-moves.ts draws what happens, log-play.ts plays it; here a wrong log is made short, and the explorer says what it costs.
 */
import { distinct, referenceLearner } from '../../../model/learner.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { namesIn } from '../../../model/slots.js';
import type { Synod } from '../../../model/synod.js';
import { initialCluster } from '../../../model/synod.js';
import type { Value } from '../../../model/words.js';
import { PLAIN_NAMES } from '../../../model/words.js';
import { randomNumbers } from '../../base/random.js';
import type { Run } from '../../engine/counterexample/run.js';
import { explore } from '../../engine/engine.js';
import { describeRun } from '../../report/text/run.js';
import { traceOfRun } from '../../trace/from-run.js';
import type { Subject } from '../acceptor/acceptor.js';
import type { Case } from '../acceptor/case.js';
import { brokenConsensus } from '../acceptor/cost.js';
import { showDecisions, showInput, showReplies, showStep } from '../acceptor/wording.js';
import { DriverError } from '../adapter/error.js';
import { plainNaming } from '../module/tokens.js';
import type { AcceptorReport, Consequence, RuleResult } from './acceptor-report.js';
import { adviceFor } from './advice.js';
import type { SuiteOptions } from './findings.js';
import type { Move } from './log-moves.js';
import { BALLOTS, SIZES, VALUES, movesOf, scriptsOf } from './log-moves.js';
import type { LogBreach } from './log-play.js';
import { ONE_SLOT, breachIn } from './log-play.js';

/** So many wrong logs are made short, and explored: in all, and of those whose wrong answer is alike. */
const LOOKED_INTO = { all: 40, alike: 2 };

/** Once a rule is broken, so many times as many logs are drawn to find what that costs. */
const MORE = 4;

interface Wrong {
  readonly slots: number;
  readonly symptom: Case;
  readonly consequence: Consequence | undefined;
}

export interface LongLogs {
  readonly played: NonNullable<AcceptorReport['bounds']['logs']>;
  readonly notChecked: readonly string[];
  readonly wrong: Wrong | undefined;
}

/** An adapter may fail here, as its log may have an end: then it is started anew. */
export async function runLongLogs(
  subject: Subject,
  { seed, progress }: SuiteOptions,
): Promise<LongLogs> {
  const played = { count: 0, slots: 0, ballots: BALLOTS };
  const looked: string[] = [];
  let wrong: Wrong | undefined;
  for (const { slots, logs } of subject.maxBallot < BALLOTS ? [] : SIZES) {
    progress?.(`running logs of ${slots} slots`);
    subject.spread(slots);
    subject.call(plainNaming(subject.tokens.kind, BALLOTS, VALUES));
    const scripts = scriptsOf(slots, subject.caps);
    try {
      for (
        let log = 0;
        log < logs * (wrong?.slots === slots ? MORE : 1) &&
        looked.length < LOOKED_INTO.all &&
        wrong?.consequence === undefined;
        log++
      ) {
        const moves =
          scripts[log] ?? movesOf(slots, subject.caps, randomNumbers(seed, played.count));
        const breach = await breachIn(subject, moves);
        [played.count, played.slots] = [played.count + 1, slots];
        if (
          breach === undefined ||
          looked.filter((kind) => kind === kindOf(breach)).length >= LOOKED_INTO.alike
        )
          continue;
        looked.push(kindOf(breach));
        const found = await wrongIn(subject, moves, breach);
        if (wrong === undefined || found.consequence !== undefined) wrong = { ...found, slots };
      }
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      await subject.again();
      return {
        played,
        wrong,
        notChecked: [
          ...notOffered(subject),
          `logs of ${slots} slots: ${error.message.split('\n')[0]!}`,
        ],
      };
    }
  }
  return { played, wrong, notChecked: notOffered(subject) };
}

/** The same for the same ballots and values, in whatever slot. */
const kindOf = ({ broken }: LogBreach): string => broken.numbers.replace(/ in slot \d+/g, '');

/** The report, with what longer logs show if that is worse. */
export function withLongLogs(
  report: AcceptorReport,
  { played, notChecked, wrong }: LongLogs,
): AcceptorReport {
  const told = {
    ...report,
    bounds: { ...report.bounds, ...(played.count > 0 && { logs: played }) },
    notChecked: [...report.notChecked, ...notChecked],
  };
  return wrong === undefined || (wrong.consequence === undefined && report.verdict !== 'conforms')
    ? told
    : showing(told, wrong);
}

const OFFERS = {
  decided: 'being told what is decided',
  gaps: 'decisions that come out of order',
  from: 'prepares from a slot on',
  trim: 'being told to trim',
  install: 'snapshots from other nodes',
} as const;

const notOffered = ({ caps }: Subject): string[] =>
  Object.entries(OFFERS).flatMap(([name, what]) =>
    caps[name as keyof typeof OFFERS] === true
      ? []
      : [`${what}: "${name}": true among its capabilities asks for that`],
  );

async function wrongIn(
  subject: Subject,
  moves: readonly Move[],
  found: LogBreach,
): Promise<Omit<Wrong, 'slots'>> {
  const short = await shortened(subject, moves, found);
  // Mostly the less has happened, the more can be lost.
  for (const breach of [short, found]) {
    const consequence = consequenceOf(subject, breach);
    if (consequence !== undefined) return { symptom: caseOf(subject, breach), consequence };
  }
  return { symptom: caseOf(subject, short), consequence: undefined };
}

/** Leaves out ever shorter stretches, as long as the wrong answer is alike. */
async function shortened(
  subject: Subject,
  all: readonly Move[],
  first: LogBreach,
): Promise<LogBreach> {
  let [moves, breach] = [all, first];
  for (let stretch = moves.length >> 1; stretch > 0; stretch >>= 1) {
    for (let end = moves.length; end > 0; end -= stretch) {
      const fewer = [...moves.slice(0, Math.max(0, end - stretch)), ...moves.slice(end)];
      const found = await breachIn(subject, fewer);
      if (found !== undefined && kindOf(found) === kindOf(first)) [moves, breach] = [fewer, found];
    }
  }
  return breach;
}

function consequenceOf(
  { tokens }: Subject,
  { slot, transitions, believed, broken: { rule } }: LogBreach,
): Consequence | undefined {
  const start = initialCluster(ONE_SLOT);
  const protocol: Synod =
    believed === undefined
      ? ONE_SLOT
      : { ...ONE_SLOT, learner: (said) => distinct([...referenceLearner(said), believed]) };
  const members = `in slot ${slot + 1}; a1 does what it was seen to do above, and nothing else; the other 2 are correct`;
  const exploration = explore(protocol, {
    start: transitions.at(-1)?.next ?? start,
    properties: [],
    symmetry: 'none',
    sweep: false,
  });
  const broken = brokenConsensus({ protocol, members, clients: VALUES, exploration });
  if (broken === null) return undefined;
  const names = namesIn(tokens, tokens.names, slot);
  const run = { start, transitions: [...transitions, ...broken.run.transitions] };
  return {
    property: broken.name,
    because: `${believed === undefined ? '' : `after action ${transitions.length} a1 tells ${names.value(believed)} as decided, so `}${broken.because(names)}`,
    cluster: members,
    actions: run.transitions.length,
    run: describeRun(ONE_SLOT, run, names),
    trace: traceOf(run, transitions.length, believed),
    breaks: believed === undefined ? [{ rule, acceptor: 'a1', action: transitions.length }] : [],
  };
}

/** What it tells as decided after so many actions, a learner believes. */
function traceOf(run: Run, seen: number, believed: Value | undefined): Consequence['trace'] {
  const [header, ...events] = traceOfRun(ONE_SLOT, run, { id: 'Agreement' });
  if (believed === undefined) return [header, ...events];
  const before =
    traceOfRun(ONE_SLOT, { ...run, transitions: run.transitions.slice(0, seen) }).length - 1;
  events.splice(before, 0, {
    at: `l${(believed % VALUES) + 1}`,
    kind: 'decided',
    value: PLAIN_NAMES.value(believed),
  });
  return [{ ...header, events: events.length }, ...events];
}

function caseOf(
  { tokens: { names } }: Subject,
  { broken, slot, steps, believed }: LogBreach,
): Case {
  const { answer: last } = steps.at(-1)!;
  return {
    ...broken,
    inputs: steps.map(({ input }) => showInput(input, names)),
    steps: steps.map(({ input, answer }) => showStep(input, answer, names)),
    expected:
      believed !== undefined
        ? `no decision in slot ${slot + 1} but what is chosen`
        : broken.rule === 'promise-reports-highest-vote'
          ? `its highest vote in slot ${slot + 1}, or a floor above that slot, or a refusal`
          : 'a refusal',
    got:
      believed === undefined
        ? showReplies(last.told?.replies ?? last.replies, names)
        : showDecisions(last, names),
  };
}

function showing(
  { proof: _, ...report }: AcceptorReport,
  { slots, symptom, consequence }: Wrong,
): AcceptorReport {
  const { rule: id } = symptom;
  const verdict = consequence === undefined ? 'deviates' : 'unsafe';
  const before = report.rules.find((rule) => rule.id === id);
  const broken: RuleResult = {
    id,
    severity: ruleNamed(id).severity,
    result: 'broken',
    exercised: (before?.exercised ?? 0) + 1,
    broken: (before?.broken ?? 0) + 1,
  };
  return {
    ...report,
    slots,
    verdict,
    symptom,
    ...(consequence && { consequence }),
    summary:
      consequence === undefined
        ? `it breaks a rule in a log of ${slots} slots; no run that was tried chooses two values because of it, others may`
        : `a cluster with this acceptor can ${consequence.property === 'Validity' ? 'decide a value that nobody proposed' : 'choose or decide two values in a slot'}`,
    besides: {
      slots: report.slots ?? 1,
      verdict: report.verdict,
      summary: report.summary,
      learnedStates: report.bounds.learnedStates,
    },
    others: [...(report.symptom ? [report.symptom] : []), ...report.others].filter(
      ({ rule }) => rule !== id,
    ),
    rules:
      before === undefined
        ? [...report.rules, broken]
        : report.rules.map((rule) => (rule === before ? broken : rule)),
    next: adviceFor(verdict, true, [id], []),
  };
}
