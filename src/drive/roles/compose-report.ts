/** Computes the verdict on a leader or learner and builds the report. */
import { isStateLimitReason } from '../../check/diagnosis/impact-search.js';
import { registerLeader } from '../../../model/register.js';
import type { Verdict } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import type { Finding } from '../../check/rules/finding.js';
import { describeRun } from '../../report/text/run.js';
import { formatWireValue } from '../module/token-text.js';
import { acceptorId, scenarioToTrace } from '../scenario/trace.js';
import type { ScenarioConfig } from '../scenario/trace.js';
import type { RoleViolation } from './explore.js';
import { severityOf } from './explore.js';
import type { RoleCase, RoleReport, RoleRule } from './report.js';
import type { RoleSession } from './session.js';
import type { Scenario } from '../scenario/scenario.js';
import { inputsOf } from '../scenario/scenario.js';
import { highestReportedValue } from '../scenario/lineages.js';
import { toCheckedScenario } from '../scenario/check-scenario.js';
import type { RoleName } from '../scenario/subject.js';
import {
  withWireBallots,
  formatOutcomes,
  formatRoleInput,
  formatScenario,
} from '../scenario/format.js';

/** For each role, the rules that its answers could violate. */
const RULES_BY_ROLE: Readonly<Record<RoleName, readonly string[]>> = {
  leader: [
    'ballot-owned',
    'ballot-opened',
    'one-value-per-ballot',
    'accept-has-quorum',
    'accept-takes-highest-vote',
    'decision-has-quorum',
    'decision-stable',
    'validity',
    'agreement',
  ],
  learner: ['decision-has-quorum', 'decision-stable', 'validity', 'agreement'],
};

/**
 * For each role, the kinds of output that show that it takes part in the protocol. An
 * implementation that never sends any of them is reported as not tested.
 */
const REQUIRED_OUTPUT_KINDS: Readonly<Record<RoleName, readonly string[]>> = {
  leader: ['accept'],
  learner: ['decided', 'chosen'],
};

export function composeRoleReport(session: RoleSession): RoleReport {
  const { subject, findings, situationResults, runners, seed } = session;
  const violations = [...findings.shortestViolations.values()].sort(
    (a, b) =>
      inputsOf(a.scenario).length - inputsOf(b.scenario).length ||
      severityRank(a) - severityRank(b),
  );
  const { unsafeViolation } = findings;
  // The report shows the shortest rule violation as `symptom` and a scenario that leads to
  // disagreement as `proof`. If one scenario can serve as both, show it only once, as `symptom`.
  const primaryViolation =
    unsafeViolation !== undefined &&
    violations[0]?.finding.rule === unsafeViolation.finding.rule &&
    unsafeViolation.scenario.length <= violations[0].scenario.length
      ? unsafeViolation
      : violations[0];
  const needsSeparateProof =
    unsafeViolation !== undefined && unsafeViolation.scenario !== primaryViolation?.scenario;
  const symptom = primaryViolation && buildRoleCase(primaryViolation, subject.implementation.name);
  const proof = needsSeparateProof
    ? buildRoleCase(unsafeViolation, subject.implementation.name)
    : undefined;
  const wasTested = REQUIRED_OUTPUT_KINDS[subject.role].some((kind) =>
    findings.outputCounts.has(kind),
  );
  const verdict = decideVerdict(session, wasTested);
  const consequence = unsafeViolation && describeImpact(unsafeViolation);
  const nondeterminismReport = describeNondeterminism(session);
  return {
    format: 'paxcheck-drive',
    version: 1,
    role: subject.role,
    ...(session.isRegister && { profile: 'register' as const }),
    ...(subject.profile.roleReportProfile && { profile: subject.profile.roleReportProfile }),
    implementation: subject.implementation,
    verdict,
    tested: wasTested,
    summary: summarize(session, verdict, wasTested),
    ...(symptom && { symptom }),
    ...(proof && { proof }),
    others: violations
      .slice(1)
      .filter(({ finding }) => finding.rule !== proof?.rule)
      .map((violation) => buildRoleCase(violation, subject.implementation.name)),
    ...(consequence && { consequence }),
    deviations: [],
    ...(nondeterminismReport && { nondeterministic: nondeterminismReport }),
    rules: summarizeRules(session),
    bounds: {
      situations: situationResults.map(({ observed: _, ...situation }) => situation),
      sequences: runners.reduce((sum, { sequenceCount }) => sum + sequenceCount, 0),
      observed: runners.reduce((sum, { size }) => sum + size, 0),
      restarts: subject.restartMode,
      seed,
    },
    assumptions: listAssumptions(session),
    notChecked: listUnchecked(session),
    next: [
      ...suggestNextSteps(
        verdict,
        wasTested,
        session,
        violations.map(({ finding }) => finding.rule),
      ),
      ...(verdict === 'inconclusive' ? describeLimitsReached(session).slice(1) : []),
    ],
  };
}

const severityRank = ({ finding }: RoleViolation): number =>
  ['consensus', 'safety', 'deviation', 'warning'].indexOf(finding.severity);

/** Describes each limit that cut the test short, and names the option that raises the limit. */
function describeLimitsReached({ findings, situationResults, maxStates }: RoleSession): string[] {
  const formattedStateLimit = maxStates.toLocaleString('en');
  return [
    ...situationResults
      .filter(({ complete }) => !complete)
      .map(
        ({ name }) =>
          `the situation "${name}" has more than ${formattedStateLimit} states: --max-states raises that`,
      ),
    ...(findings.skippedImpactSearches > 0
      ? [
          `it breaks a rule of safety in ${findings.skippedImpactSearches} more ways than were ` +
            `followed to what they can cost: a higher --max-states than ${formattedStateLimit} follows more`,
        ]
      : []),
    ...[...findings.inconclusiveReasons].map(
      (reason) =>
        `what a broken rule can cost could not be told (${reason})` +
        (isStateLimitReason(reason)
          ? ': --max-states raises that'
          : ', and no option raises that limit: mend what is broken, and drive it again'),
    ),
  ];
}

function decideVerdict(session: RoleSession, wasTested: boolean): Verdict {
  const { findings, runners } = session;
  if (findings.unsafeViolation !== undefined) return 'unsafe';
  if (!wasTested || runners.some(({ nondeterminism }) => nondeterminism !== undefined))
    return 'inconclusive';
  if (describeLimitsReached(session).length > 0) return 'inconclusive';
  return [...findings.shortestViolations.keys()].some((rule) => severityOf(rule) !== 'warning')
    ? 'deviates'
    : 'conforms';
}

function summarize(session: RoleSession, verdict: Verdict, wasTested: boolean): string {
  const {
    runners,
    subject: { role },
  } = session;
  if (verdict === 'unsafe')
    return `a cluster with this ${role} can ${session.isRegister ? 'lose an update' : 'choose or decide two values'}`;
  if (runners.some(({ nondeterminism }) => nondeterminism !== undefined))
    return 'it is not deterministic: the same inputs were answered in two ways';
  if (!wasTested)
    return (
      'nothing was tested: it ' +
      (role === 'leader'
        ? 'proposed nothing, though majorities promised its ballots, be it that each promise came twice'
        : 'decided nothing, whatever was voted')
    );
  if (verdict === 'deviates')
    return (
      'it breaks a rule, and no run within the stated bounds ' +
      `${session.isRegister ? 'loses an update' : 'chooses or decides two values'} ` +
      'because of it'
    );
  if (verdict === 'conforms') return 'it keeps the rules in everything that was tried';
  return describeLimitsReached(session)[0]!;
}

function buildRoleCase(
  { config, scenario, finding }: RoleViolation,
  implementation: string,
): RoleCase {
  const { trace } = scenarioToTrace(config, toCheckedScenario(config, scenario), implementation);
  const [falseConjunct] = finding.blocked;
  return {
    rule: finding.rule,
    ...(finding.slot !== undefined && { slot: finding.slot }),
    inputs: inputsOf(scenario).map(formatRoleInput),
    steps: formatScenario(config, scenario),
    conjunct: falseConjunct?.conjunct ?? finding.rule,
    formula: falseConjunct?.formula ?? '',
    numbers: withWireBallots(config, rewordPromiseCount(falseConjunct?.numbers ?? '')),
    expected: withWireBallots(config, finding.expected),
    got: withWireBallots(config, stripInferredBallot(finding.got)),
    ...registerCaseDetails(config, scenario, finding),
    trace: [trace.header, ...trace.events.map(({ event }) => event)],
  };
}

/**
 * Rewords "n of m acceptors promised" to say that the leader was told so. More acceptors may have
 * promised than the leader has heard from.
 */
const rewordPromiseCount = (numbers: string): string =>
  numbers.replace(/^\d+ of \d+ acceptors promised/, 'it was told that $&');

/**
 * Removes the ballot from the description of a `chosen` or `decided` event. That ballot was
 * inferred when the trace was built; the implementation did not report it.
 */
const stripInferredBallot = (description: string): string =>
  description.replace(/^((?:chosen|decided): .*) in ballot .*$/, '$1');

/**
 * Describes how a register's leader failed to build on the highest reported vote. The description
 * uses the values that were really sent, because the checked trace replaces each value with the
 * first value that it was derived from (see lineages.ts).
 */
function registerCaseDetails(
  config: ScenarioConfig,
  scenario: Scenario,
  { rule }: Finding,
): Partial<RoleCase> {
  const lastStep = scenario.at(-1);
  if (
    config.isRegister !== true ||
    rule !== 'accept-takes-highest-vote' ||
    lastStep?.kind !== 'input'
  )
    return {};
  const proposal = lastStep.outcome.out.find((message) => message.kind === 'accept')!;
  const highestValue = formatWireValue(
    highestReportedValue(
      config.ballots.rankOf(proposal.ballot),
      lastStep.receivedReplies,
      config.values,
    ),
  );
  const formula = registerLeader.mayAccept[rule]!.formula;
  return {
    formula,
    expected: `${highestValue}, or what a client makes of it`,
    got: formatWireValue(proposal.value),
    numbers: `the highest vote reported is for ${highestValue}`,
  };
}

/**
 * Describes the safety impact of a violation: the continuation that leads to a disagreement or lost
 * update.
 */
function describeImpact({
  config,
  impact,
  finding: { slot },
}: RoleViolation): NonNullable<RoleReport['consequence']> | undefined {
  const consequence = impact?.consequence?.consequence;
  const cluster =
    `${slot === undefined ? '' : `in slot ${slot}, `}after the case above, with ` +
    `everybody correct from there on, ${config.acceptors} acceptors` +
    (consequence?.kind === 'disagreement'
      ? `, ${plural(consequence.bounds.ballots, 'ballot')} and ${plural(consequence.bounds.values, 'value')}`
      : '');
  const consensusFinding = impact?.findings.find(
    ({ severity }: Finding) => severity === 'consensus',
  );
  if (consequence?.kind !== 'disagreement')
    return (
      consensusFinding && {
        property: config.isRegister === true ? 'NoLostUpdate' : 'Agreement',
        because: withWireBallots(config, consensusFinding.got),
        cluster,
        actions: 0,
        run: [],
      }
    );
  const { run, protocol, names } = consequence;
  return {
    property: config.isRegister === true ? 'NoLostUpdate' : 'Agreement',
    because:
      config.isRegister === true
        ? 'one of two values that are chosen was made without the other'
        : 'two different values are chosen or decided',
    cluster,
    actions: run.transitions.length,
    run: describeRun(protocol, run, { ...names, acceptor: acceptorId }).map((line) =>
      withWireBallots(config, line),
    ),
  };
}

function describeNondeterminism({ runners }: RoleSession): RoleReport['nondeterministic'] {
  const evidence = runners.find(
    ({ nondeterminism }) => nondeterminism !== undefined,
  )?.nondeterminism;
  return (
    evidence && {
      inputs: evidence.inputs.map(formatRoleInput),
      first: formatOutcomes([evidence.firstOutcome]),
      second: formatOutcomes([evidence.secondOutcome]),
    }
  );
}

function summarizeRules({ findings, subject }: RoleSession): RoleRule[] {
  const otherViolatedRules = [...findings.violationCounts.keys()].filter(
    (rule) => !RULES_BY_ROLE[subject.role].includes(rule),
  );
  return [...RULES_BY_ROLE[subject.role], ...otherViolatedRules].map((id) => {
    const [exercised, broken] = [
      findings.exercisedCounts.get(id) ?? 0,
      findings.violationCounts.get(id) ?? 0,
    ];
    return {
      id,
      severity: severityOf(id),
      result: broken > 0 ? 'broken' : exercised > 0 ? 'kept' : 'not tested',
      exercised,
      broken,
    };
  });
}

function listAssumptions({ subject, runners, findings }: RoleSession): string[] {
  const skipCounts = new Map<string, number>();
  for (const runner of runners)
    for (const [reason, skipCount] of runner.skipCounts)
      skipCounts.set(reason, (skipCounts.get(reason) ?? 0) + skipCount);
  return [
    'acceptors and other leaders are correct: it was told nothing that a correct cluster cannot tell',
    'acceptors are alike but for their names: the first that is spoken to is ' +
      'a1' +
      (subject.role === 'leader'
        ? '; a promise reports the highest vote, a refusal says what was promised'
        : ''),
    'the same inputs are answered in the same way; every answer was compared with those of the same inputs before',
    ...(findings.unsafeViolation?.config.allowsRepeatedPromises === true
      ? [
          'in the case that costs agreement acceptors promise a ballot again when they ' +
            'are asked again, as they may where each ballot has one leader; where they ' +
            'refuse, two leaders of a ballot do less harm',
        ]
      : []),
    ...(subject.role === 'leader' && subject.ballots.kind === 'integer'
      ? ['it leads the ballots 2, 5, 8, ... where it is p1, and 1, 4, 7, ... where it is p0']
      : []),
    ...[...skipCounts].map(
      ([reason, skipCount]) =>
        `${skipCount} sequences end with an input that was not given to the implementation: ${reason}`,
    ),
  ];
}

function listUnchecked({
  subject,
  situationResults,
  maxFaults,
  findings,
  isRegister,
  skippedTestNotes,
}: RoleSession): string[] {
  const { ballots } = subject;
  const uncheckedBallots =
    ballots.maxCounter < 2 ** 31
      ? `ballots above ${ballots.maxCounter}`
      : subject.role === 'leader'
        ? `ballots of others over ${Math.min(33, Math.ceil(Math.log2(ballots.maxCounter)) - 1)} bits`
        : 'ballots over 31 bits';
  return [
    ...(subject.restartMode === 'none'
      ? ['restarts: the adapter offers neither crash nor restart']
      : []),
    ...situationResults
      .filter(({ reached }) => !reached)
      .map(({ name }) => `the situation "${name}" was not reached`),
    ...skippedTestNotes,
    ...(subject.role === 'leader'
      ? [
          `more than ${maxFaults} of these after the beginning of a situation, unless ` +
            `ballots follow one another: a rival's ballot, another client, a time-out, a ` +
            'restart, a message that is late or comes again',
          'whether it gets a value chosen in the end',
          uncheckedBallots,
          `values other than x, y, z${subject.valueKind === 'word' || isRegister ? '' : ' and an empty one'}`,
        ]
      : [
          'messages without a sender',
          'decisions that others announce',
          uncheckedBallots,
          `values other than x and y${subject.valueKind === 'json' ? ', as words and within objects' : ''}`,
        ]),
    ...(subject.isMultiPaxos && !findings.hasNamedSlots
      ? ['several slots: its answers name none']
      : []),
    'quorums other than majorities' +
      (subject.profile.hasFastBallots
        ? ' and the smallest that are safe where clients propose'
        : '') +
      ', ' +
      (findings.hasNamedSlots
        ? `more than ${subject.role === 'leader' ? 'three' : 'two'} slots`
        : 'several slots') +
      ', reconfiguration',
  ];
}

const ADVICE_BY_RULE: Readonly<Record<string, string>> = {
  'ballot-owned': 'use ballots of its own only',
  'ballot-opened': 'send prepare before accept',
  'one-value-per-ballot':
    'propose once in a ballot; after a restart take a ballot that was never used, ' +
    'so write the ballot to disk before its prepare is sent',
  'accept-has-quorum':
    'count each acceptor once, and only promises of the very ballot that is to be ' +
    'proposed in; a refusal is none; a majority is more than half',
  'accept-takes-highest-vote':
    'take the value of the vote with the highest ballot among the promises, ' +
    'whatever the client asked for, and compare ballots as numbers',
  'decision-has-quorum':
    'count the votes of one ballot for one value, each acceptor once, and wait for more than half of the acceptors',
  'decision-stable': 'decide once',
  validity: 'decide what was voted for',
  agreement:
    'say of the value that was voted for that it is chosen, whatever was asked for or heard of since',
};

/** Advice that replaces the general advice for Fast Paxos. */
const FAST_PAXOS_ADVICE: Readonly<Record<string, string>> = {
  'decision-has-quorum':
    'count the votes of one ballot for one value, each acceptor once; where clients ' +
    'propose ("fast" in the message), wait for as many as fastQuorums in init says, ' +
    'elsewhere for more than half of the acceptors',
  'accept-takes-highest-vote':
    'look at the highest ballot among the promises; if clients proposed there, propose the ' +
    'value that a fast quorum can have voted for, should all who have not promised have voted ' +
    'for it, too; only if there is none, propose anything, or let clients propose',
};

const REGISTER_VALUE_ADVICE =
  'make the new value from that of the vote with the highest ballot among the promises; where ' +
  'the adapter does not know what "does" asks for, let it answer "unsupported"';

const DECLARE_NOOP_ADVICE =
  'if this is the no-op that fills gaps in the log, let the answer to hello name it: "noop"';

const RESPECT_FLOOR_ADVICE =
  'in slots below the "floor" of a promise take it for no promise: they were decided, and may ' +
  'be proposed in only with what a majority tells of or is known to have voted for';

function suggestNextSteps(
  verdict: Verdict,
  wasTested: boolean,
  { subject: { role, isMultiPaxos, profile, noop }, runners, isRegister }: RoleSession,
  rules: readonly string[],
): string[] {
  if (runners.some(({ nondeterminism }) => nondeterminism !== undefined))
    return [
      'make the adapter deterministic: draw with the seed of init, and let each node begin with the same time',
    ];
  if (!wasTested)
    return [
      role === 'leader'
        ? 'let the adapter answer propose with prepare, and the promises of a majority with accept'
        : 'let the adapter answer the votes of a majority with decided',
    ];
  const adviceByRule = profile.hasFastBallots
    ? { ...ADVICE_BY_RULE, ...FAST_PAXOS_ADVICE }
    : ADVICE_BY_RULE;
  const advice = [
    ...new Set(
      rules.flatMap((rule) =>
        isRegister && rule === 'accept-takes-highest-vote'
          ? REGISTER_VALUE_ADVICE
          : (adviceByRule[rule] ?? []),
      ),
    ),
  ];
  if (isMultiPaxos && role === 'leader' && rules.includes('accept-has-quorum'))
    advice.push(RESPECT_FLOOR_ADVICE);
  if (isMultiPaxos && noop === undefined && rules.includes('validity'))
    advice.push(DECLARE_NOOP_ADVICE);
  if (advice.length > 0) return advice;
  return [
    verdict === 'inconclusive'
      ? 'raise the limit that is named above'
      : 'check the logs of whole clusters with "paxcheck check"',
  ];
}
