/** Says what to do after a cluster test. */

import { LINEARIZABILITY_RULE } from '../../../../model/rules/rules.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { adviseRealTimers } from '../../adapter/host-limits.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import { Terms } from '../../terms.js';
import { adviseDeclaringRegister } from '../../undeclared-register.js';
import { isStore } from '../declarations/store.js';
import { livenessPropertyNamed } from '../liveness/properties.js';
import { ASSERTION } from '../recording/node-failure.js';
import { type Assessment, mayPass, unknownImpacts, adviseMoreRuns } from './assessment.js';
import { listCaveats } from './caveats.js';
import {
  adviseDamagedCommand,
  adviseDecisionEvents,
  adviseProtocolEvents,
} from './event-advice.js';
import type { Ending, SuiteFacts } from './facts.js';
import type { ClusterFinding } from './finding.js';
import { LONG_LEASE_ADVICE, adviseClocks } from './lease-advice.js';
import { adviseOnFaults } from './machine-faults.js';
import { adviseWeakSearch } from './weak-search.js';

/** A program's transport is known: its TCP never repeats a write, and its UDP may. */
const adviseOnDuplicates = (hello: HelloAnswer): string =>
  hello.caps?.sockets === true
    ? 'This schedule fails only if a datagram arrives twice, as UDP allows. Count each sender once, and make sure that a repeated request changes nothing.'
    : 'This schedule fails only if a message arrives twice. If your transport rules that out, ' +
      `${new Terms(hello).declare('links', '{"once": true}')}. ` +
      'TCP does not rule it out if a node resends a message, such as after reconnecting.';

const adviseOnSettings = (hello: HelloAnswer): string =>
  new Terms(hello).isProgram
    ? 'If the program batches entries or takes snapshots, also test it with small values for those settings.'
    : 'If the node batches entries or takes snapshots, let each run choose those settings, with ' +
      'small values among the choices: see docs/guides/fault-injection.md#vary-the-settings.';

const ROLE_OUTAGE_ADVICE =
  'An outage may also cut off half of the leaders, learners and clients. If the design needs one of ' +
  'them, such as a distinguished learner, give no other node its role in "nodeRoles". ' +
  'Give a relay or registry an empty list of roles.';

const LOAD_ADVICE =
  'While clients kept sending, no reachable node sent a message to another. Look for a timer that ' +
  'each request restarts, such as the election timeout, in the node or the code that wraps it.';

const DUEL_ADVICE =
  'If the last messages show ever higher ballots, the proposers duel. Let each wait for a random ' +
  'time that grows with every attempt.';

const SEPARATE_NODES_ADVICE =
  'No node sent a message to another in this run. Check that the adapter starts one replica at each ' +
  'node, and gives it its peers. If the replicas are objects of one process that call each other, ' +
  'each node holds a whole cluster, and this result says nothing about the program.';

const INSPECTION_ADVICE =
  'To inspect the events, write them with --save-trace FILE and run "paxcheck check FILE".';

const isConflict = ({ rule, cause }: ClusterFinding): boolean =>
  ['agreement', 'decision-stable', LINEARIZABILITY_RULE.id].includes(cause ?? rule);

const lacksVotes = (finding: ClusterFinding): boolean =>
  isConflict(finding) && !finding.events.some(({ event }) => event.kind === 'accepted');

/** Only nodes that talk to each other get a calm start, whose steps are not listed. */
const hasSeparateNodes = ({ start = [], steps = [], calmMs }: ClusterFinding): boolean =>
  calmMs === undefined &&
  [...start, ...steps].every(({ node, out = [] }) => out.every(({ to }) => to === node));

/** Says how to refuse an edge-case value, if the failure needs one. */
export const adviseOnEdgeValue = (ending: Ending | undefined): string[] =>
  ending?.edgeValue === undefined
    ? []
    : [
        `If your design does not support the value ${JSON.stringify(ending.edgeValue)}, refuse it in propose, ` +
          'or declare "values": {"kind": "word"}.',
      ];

export function listNextSteps(assessment: Assessment): string[] {
  const { suite, verdict, findings, evidence, undeclaredRoles } = assessment;
  const { lackOfTime, lackOfEvidence, lacksKinds, onlyLacksRuns } = assessment;
  const { hello, reached, failures } = suite;
  const { outcomesOnly, caps } = hello;
  // The other verdicts do not rest on the gaps, and so their summaries name none.
  const decisiveGaps = verdict === 'inconclusive' ? assessment.gaps : [];
  // A program starts with a run without faults, which needs little time to decide.
  const mayHaveLackedTime =
    lackOfTime !== undefined && !evidence.tested && suite.options.program === undefined;
  const steps = [
    ...(suite.looksLikeRegister ? [adviseDeclaringRegister(new Terms(hello))] : []),
    ...(undeclaredRoles === undefined ? [] : [undeclaredRoles]),
    ...(caps?.sockets === true && findings.filter(isConflict).some(hasSeparateNodes)
      ? [SEPARATE_NODES_ADVICE]
      : []),
    ...findings.slice(0, 1).flatMap((first) => adviseOnFaults(first.shortRun ?? first, hello)),
    ...(mayPass(verdict) ? listCaveats(suite).map(({ advice }) => advice) : []),
    ...(mayPass(verdict) || onlyLacksRuns
      ? adviseWeakSearch(reached, suite.traits.timers, suite.hasShortRuns === true)
      : []),
    ...(verdict === 'conforms' && !outcomesOnly && hasIncompletePhase2Log(suite)
      ? [adviseProtocolEvents(suite)]
      : []),
    ...(lacksKinds && verdict === 'deviates' ? [`In all runs, ${lackOfEvidence}.`] : []),
    ...decisiveGaps.flatMap(({ remedy }) => remedy ?? []),
    ...(failures.some(({ needsDuplicate }) => needsDuplicate) ? [adviseOnDuplicates(hello)] : []),
    ...(!outcomesOnly && hasIncompletePhase2Log(suite) && findings.some(lacksVotes)
      ? [adviseProtocolEvents(suite, 'The report can then name the step that causes this failure.')]
      : []),
    ...(decisiveGaps.some(({ voidsTest }) => voidsTest) || mayHaveLackedTime
      ? []
      : suggestNextSteps(assessment)),
    ...(verdict === 'inconclusive' ? suggestRaisingLimits(suite) : []),
    ...(onlyLacksRuns && !lacksKinds ? [adviseMoreRuns(suite)] : []),
    ...adviseOnEdgeValue(suite.ending),
  ];
  return [...new Set(steps)];
}

/** Suggests the options that help when a limit was reached. */
function suggestRaisingLimits(suite: SuiteFacts): string[] {
  const { options } = suite;
  const impacts = unknownImpacts(suite);
  if (impacts.length === 0) return [];
  return [
    ...(impacts.some(({ limit }) => limit === 'impact-states') ? ['Raise --max-states.'] : []),
    'Fix the violation and test again, or shrink the search for its safety impact with ' +
      (options.nodes > MIN_FAULT_TOLERANT_NODES ? `--nodes ${MIN_FAULT_TOLERANT_NODES}, or ` : '') +
      `--actions below ${options.actions} and --proposals below ${options.proposals}.`,
  ];
}

/** The smallest cluster in which a majority is less than all nodes. */
const MIN_FAULT_TOLERANT_NODES = 3;

function suggestNextSteps({ suite, verdict, evidence, findings }: Assessment): string[] {
  const { hello, options, failures } = suite;
  if (findings[0]?.rule === ASSERTION && findings[0].differs === undefined)
    return [
      'Fix the bug, and keep the schedule as a regression test.' +
        (options.keepGoing ||
        suite.replayed !== undefined ||
        failures.some(({ isUncaught }) => isUncaught)
          ? ''
          : ' The failure may hide a disagreement; add --keep-going to search past it.'),
    ];
  if (!evidence.tested) return [adviseDecisionEvents(suite), ...adviseRealTimers(hello)];
  if (findings.some(({ differs }) => differs !== undefined))
    return [
      'Make the nodes deterministic (clocks, random numbers, ' +
        'threads), so that schedules can be replayed.',
    ];
  const stallAdvice = failures.flatMap(({ stall }) => {
    if (stall === undefined) return [];
    const isIdle = stall.steps < options.quietSteps;
    const property = livenessPropertyNamed(stall.property);
    return [
      stall.isUnderLoad
        ? LOAD_ADVICE
        : !isStore(hello) && property.advice(isIdle && stall.hasNoFaults, new Terms(hello)),
      stall.cutsOffNonVoter && ROLE_OUTAGE_ADVICE,
      !isIdle && hello.caps?.sockets === true && !isStore(hello) && DUEL_ADVICE,
      !isIdle && hello.clocks !== undefined && LONG_LEASE_ADVICE,
      ...adviseRealTimers(hello),
    ].filter((advice) => advice !== false);
  });
  if (findings.length > 0)
    return [
      ...(findings[0]!.verbatim === undefined ? [] : [adviseDamagedCommand(hello)]),
      ...adviseClocks(findings, new Terms(hello)),
      ...new Set(stallAdvice),
      // A program's events are mostly decisions, and its schedule says more.
      ...(hello.caps?.sockets === true ? [] : [INSPECTION_ADVICE]),
    ];
  if (verdict !== 'conforms') return [];
  if (suite.replayed !== undefined)
    return [
      'Also search without --replay, because a changed node can have the same bug on another schedule.',
    ];
  return [
    ...(driveProfileOf(hello).isSingleDecree || suite.reached.settings || isStore(hello)
      ? []
      : [adviseOnSettings(hello)]),
    // Raising the delay bound adds nothing until the schedules within it are used up.
    `To test more schedules, raise --random-runs or ${suite.coverage.systematicResult?.completedDelayBound === options.departures ? '--delay-bound' : '--max-schedules'}, or change --seed.`,
  ];
}

/** Returns true if the nodes may omit proposals or votes, so that a bug may show only in decisions. */
function hasIncompletePhase2Log({ hello }: SuiteFacts): boolean {
  const { complete = [] } = hello;
  return !isStore(hello) && !(complete.includes('accept') && complete.includes('accepted'));
}
