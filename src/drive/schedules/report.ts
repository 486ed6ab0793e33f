/** What the cluster suite found, as stable JSON: format `paxcheck-drive`, version 1, role `cluster` (spec/driver-protocol.md). */
import type { Severity, Verdict } from '../../../model/rules/rules.js';
import { isForStates } from '../../check/diagnosis/cost.js';
import type { Finding } from '../../check/rules/finding.js';
import { isSerious } from '../../check/rules/finding.js';
import type { HelloAnswer, TraceEvent } from '../../trace/wire/wire.js';
import {
  CLIENTS_AGREE,
  RULES,
  ruleNamed,
  VERDICTS,
  gravestOf,
} from '../../../model/rules/rules.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { describeCheck } from '../../report/check/check.js';
import { profileOf } from '../adapter/profile.js';
import type { Lab, Ran } from '../cluster/lab.js';
import type { NodeAction, Schedule } from '../cluster/schedule.js';
import type { Explored, Shown } from './failures.js';
import { wrongLineOf } from './failures.js';
import { isReticent } from './half-way.js';
import { SHARE } from './systematic.js';

/** A schedule that shows something, and what the checker says of it. */
export interface ClusterFinding {
  /** `agreement`, another id of a rule, or `stuck`. */
  readonly rule: string;
  readonly severity: Severity | 'liveness';
  readonly verdict: Verdict;
  readonly sentence: string;
  /** The number of the event that breaks the rule, and the node. */
  readonly line?: number;
  readonly at?: string;
  readonly expected: string;
  readonly got: string;
  readonly because: readonly number[];
  readonly actions: readonly NodeAction[];
  /** What nodes did, in order; `action`: the place of the action that led to it, from 0 on. */
  readonly events: readonly { readonly action: number; readonly event: TraceEvent }[];
  /** The report of the checker on these events, as text: blame, and consequence. */
  readonly check: readonly string[];
  /** What the same schedule led to when it was run once more, if not to the same. */
  readonly differs?: string;
  /** The events as a file of paxos-trace. */
  readonly trace: string;
}

export interface ClusterReport {
  readonly format: 'paxcheck-drive';
  readonly version: 1;
  readonly role: 'cluster';
  readonly implementation: HelloAnswer['implementation'];
  readonly verdict: Verdict;
  /** False: nobody reported that anything was decided. */
  readonly tested: boolean;
  readonly summary: string;
  /** Driven as one decision, its value changed after it was decided; as a register it is not unsafe. */
  readonly changes?: true;
  readonly findings: readonly ClusterFinding[];
  readonly rules: readonly {
    readonly id: string;
    readonly severity: Severity;
    readonly result: 'kept' | 'broken' | 'not tested';
    readonly exercised: number;
  }[];
  readonly bounds: {
    readonly nodes: number;
    readonly values: number;
    readonly actions: number;
    readonly proposals: number;
    readonly crashes: number;
    readonly restarts: 'crash' | 'kill' | 'none';
    /** Each crash ends a process, and there were so many that some schedules with crashes were left out. */
    readonly kills?: number;
    readonly seed: number;
    readonly systematic: {
      readonly schedules: number;
      readonly departures: number;
      readonly complete: number | null;
      readonly exhausted: boolean;
      readonly pruned: number | null;
    } | null;
    readonly random: { readonly runs: number } | null;
    /** So many runs of two or three ballots, each of which a majority promises; in most of them one node votes. */
    readonly halfWay?: number;
    readonly replayed: number | null;
    /** So many nodes were divided in halves as well, each asked for a value of its own. */
    readonly halves?: number;
    /** Where clients may propose in some ballots: so many runs were of as many nodes. */
    readonly oneMore?: number;
    readonly quiet: { readonly steps: number; readonly phases: number };
    readonly runs: number;
    readonly steps: number;
  };
  readonly assumptions: readonly string[];
  readonly notChecked: readonly string[];
  readonly next: readonly string[];
}

interface Material {
  readonly lab: Lab;
  readonly explored: Explored;
  readonly shown: readonly Shown[];
  readonly replayed?: { readonly schedule: Schedule; readonly ran: Ran };
}

export function composeReport(material: Material): ClusterReport {
  const { lab, shown, replayed } = material;
  const findings = shown
    .map((one) => findingOf(one))
    .sort((one, other) => VERDICTS.indexOf(one.verdict) - VERDICTS.indexOf(other.verdict));
  // One schedule shows what it shows, be it that nothing comes of it.
  const tested =
    lab.tested ||
    (replayed !== undefined && findings.length > 0) ||
    findings.some(({ severity }) => severity === 'consensus' || severity === 'safety');
  const failed = replayed?.ran.failed ?? null;
  const verdict = gravestOf([
    ...findings.map((finding) => finding.verdict),
    ...(tested && lab.lost === 0 && failed === null ? [] : (['inconclusive'] as const)),
  ]);
  return {
    format: 'paxcheck-drive',
    version: 1,
    role: 'cluster',
    implementation: lab.hosts.hello.implementation,
    verdict,
    tested,
    summary: summaryOf(material, verdict, tested, findings),
    findings,
    rules: rulesOf(lab, shown),
    bounds: boundsOf(material),
    assumptions: [
      ...guaranteed(lab).map(
        (words) =>
          `${words}: the adapter says that its transport guarantees this, and no other runs were made`,
      ),
      ...[...lab.skipped]
        .sort()
        .map((reason) => `what a node did not expect was not given to it: ${reason}`),
    ],
    notChecked: notCheckedOf(material),
    next: [
      ...(verdict === 'conforms' && isReticent(lab)
        ? [
            'let nodes report every promise, accept and accepted, and say so (complete): without them a bug shows only in the few runs that end in two decisions',
          ]
        : []),
      ...nextOf(verdict, tested, findings, failed),
      ...(verdict === 'inconclusive' ? whereLimited(material) : []),
    ],
  };
}

/** What the verdict rests on, but for bounds. */
const guaranteed = ({
  hosts: {
    hello: { links },
  },
}: Lab): string[] => [
  ...(links?.fifo === true ? ['links keep their order'] : []),
  ...(links?.once === true ? ['nothing arrives twice'] : []),
];

function findingOf({ failure, ran, result, differs }: Shown): ClusterFinding {
  const { journal, performed } = ran.cluster;
  const events = journal.events.map((event, index) => ({
    action: journal.stepOf({ line: index + 1 } as Finding),
    event,
  }));
  const shared = {
    actions: failure === 'stuck' ? ran.actions : performed,
    events,
    trace: journal.text(),
    ...(differs !== null && { differs }),
  };
  if (failure === 'stuck') {
    const { node, steps, why } = ran.stuck!;
    return {
      ...shared,
      rule: 'stuck',
      severity: 'liveness',
      verdict: 'deviates',
      at: node,
      because: [],
      check: [],
      sentence:
        'With everybody up and the network quiet, a node that is left alone with its client gets a value decided.',
      expected: 'a value decided',
      got: `nothing in ${steps} steps: ${why}`,
    };
  }
  const wrong = wrongLineOf(ran, failure);
  const first =
    result.findings.find(
      (finding) => finding.rule === wrong?.rule && finding.line === wrong.line,
    ) ??
    result.first ??
    result.findings[0]!;
  const { rule, severity, line, at, expected, got, because } = first;
  return {
    ...shared,
    rule,
    severity,
    verdict: result.verdict,
    sentence: ruleNamed(rule).sentence,
    line,
    ...(at !== undefined && { at }),
    expected,
    got,
    because,
    check: describeCheck(result),
  };
}

/** The rule that was broken before consensus was. */
function causeOf({ rule }: ClusterFinding, shown: readonly Shown[]): string {
  const broken = shown.find(({ failure }) => failure === 'consensus')?.ran.cluster.journal.broken;
  return broken === undefined || broken.rule === rule
    ? ''
    : `, after ${broken.at ?? 'a node'} broke ${broken.rule}`;
}

function summaryOf(
  { lab, replayed, shown }: Material,
  verdict: Verdict,
  tested: boolean,
  findings: readonly ClusterFinding[],
): string {
  const { nodes } = lab.options;
  const [can, does] =
    profileOf(lab.hosts.hello) === 'register'
      ? ['lose an update', 'loses an update']
      : ['cost agreement', 'breaks agreement'];
  const failed = replayed?.ran.failed ?? null;
  if (failed !== null)
    return `action ${failed + 1} of the schedule cannot be done: these nodes do not do what those did that it was saved from`;
  const [first] = findings;
  switch (verdict) {
    case 'unsafe':
      return first!.severity === 'consensus'
        ? `a run of a cluster of ${nodes} nodes breaks ${first!.rule}${causeOf(first!, shown)}`
        : `a node of a cluster of ${nodes} breaks ${first!.rule}, and this can ${can}`;
    case 'deviates':
      return first!.severity === 'liveness'
        ? `a node left alone in a quiet network gets nothing decided`
        : `a node breaks ${first!.rule}; no run that was tried ${does} because of it, others may`;
    case 'inconclusive':
      if (!tested) return 'nothing was tested: no node reported that it decided anything';
      return first === undefined
        ? `nodes say that ${lab.lost} lines of their logs are missing`
        : `a node breaks ${first.rule}; whether that can ${can} is not known: ${limitsOf(shown)[0] ?? 'too many different runs break a rule'}`;
    case 'conforms':
      return replayed === undefined
        ? `no schedule within the bounds below${guaranteed(lab).length > 0 ? `, in which ${guaranteed(lab).join(' and ')},` : ''} broke a rule; nothing is claimed of others`
        : 'the schedule breaks no rule; nothing is claimed of others';
  }
}

/** Why it is not known what a broken rule can cost. */
const limitsOf = (shown: readonly Shown[]): string[] =>
  shown.flatMap(({ result: { consequence } }) =>
    consequence?.consequence.kind === 'unknown' ? [consequence.consequence.reason] : [],
  );

/** The options that help where a limit was reached. */
function whereLimited({ lab: { options, lost }, shown }: Material): string[] {
  if (options.isLate()) return ['give it more time: --max-seconds'];
  if (lost > 0) return ['let nodes report every event: what they leave out may be what is wrong'];
  if (limitsOf(shown).length === 0) return [];
  return [
    ...(limitsOf(shown).some(isForStates) ? ['look at more states: --max-states'] : []),
    `make the search for what the broken rule can cost smaller: ${options.nodes > FEW_NODES ? `--nodes ${FEW_NODES}, or ` : ''}shorter runs with fewer ballots and values (--actions below ${options.actions}, --proposals below ${options.proposals}); or mend it, and drive the nodes again`,
  ];
}

/** The fewest that have a majority other than all of them. */
const FEW_NODES = 3;

function rulesOf(lab: Lab, shown: readonly Shown[]): ClusterReport['rules'] {
  const broken = new Set(
    shown.flatMap(({ failure, ran, result }) => [
      wrongLineOf(ran, failure)?.rule,
      ...result.findings.filter(isSerious).map(({ rule }) => rule),
    ]),
  );
  return [...RULES, CLIENTS_AGREE].flatMap(({ id, severity }) => {
    const exercised = lab.exercised.get(id);
    if (exercised === undefined) return [];
    return [
      {
        id,
        severity,
        exercised: Math.max(exercised, Number(broken.has(id))),
        result: broken.has(id)
          ? ('broken' as const)
          : exercised > 0
            ? ('kept' as const)
            : ('not tested' as const),
      },
    ];
  });
}

function boundsOf({
  lab,
  explored: { systematic, halfWay, random },
  replayed,
}: Material): ClusterReport['bounds'] {
  const { options, hosts, quietPhases, runs, steps } = lab;
  const { nodes, values, actions, proposals, crashes, seed, quietSteps } = options;
  return {
    nodes,
    values,
    actions,
    proposals,
    crashes,
    seed,
    restarts: !hosts.canCrash ? 'none' : hosts.caps.crash === true ? 'crash' : 'kill',
    ...(replayed === undefined && !lab.mayKill(SHARE) && { kills: lab.crashes }),
    systematic: systematic && {
      schedules: systematic.schedules,
      departures: options.departures,
      complete: systematic.complete,
      exhausted: systematic.exhausted,
      pruned: systematic.pruned,
    },
    random: random === null ? null : { runs: random },
    ...(halfWay !== null && halfWay > 0 && { halfWay }),
    replayed: replayed === undefined ? null : replayed.schedule.actions.length,
    quiet: { steps: quietSteps, phases: quietPhases },
    runs,
    steps,
  };
}

/** Kinds without which less is judged. */
const TELLING = ['promise', 'accept', 'accepted', 'decided'];

function notCheckedOf({
  lab,
  replayed,
  explored: { values: { asked, failed } = { asked: [] } },
}: Material): string[] {
  const { hello, canCrash } = lab.hosts;
  const missing = TELLING.filter((kind) => hello.complete?.includes(kind) !== true);
  return [
    'schedules beyond these bounds, and other numbers of nodes',
    ...(canCrash
      ? ['crashes in the middle of a write: a node crashes between two commands']
      : ['restarts: the adapter offers none']),
    ...(missing.length > 0
      ? [
          `what follows from events that may be missing: the adapter does not say that it reports every ${missing.join(', ')} (complete, in the answer to hello)`,
        ]
      : []),
    ...(replayed === undefined
      ? [
          `values other than ${['letters', ...asked.map((value) => JSON.stringify(value))].join(', ')}`,
        ]
      : []),
    ...(failed === undefined ? [] : [`the value ${JSON.stringify(failed.value)}: ${failed.why}`]),
    'liveness beyond a node left alone in a quiet network',
    ...(lab.options.isLate() ? ['what was to be run when the time was up (--max-seconds)'] : []),
  ];
}

/** What a node may have counted and not reported: its own promise or vote, which it gives itself by a local call. */
const COUNTED: Readonly<Record<string, 'promise' | 'accepted'>> = {
  'accept-has-quorum': 'promise',
  'decision-has-quorum': 'accepted',
};

function silentOf({ rule, at, line, events }: ClusterFinding): string | null {
  const [kind, event] = [COUNTED[rule], events[(line ?? 0) - 1]?.event];
  if (kind === undefined || event === undefined) return null;
  const ballot = 'ballot' in event ? canonicalJson(event.ballot) : null;
  const isTold = events.some(
    ({ event: one }) =>
      one.kind === kind &&
      one.at === at &&
      (ballot === null || canonicalJson(one.ballot) === ballot),
  );
  return isTold
    ? null
    : `${at} reports no ${kind} of its own here: if it counts one that it gives itself without a message, report that as well`;
}

function nextOf(
  verdict: Verdict,
  tested: boolean,
  findings: readonly ClusterFinding[],
  failed: number | null,
): string[] {
  if (failed !== null) return ['save the schedule anew with --save, from the same adapter'];
  if (!tested)
    return [
      'let the adapter report events: at the least {"kind":"decided","value":...} when a node learns what was decided',
    ];
  if (findings.some(({ differs }) => differs !== undefined))
    return [
      'make the adapter deterministic (clocks, random numbers, threads): then the schedule can be run again',
    ];
  const silent = findings.flatMap((finding) => silentOf(finding) ?? []);
  const remains = findings.some(({ rule, actions }) => rule === 'stuck' && actions.length === 1)
    ? [
        'let init forget all that is in memory: nodes of many runs follow each other in one process, and nothing of an earlier one may remain',
      ]
    : [];
  if (findings.length > 0)
    return [
      ...silent,
      ...remains,
      'save the schedule and the trace (--save, --save-trace), run it again while you look for the cause (--replay), and check the trace with "paxcheck check"',
    ];
  return verdict === 'conforms'
    ? ['look further: more --runs, --schedules, --departures, another --seed']
    : [];
}
