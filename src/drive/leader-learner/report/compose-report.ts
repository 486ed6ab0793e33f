/** Builds the report on a leader or learner from the suite's findings. */

import type { FailedConjunct } from '../../../../model/guard.js';
import { registerLeader } from '../../../../model/register.js';
import type { Verdict } from '../../../../model/rules/rules.js';
import { plural } from '../../../base/base.js';
import type { Finding } from '../../../check/rules/finding.js';
import { FIXED_LIMITS } from '../../../report/text/fixed-limits.js';
import { RULE_GUIDES } from '../../../report/text/rule-guides.js';
import { describeRun } from '../../../report/text/run.js';
import { formatWireValue } from '../../adapter/module/token-text.js';
import type { DriveProfileId } from '../../adapter/profiles.js';
import { type CountedRuleResult, composeCommonReport, ruleResultOf } from '../../common-report.js';
import type { Terms } from '../../terms.js';
import type { Impact, SuiteEvidence } from '../../verdict.js';
import { type RoleFindings, type RoleViolation, severityOf } from '../explore.js';
import { toCaseTrace } from '../scenario/check-scenario.js';
import { formatOutcomes, formatRoleInput, formatScenario } from '../scenario/format.js';
import { highestReportedValue } from '../scenario/lineages.js';
import { type Scenario, inputsOf } from '../scenario/scenario.js';
import { type RoleName, isColocatedLeader } from '../scenario/subject.js';
import { acceptorId, type ScenarioConfig } from '../scenario/trace.js';
import type { RoleSession } from '../session.js';
import {
  restsOnTrimmedSlot,
  showsUnsentProposal,
  suggestAdapterChanges,
} from './adapter-advice.js';
import type { RoleCase, RoleReport } from './report.js';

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

/** The rules that a colocated node could also violate as an acceptor. */
const COLOCATED_RULES = [
  'promise-kept',
  'promise-reports-highest-vote',
  'promise-monotone',
  'vote-has-proposal',
];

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
  const evidence = roleEvidence(session);
  const common = composeCommonReport(subject.role, subject.implementation, evidence, (verdict) =>
    summarize(session, verdict, evidence),
  );
  const consequence = unsafeViolation && describeImpact(unsafeViolation);
  const nondeterminismReport = describeNondeterminism(session);
  return {
    ...common,
    ...session.profile.reportFields,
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
      situations: situationResults,
      sequences: runners.reduce((sum, { sequenceCount }) => sum + sequenceCount, 0),
      observed: runners.reduce((sum, { size }) => sum + size, 0),
      restarts: subject.restartMode,
      seed,
    },
    assumptions: listAssumptions(session),
    notChecked: [
      ...subject.terms.listUntestedRoles(subject.role),
      ...listHiddenByKnownFailures(session, evidence),
      ...listUnchecked(session),
    ],
    next: [
      ...suggestNextSteps(
        common.verdict,
        common.tested,
        session,
        violations.map(({ finding }) => finding.rule),
      ),
      ...(common.verdict === 'inconclusive'
        ? describeLimitsReached(session).map((limit) => `The test is incomplete: ${limit}.`)
        : []),
    ],
  };
}

const severityRank = ({ finding }: RoleViolation): number =>
  ['consensus', 'safety', 'deviation', 'warning'].indexOf(finding.severity);

/**
 * Describes each limit that cut the test short, and what to do about it. If a limit is fixed, more
 * states cannot make the test pass, so only the fixed limits are listed.
 */
function describeLimitsReached({ findings, situationResults, maxStates }: RoleSession): string[] {
  const describeReason = (reason: string, advice: string): string =>
    `the safety impact of a violation is unknown (${reason}); ${advice}`;
  const impacts = [...findings.unknownImpacts.values()];
  const fixedLimits = impacts.filter(({ limit }) => limit !== 'impact-states');
  if (fixedLimits.length > 0)
    return fixedLimits.map(({ reason }) =>
      describeReason(reason, 'fix the violation and test again'),
    );
  const formattedStateLimit = maxStates.toLocaleString('en');
  return [
    ...situationResults
      .filter(({ complete }) => !complete)
      .map(
        ({ name }) =>
          `the scenario "${name}" has more than ` +
          `${formattedStateLimit} states; raise --max-states`,
      ),
    ...(findings.skippedImpactSearches > 0
      ? [
          `the safety impact of ${plural(findings.skippedImpactSearches, 'more violation')} ` +
            `was not checked; raise --max-states above ${formattedStateLimit}`,
        ]
      : []),
    ...impacts.map(({ reason }) => describeReason(reason, 'raise --max-states')),
  ];
}

const isNondeterministic = ({ runners }: RoleSession): boolean =>
  runners.some(({ nondeterminism }) => nondeterminism !== undefined);

const decidesOnUncastVotes = ({ reportUses }: RoleFindings): boolean =>
  reportUses.has('reports-uncast-vote') && reportUses.has('decides-on-reports');

function listImpacts({ findings }: RoleSession): Impact[] {
  if (findings.unsafeViolation !== undefined) return ['counterexample'];
  if (findings.unknownImpacts.size + findings.skippedImpactSearches > 0) return ['unknown'];
  return [...findings.shortestViolations.keys()].some((rule) => severityOf(rule) !== 'warning')
    ? ['harmless']
    : [];
}

function roleEvidence(session: RoleSession): SuiteEvidence {
  const { subject, findings } = session;
  return {
    impacts: listImpacts(session),
    gaps: [
      isNondeterministic(session) &&
        `the ${subject.role} is nondeterministic: it answered the same inputs in two different ways`,
      decidesOnUncastVotes(findings) &&
        'the node reports proposals that it has not voted for, and also decides on reported ' +
          'votes; a cluster of such nodes may decide a value that is not chosen',
      ...describeLimitsReached(session),
    ].filter((gap) => gap !== false),
    tested: REQUIRED_OUTPUT_KINDS[subject.role].some((kind) => findings.outputCounts.has(kind)),
  };
}

/** Returns true if the violation leads to a value that nobody proposed, but not to a second value. */
function violatesOnlyValidity({ impact }: RoleViolation): boolean {
  const failures = impact?.findings.filter(({ severity }) => severity === 'consensus') ?? [];
  return (
    impact?.consequence?.consequence.kind !== 'disagreement' &&
    failures.length > 0 &&
    failures.every(({ rule }) => rule === 'validity')
  );
}

function summarize(
  session: RoleSession,
  verdict: Verdict,
  { tested, gaps }: SuiteEvidence,
): string {
  const { role } = session.subject;
  if (verdict === 'unsafe')
    return (
      `a cluster with this ${role} can ` +
      (violatesOnlyValidity(session.findings.unsafeViolation!)
        ? 'decide a value that nobody proposed'
        : session.profile.hasMutableValue
          ? 'lose an update'
          : 'choose or decide two values') +
      (restsOnTrimmedSlot(session.findings) ? ' if its acceptors trim their logs' : '')
    );
  if (!tested && !isNondeterministic(session))
    return (
      `nothing was tested: the ${role} ` +
      (role === 'leader'
        ? 'never proposed a value, even after promises from a majority'
        : 'never decided a value, even after votes from a majority')
    );
  if (verdict === 'deviates')
    return (
      `the ${role} violates a rule, but no run within the bounds ` +
      `${session.profile.hasMutableValue ? 'loses an update' : 'chooses or decides two values'} as a ` +
      'result'
    );
  const violation = session.findings.violationOfUnknownImpact;
  if (
    violation !== undefined &&
    !isNondeterministic(session) &&
    !decidesOnUncastVotes(session.findings)
  )
    return (
      `the ${role} violates ${violation.finding.rule} with ` +
      `${plural(violation.config.acceptors, 'acceptor')}; its impact is unknown`
    );
  return gaps[0] ?? `the ${role} has no violations in the tested scenarios`;
}

function buildRoleCase(
  { config, scenario, finding }: RoleViolation,
  implementation: string,
): RoleCase {
  const trace = toCaseTrace(config, scenario, finding, implementation);
  const [falseConjunct] = finding.blocked;
  return {
    rule: finding.rule,
    ...(finding.slot !== undefined && { slot: finding.slot }),
    inputs: inputsOf(scenario).map(formatRoleInput),
    steps: formatScenario(config, scenario),
    conjunct: falseConjunct?.conjunct ?? finding.rule,
    formula: falseConjunct?.formula ?? '',
    numbers: falseConjunct === undefined ? '' : describeDetails(falseConjunct),
    expected: finding.expected,
    got: finding.got,
    ...registerCaseDetails(config, scenario, finding),
    trace: [trace.header, ...trace.events.map(({ event }) => event)],
  };
}

/** More acceptors may have promised than the leader has heard from. */
const describeDetails = ({ conjunct, numbers: details }: FailedConjunct): string =>
  conjunct === 'accept-has-quorum' ? `the leader heard that ${details}` : details;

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
    !config.values.profile.hasMutableValue ||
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
    expected: `${highestValue}, or a client's update of that value`,
    got: formatWireValue(proposal.value),
    numbers: `the highest reported vote is for ${highestValue}`,
  };
}

/**
 * Describes the safety impact of a violation: the continuation that leads to a disagreement or lost
 * update.
 */
function describeImpact(
  violation: RoleViolation,
): NonNullable<RoleReport['consequence']> | undefined {
  const { config, impact } = violation;
  const { slot } = violation.finding;
  const consequence = impact?.consequence?.consequence;
  const cluster =
    `${slot === undefined ? '' : `in slot ${slot}, `}all nodes behave ` +
    `correctly after the violation; ${config.acceptors} acceptors` +
    (consequence?.kind === 'disagreement'
      ? `, ${plural(consequence.bounds.ballots, 'ballot')} and ${plural(consequence.bounds.values, 'value')}`
      : '');
  const { property, because } = config.values.profile.failureWording;
  const consensusFinding = impact?.findings.find(
    ({ severity }: Finding) => severity === 'consensus',
  );
  if (consequence?.kind !== 'disagreement')
    return (
      consensusFinding && {
        property: violatesOnlyValidity(violation) ? 'Validity' : property,
        because: consensusFinding.got,
        cluster,
        actions: 0,
        run: [],
      }
    );
  const { run, protocol, names } = consequence;
  return {
    property,
    because,
    cluster,
    actions: run.transitions.length,
    run: describeRun(protocol, run, { ...names, acceptor: acceptorId }),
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

function summarizeRules({ findings, subject }: RoleSession): CountedRuleResult[] {
  const ids = new Set([
    ...RULES_BY_ROLE[subject.role],
    ...(isColocatedLeader(subject) ? COLOCATED_RULES : []),
    ...findings.violationCounts.keys(),
  ]);
  return [...ids].map((id) => {
    const exercised = findings.exercisedCounts.get(id) ?? 0;
    const broken = findings.violationCounts.get(id) ?? 0;
    return { ...ruleResultOf({ id, severity: severityOf(id) }, exercised, broken > 0), broken };
  });
}

function listAssumptions({ subject, runners, findings }: RoleSession): string[] {
  const skipCounts = new Map<string, number>();
  for (const runner of runners)
    for (const [reason, skipCount] of runner.skipCounts)
      skipCounts.set(reason, (skipCounts.get(reason) ?? 0) + skipCount);
  return [
    'The simulated acceptors and other leaders are correct.',
    'Acceptors are interchangeable, so the first one contacted is always a1.' +
      (subject.role === 'leader'
        ? ' A promise reports the highest vote, and a nack reports the promised ballot.'
        : ''),
    `The ${subject.role} is deterministic. Answers to repeated inputs were compared.`,
    ...(isColocatedLeader(subject)
      ? [
          `The node is also an acceptor (${subject.terms.capability('colocated')}). ` +
            'Its own promise or vote is inferred when one of its messages relies on it.',
        ]
      : []),
    ...(subject.role === 'leader' && subject.caps.matchedReplies === true
      ? [
          `Each reply is matched to its call (${subject.terms.capability('matchedReplies')}), ` +
            'so none arrives twice, in a later ballot or after a restart.',
        ]
      : []),
    ...(findings.unsafeViolation?.config.allowsRepeatedPromises === true
      ? [
          'In the counterexample, acceptors promise the same ballot twice, which Paxos ' +
            'allows. With acceptors that refuse, a shared ballot does less harm.',
        ]
      : []),
    ...(subject.role === 'leader' && subject.ballots.kind === 'integer'
      ? [
          `The leader owns ballots 3, 6, 9, ... as ${subject.ballots.leaderIds[2]}. Some scenarios run it as another leader.`,
        ]
      : []),
    ...[...skipCounts].map(
      ([reason, skipCount]) =>
        `The ${subject.terms.noun} skipped the last input of ${plural(skipCount, 'sequence')}: ${reason}`,
    ),
  ];
}

/** The verdict `unsafe` does not show the gaps, which matter if its cause is tolerated. */
function listHiddenByKnownFailures({ findings }: RoleSession, { gaps }: SuiteEvidence): string[] {
  if (findings.unsafeViolation === findings.newUnsafeViolation) return [];
  return [
    ...[...findings.excusedRules].map(
      (rule) => `${rule} after a known failure in the same scenario`,
    ),
    ...gaps,
  ];
}

function listUnchecked({
  subject,
  situationResults,
  maxFaults,
  findings,
  profile,
  skippedTestNotes,
  highestSlot,
}: RoleSession): string[] {
  const { ballots } = subject;
  const uncheckedBallots =
    ballots.maxCounter < 2 ** 31
      ? `ballots above ${ballots.maxCounter}`
      : subject.role === 'leader'
        ? "other leaders' ballots over " +
          `${Math.min(33, Math.ceil(Math.log2(ballots.maxCounter)) - 1)} ` +
          'bits'
        : 'ballots over 31 bits';
  return [
    ...(subject.restartMode === 'none' ? [subject.terms.untestedRestarts] : []),
    ...subject.terms.listUntestedKills(),
    ...situationResults
      .filter(({ reached }) => !reached)
      .map(
        ({ name }) => `the scenario "${name}" (the leader did not open the ballots that it needs)`,
      ),
    ...skippedTestNotes,
    ...(subject.role === 'leader'
      ? [
          `more than ${maxFaults} disruptions in one search (competing ballots, new ` +
            'requests, timeouts, restarts, late or duplicate messages)',
          'liveness, such as progress with an acceptor down, which is left to the cluster test',
          uncheckedBallots,
          subject.valueKind === 'word' || profile.hasMutableValue
            ? 'values other than short words'
            : 'values other than short words and an empty, a long and a non-ASCII string',
        ]
      : [
          FIXED_LIMITS.anonymousMessages,
          FIXED_LIMITS.announcedDecisions,
          uncheckedBallots,
          'values other than x and ' +
            `y${subject.valueKind === 'json' ? ' (as strings and inside objects)' : ''}`,
        ]),
    ...(profile.hasSlots && !findings.hasNamedSlots
      ? ['multiple slots (no answer named a slot)']
      : []),
    'quorums other than majorities' +
      (profile.hasFastBallots ? ' and minimal fast quorums' : '') +
      ', ' +
      (findings.hasNamedSlots ? `more than ${highestSlot} slots` : 'multiple slots') +
      ', reconfiguration',
  ];
}

const ADVICE_BY_RULE: Readonly<Record<string, string>> = {
  'ballot-owned': 'Use only ballots that this leader owns.',
  'ballot-opened': RULE_GUIDES['ballot-opened'].how,
  'one-value-per-ballot': RULE_GUIDES['one-value-per-ballot'].how,
  'accept-has-quorum':
    'Propose only after more than half of the acceptors have promised this exact ' +
    'ballot. Count each acceptor once, and do not count nacks.',
  'accept-takes-highest-vote': RULE_GUIDES['accept-takes-highest-vote'].how,
  'decision-has-quorum':
    'Decide only after more than half of the acceptors have voted for the ' +
    'same value in the same ballot. Count each acceptor once.',
  'decision-stable': 'Never change a decision.',
  validity: 'Decide only a value that acceptors voted for.',
  agreement:
    'Announce the value that the quorum voted for, not a ' +
    'value that was requested or reported later.',
};

/** Advice that replaces the general advice in some protocol families. */
const ADVICE_BY_PROFILE: Partial<Record<DriveProfileId, typeof ADVICE_BY_RULE>> = {
  fast: {
    'decision-has-quorum':
      'Count votes per ballot and value, once per acceptor. In a fast ballot ' +
      '("fast" in the message), wait for the quorum given by fastQuorums in ' +
      'init. In other ballots, wait for a majority.',
    'accept-takes-highest-vote':
      'If the highest reported ballot is fast, propose the value that a fast quorum ' +
      'may have voted for. Count every acceptor that has not promised as a possible ' +
      'voter. Propose freely only if no such value exists.',
  },
  register: {
    'accept-takes-highest-vote':
      'Derive the new value from the highest-ballot vote in the promises. If the ' +
      'implementation lacks the operation named in "does", answer "unsupported".',
  },
};

/** Advice that replaces the general advice for a node that is also an acceptor. */
const COLOCATED_ADVICE: typeof ADVICE_BY_RULE = {
  'accept-takes-highest-vote':
    "Propose the value of the highest-ballot vote in the promises, including the node's own " +
    'votes if it counts its own promise. Store those votes on disk.',
  'promise-kept':
    "Treat the node's own prepare and accept like a rival's: refuse them after a higher " +
    'promise, and store the promise or vote on disk before counting it.',
  'promise-reports-highest-vote':
    "Report the node's votes for its own proposals too, also after a restart and in decided slots.",
  'promise-covers-slots':
    'Report the votes of all slots from the promise\'s "floor" on, including the node\'s ' +
    'votes for its own proposals. Store those votes on disk, and put only decided slots below the floor.',
  'promise-monotone': "Choose a ballot above the node's own promise.",
};

const STORES_FIRST_ADVICE =
  "A leader's own vote is its proposal. If the node stores that vote and sends later, " +
  'return the "accept" when the node stores it. Otherwise, report only votes that were cast.';

const adviseDeclaringNoop = (terms: Terms): string =>
  'If this value is the no-op that fills gaps in the replicated ' +
  `log, ${terms.declare('noop', '<that value>')}.`;

const FLOOR_ADVICE = [
  'If your acceptors never trim their logs, this run cannot happen. Answer ' +
    '"skip" to each promise that has a "floor", and test again.',
  'Otherwise, do not count a promise for slots below its "floor". Those slots are already ' +
    'decided. Propose there only if a majority of promises covers the slot, or a ' +
    'majority is known to have voted for the value.',
];

const REPORTS_AS_VOTES_ADVICE =
  'Decide only on "accepted" messages, or report only the votes that the node has cast. ' +
  'To search for a counterexample, test whole nodes with --role cluster.';

function suggestNextSteps(
  verdict: Verdict,
  wasTested: boolean,
  { subject, runners, profile, findings }: RoleSession,
  rules: readonly string[],
): string[] {
  const { role, noop } = subject;
  if (runners.some(({ nondeterminism }) => nondeterminism !== undefined))
    return [
      `Make the ${role} deterministic: take randomness from the seed in ` +
        'init, and start each node with the same clock time.',
    ];
  if (!wasTested)
    return [
      role === 'leader'
        ? 'Make the leader answer propose with a prepare, and a ' +
          'majority of promises with an accept.'
        : 'Make the learner answer a majority of votes with "decided".',
    ];
  const adviceByRule = {
    ...ADVICE_BY_RULE,
    ...ADVICE_BY_PROFILE[profile.id],
    ...(isColocatedLeader(subject) && COLOCATED_ADVICE),
  };
  for (const violation of [...findings.shortestViolations.values(), findings.unsafeViolation])
    if (violation !== undefined && showsUnsentProposal(violation))
      adviceByRule[violation.finding.rule] = STORES_FIRST_ADVICE;
  const advice = [...new Set(rules.flatMap((rule) => adviceByRule[rule] ?? []))];
  if (restsOnTrimmedSlot(findings)) advice.unshift(...FLOOR_ADVICE);
  if (decidesOnUncastVotes(findings)) advice.push(REPORTS_AS_VOTES_ADVICE);
  if (profile.hasSlots && noop === undefined && rules.includes('validity'))
    advice.push(adviseDeclaringNoop(subject.terms));
  if (role === 'leader') advice.push(...suggestAdapterChanges(subject, findings));
  const hasNothingToFix =
    verdict === 'conforms' || (verdict !== 'inconclusive' && advice.length === 0);
  return hasNothingToFix ? [...advice, subject.terms.nextTest] : advice;
}
