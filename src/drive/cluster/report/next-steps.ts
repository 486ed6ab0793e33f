/** Says what to do after a cluster test. */

import { LINEARIZABILITY_RULE } from '../../../../model/rules/rules.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { adviseRealTimers } from '../../adapter/host-limits.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import type { CommonReport } from '../../common-report.js';
import { Terms } from '../../terms.js';
import { isStore } from '../declarations/store.js';
import type { ClusterHarness } from '../harness/harness.js';
import { ASSERTION } from '../recording/node-failure.js';
import { type Assessment, mayPass, unknownImpacts, adviseMoreRuns } from './assessment.js';
import { listCaveats } from './caveats.js';
import {
  adviseDamagedCommand,
  adviseDecisionEvents,
  adviseProtocolEvents,
} from './event-advice.js';
import type { ClusterFinding } from './finding.js';
import { LONG_LEASE_ADVICE, adviseClocks } from './lease-advice.js';
import { adviseOnFaults } from './machine-faults.js';
import type { ClusterSuiteResults } from './suite-results.js';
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

export function listNextSteps(
  results: ClusterSuiteResults,
  assessment: Assessment,
  common: CommonReport<'cluster'>,
): string[] {
  const { harness, failures } = results;
  const { findings, reached, evidence, undeclaredRoles } = assessment;
  const { lackOfTime, lackOfEvidence, lacksKinds, onlyLacksRuns } = assessment;
  const { verdict } = common;
  const { hello } = harness.hosts;
  const { outcomesOnly, caps } = hello;
  // The other verdicts do not rest on the gaps, and so their summaries name none.
  const decisiveGaps = verdict === 'inconclusive' ? assessment.gaps : [];
  // A program starts with a run without faults, which needs little time to decide.
  const mayHaveLackedTime =
    lackOfTime !== null && !evidence.tested && harness.options.program === undefined;
  return [
    ...(undeclaredRoles === undefined ? [] : [undeclaredRoles]),
    ...(caps?.sockets === true && findings.filter(isConflict).some(hasSeparateNodes)
      ? [SEPARATE_NODES_ADVICE]
      : []),
    ...findings.slice(0, 1).flatMap((first) => adviseOnFaults(first.shortRun ?? first, hello)),
    ...(mayPass(verdict) ? listCaveats(harness).map(({ advice }) => advice) : []),
    ...(mayPass(verdict) || onlyLacksRuns
      ? adviseWeakSearch(reached, harness.traits.timers, results.hasShortRuns === true)
      : []),
    ...(verdict === 'conforms' && !outcomesOnly && hasIncompletePhase2Log(harness)
      ? [adviseProtocolEvents(harness)]
      : []),
    ...(lacksKinds && verdict === 'deviates' ? [`In all runs, ${lackOfEvidence}.`] : []),
    ...new Set(decisiveGaps.flatMap(({ remedy }) => remedy ?? [])),
    ...(failures.some(({ needsDuplicate }) => needsDuplicate === true)
      ? [adviseOnDuplicates(hello)]
      : []),
    ...(!outcomesOnly && hasIncompletePhase2Log(harness) && findings.some(lacksVotes)
      ? [
          adviseProtocolEvents(
            harness,
            'The report can then name the step that causes this failure.',
          ),
        ]
      : []),
    ...(decisiveGaps.some(({ voidsTest }) => voidsTest) || mayHaveLackedTime
      ? []
      : suggestNextSteps(common, findings, results)),
    ...(verdict === 'inconclusive' ? suggestRaisingLimits(results) : []),
    ...(onlyLacksRuns && !lacksKinds ? [adviseMoreRuns(harness)] : []),
  ];
}

/** Suggests the options that help when a limit was reached. */
function suggestRaisingLimits(results: ClusterSuiteResults): string[] {
  const { harness, failures } = results;
  const { options } = harness;
  const impacts = unknownImpacts(failures);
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

function suggestNextSteps(
  { verdict, tested }: CommonReport<'cluster'>,
  findings: readonly ClusterFinding[],
  results: ClusterSuiteResults,
): string[] {
  if (findings[0]?.rule === ASSERTION && findings[0].differs === undefined)
    return [
      'Fix the bug, and keep the schedule as a regression test.' +
        (results.harness.options.keepGoing ||
        results.replayed !== undefined ||
        results.failures.some(({ run }) => run.error?.isUncaught)
          ? ''
          : ' The failure may hide a disagreement; add --keep-going to search past it.'),
    ];
  const { hello } = results.harness.hosts;
  if (!tested) return [adviseDecisionEvents(results.harness), ...adviseRealTimers(hello)];
  if (findings.some(({ differs }) => differs !== undefined))
    return [
      'Make the nodes deterministic (clocks, random numbers, ' +
        'threads), so that schedules can be replayed.',
    ];
  const { harness, failures } = results;
  const stallAdvice = failures.flatMap(({ run: { stuckNode, actions } }) => {
    if (stuckNode === null) return [];
    const isIdle = stuckNode.steps < harness.options.quietSteps;
    const check = actions.at(-1);
    const down = check?.do === 'quiet' ? (check.down ?? []) : [];
    return [
      stuckNode.isUnderLoad
        ? LOAD_ADVICE
        : !isStore(hello) &&
          stuckNode.property.advice(isIdle && actions.length === 1, new Terms(hello)),
      down.some((node) => !harness.layout.votes(node)) && ROLE_OUTAGE_ADVICE,
      !isIdle && hello.caps?.sockets === true && !isStore(hello) && DUEL_ADVICE,
      !isIdle && harness.hosts.hello.clocks !== undefined && LONG_LEASE_ADVICE,
      ...adviseRealTimers(hello),
    ].filter((advice) => advice !== false);
  });
  if (findings.length > 0)
    return [
      ...(findings[0]!.verbatim === undefined ? [] : [adviseDamagedCommand(harness.hosts.hello)]),
      ...adviseClocks(findings, new Terms(hello)),
      ...new Set(stallAdvice),
      // A program's events are mostly decisions, and its schedule says more.
      ...(hello.caps?.sockets === true ? [] : [INSPECTION_ADVICE]),
    ];
  if (verdict !== 'conforms') return [];
  if (results.replayed !== undefined)
    return [
      'Also search without --replay, because a changed node can have the same bug on another schedule.',
    ];
  return [
    ...(driveProfileOf(results.harness.hosts.hello).isSingleDecree ||
    harness.reached.settings ||
    isStore(hello)
      ? []
      : [adviseOnSettings(hello)]),
    // Raising the delay bound adds nothing until the schedules within it are used up.
    `To test more schedules, raise --random-runs or ${results.coverage.systematicResult?.completedDelayBound === harness.options.departures ? '--delay-bound' : '--max-schedules'}, or change --seed.`,
  ];
}

/** Returns true if the nodes may omit proposals or votes, so that a bug may show only in decisions. */
function hasIncompletePhase2Log({ hosts }: ClusterHarness): boolean {
  const { complete = [] } = hosts.hello;
  return !isStore(hosts.hello) && !(complete.includes('accept') && complete.includes('accepted'));
}
