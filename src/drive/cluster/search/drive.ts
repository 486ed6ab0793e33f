/**
 * Drives complete nodes of an implementation as a cluster. See spec/driver-protocol.md, "Whole
 * clusters".
 */
import type { Shard } from '../../../base/shard.js';
import type { Connection } from '../../adapter/connection.js';
import { AdapterProcess } from '../../adapter/driver.js';
import type { DriverOptions } from '../../adapter/driver.js';
import { createDisksFor, withDisks, createRecorder } from '../../adapter/module/setup.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { createTemporaryDisks } from '../../adapter/temp-folder.js';
import { DriverError } from '../../adapter/error.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { driveProfileOf } from '../../adapter/profiles.js';
import type { NodeHosts } from '../hosts.js';
import { openHosts } from '../hosts.js';
import { failedCommandOf } from '../node-failure.js';
import { quorumsFor, validateQuorums } from '../trace-recorder.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { LocalClusterConnection } from '../../adapter/module/node.js';
import { ClusterHarness } from '../harness.js';
import type { ClusterOptions, SimulationBounds } from '../options.js';
import { CLUSTER_DEFAULTS, reportsEachFailure, simulationBoundsFor } from '../options.js';
import { withRegisterAdvice } from './undeclared-register.js';
import type { ClusterReport } from '../report/report.js';
import type { Schedule } from '../../../report/schedule/schedule.js';
import { MAX_NODES, nodeIds } from '../../../report/schedule/schedule.js';
import type { ModuleFile, WorkerSubject } from '../threads/task.js';
import { withFindingsOf } from '../report/combine.js';
import { NodeFailure } from '../report/node-failure.js';
import { asShardReport } from '../report/shard-report.js';
import type { WorkSplit } from './simulated-runs.js';
import type { TimeBudget } from './budget.js';
import { USUAL_SECONDS, startBudget } from './budget.js';
import type { ConnectPrinting } from './final-replay.js';
import { withFinalReplays } from './final-replay.js';
import { replaySchedule } from './replay.js';
import type { FindingsListener } from './search.js';
import { runClusterSuite } from './search.js';

export interface DriveClusterOptions
  extends
    Partial<ClusterOptions>,
    FindingsListener,
    Pick<DriverOptions, 'timeout' | 'startTimeout' | 'maxBytes'> {
  /**
   * Receives every command and answer as a line of NDJSON, tagged with the node whose process it
   * belongs to. The same implementation and options give the same transcript.
   */
  readonly transcript?: (line: string) => void;
  /** Receives short descriptions of the current activity. */
  readonly progress?: (text: string) => void;
  /**
   * The time limit in seconds. Unless `runs` or `schedules` is given, the default is 30 minutes, and
   * a search that has made 600 runs ends after 45 seconds for a module and 90 for a command.
   */
  readonly maxSeconds?: number | undefined;
  /** A schedule to replay instead of running the suite. */
  readonly replay?: Schedule;
  /** The number of the only simulated run to perform, as the report of a failure names it. */
  readonly run?: number | undefined;
  /** This job's share of the simulated runs. Only the first shard searches systematically. */
  readonly shard?: Shard | undefined;
  /**
   * The number of threads for simulated runs. By default a module file uses all cores if there is
   * enough work. A command uses one, because its copies could share a port or a database.
   */
  readonly threads?: number | undefined;
}

/**
 * Runs the cluster suite on an adapter command. The command is started without a shell, either once
 * for all nodes or once per node. Throws DriverError. Always removes its processes and temporary
 * files.
 */
export async function driveClusterCommand(
  command: readonly string[],
  options: DriveClusterOptions = {},
): Promise<ClusterReport> {
  const disks = createTemporaryDisks();
  const { timeout, startTimeout, maxBytes } = options;
  const adapterLimits = {
    ...(timeout !== undefined && { timeout }),
    ...(startTimeout !== undefined && { startTimeout }),
    ...(maxBytes !== undefined && { maxBytes }),
  };
  return replayOrSearch(
    (node) =>
      new AdapterProcess(command, {
        ...adapterLimits,
        answering: 'node',
        record: createRecorder(options, disks, node),
      }),
    (printed) =>
      new AdapterProcess(command, { ...adapterLimits, answering: 'node', onStderr: printed.push }),
    disks,
    { ...options, threads: options.threads ?? 1 },
    USUAL_SECONDS.command,
    { command, limits: adapterLimits },
  );
}

/**
 * Runs the cluster suite on a module in this process. Worker threads are used only if `file` says
 * where they can load the module. Throws DriverError.
 */
export async function driveClusterModule(
  module: NodeModule,
  name: string,
  options: DriveClusterOptions = {},
  file?: ModuleFile,
): Promise<ClusterReport> {
  const disks = createDisksFor(module);
  return replayOrSearch(
    () => new LocalClusterConnection(module, name, createRecorder(options, disks)),
    () => new LocalClusterConnection(module, name),
    disks,
    options,
    USUAL_SECONDS.module,
    file && { file, name },
  );
}

type ConnectToNode = (node: string) => Connection;

/**
 * Replays the schedule in `options.replay`, or runs the cluster suite if there is none. Then
 * removes the nodes' data folders.
 */
async function replayOrSearch(
  connect: ConnectToNode,
  connectPrinting: ConnectPrinting,
  disks: Disks,
  options: DriveClusterOptions,
  usualSeconds: number,
  subject: WorkerSubject | undefined,
): Promise<ClusterReport> {
  const { replay, shard, onFindings } = options;
  const withShard = (report: ClusterReport): ClusterReport =>
    shard === undefined ? report : asShardReport(report, shard, options);
  const searchOptions = {
    ...options,
    ...startBudget(options, usualSeconds),
    onFindings: onFindings && ((report: ClusterReport) => onFindings(withShard(report))),
    // A transcript must contain every run, in order.
    subject: options.transcript === undefined ? subject : undefined,
  };
  const test = (): Promise<ClusterReport> =>
    replay === undefined
      ? searchClusterSizes(connect, disks, searchOptions)
      : withNodes(connect, replay.nodes, (hosts) =>
          // A replay that is cut off would pass.
          replaySchedule(hosts, disks, replay, { ...options, isLate: () => false }),
        );
  const report = await withDisks(disks, async () => {
    try {
      return await withFinalReplays(await test(), connectPrinting, disks);
    } catch (error) {
      if (!(error instanceof NodeFailure) || error.report === undefined) throw error;
      const recorded = await withFinalReplays(error.report, connectPrinting, disks);
      throw new NodeFailure(error, error.schedule, error.shrinking, withShard(recorded));
    }
  });
  return withShard(report);
}

/** Starts hosts for `nodeCount` nodes, runs `action` on them and closes them. */
async function withNodes<R>(
  connect: ConnectToNode,
  nodeCount: number,
  action: (hosts: NodeHosts) => Promise<R>,
): Promise<R> {
  const nodes = nodeIds(nodeCount);
  const hosts = await openHosts(nodes, connect);
  try {
    validateQuorums(hosts.hello, nodes);
    return await action(hosts);
  } finally {
    await hosts.close();
  }
}

/**
 * Runs the cluster suite with the requested number of nodes. If an extra node can expose more bugs,
 * also runs tests with one more node.
 */
async function searchClusterSizes(
  connect: ConnectToNode,
  disks: Disks,
  options: DriveClusterOptions & TimeBudget & WorkSplit,
): Promise<ClusterReport> {
  const nodes = options.nodes ?? CLUSTER_DEFAULTS.nodes;
  const { onFindings } = options;
  let earlierReport: ClusterReport | undefined;
  const withEarlierFindings = (report: ClusterReport): ClusterReport =>
    earlierReport === undefined ? report : withFindingsOf(earlierReport, report, false);
  const runSuite = async (
    hosts: NodeHosts,
    overrides?: Partial<ClusterOptions & TimeBudget>,
    sizes?: Pick<SimulationBounds, 'sizes' | 'evenSize'>,
  ): Promise<ClusterReport> => {
    const suiteOptions = {
      ...options,
      onFindings:
        onFindings && ((report: ClusterReport) => onFindings(withEarlierFindings(report))),
      ...overrides,
    };
    const report = await runClusterSuite(hosts, disks, suiteOptions, options.progress, {
      ...simulationBoundsFor(suiteOptions),
      ...sizes,
    });
    if (report.findings.length > 0) {
      earlierReport = withEarlierFindings(report);
      onFindings?.(earlierReport);
    }
    return report;
  };
  const runHalvesOnly = (hosts: NodeHosts, nodeCount: number): Promise<ClusterReport> =>
    runSuite(hosts, { ...HALVES_ONLY_OPTIONS, nodes: nodeCount });

  // Partitioning a cluster into equal halves takes only two short runs and finds quorum bugs that
  // no other schedule finds. A cluster of odd size needs one more node for this test.
  const evenSplitReport = needsExtraNodeToSplit(nodes)
    ? await catchAdapterFailure(() =>
        withNodes(connect, nodes + 1, async (hosts) =>
          usesMajorityQuorums(hosts.hello) ? runHalvesOnly(hosts, nodes + 1) : null,
        ),
      )
    : null;
  // Report a bug found with one extra node only if the cluster of the requested size shows no bug.
  if (
    !reportsEachFailure(options) &&
    isUnsafe(evenSplitReport) &&
    !isUnsafe(await withNodes(connect, nodes, (hosts) => runHalvesOnly(hosts, nodes)))
  )
    return evenSplitReport;

  // Declared quorums fix the cluster size, and `evenSplitReport` is null for them.
  const largeClusterProblem =
    options.nodes === undefined && options.runs !== 0 && evenSplitReport !== null
      ? await catchAdapterFailure(() =>
          withNodes(connect, LARGE_CLUSTER_NODES, (hosts) =>
            tryLargeCluster(hosts, disks, options),
          ),
        )
      : undefined;
  const sizes = largeClusterProblem === null ? [nodes, nodes, nodes, LARGE_CLUSTER_NODES] : [nodes];
  const hasEvenSize = largeClusterProblem === null && !(evenSplitReport instanceof DriverError);
  const { report, hello } = await withNodes(connect, Math.max(...sizes), async (hosts) => {
    const hasSecondSuite = evenSplitReport !== null && driveProfileOf(hosts.hello).hasFastBallots;
    const { maxSeconds = Infinity } = options;
    const usualSeconds = Math.min(
      options.usualSeconds,
      hasSecondSuite ? maxSeconds * FIRST_SUITE_TIME_SHARE : Infinity,
    );
    const suiteReport = await withRegisterAdvice(
      await runSuite(
        hosts,
        { usualSeconds },
        { sizes, ...(hasEvenSize && { evenSize: nodes + 1 }) },
      ),
      hosts,
      disks,
      options,
    );
    return {
      report:
        largeClusterProblem instanceof DriverError
          ? withUncheckedSize(suiteReport, `${LARGE_CLUSTER_NODES} nodes`, largeClusterProblem)
          : suiteReport,
      hello: hosts.hello,
    };
  });
  // A single run is too little evidence to conform, but its failure may need the extra node.
  // A shard with too little evidence may still pass together with the other shards.
  const needsExtraNode =
    reportsEachFailure(options) ||
    report.verdict === 'conforms' ||
    report.verdict === 'deviates' ||
    (options.run !== undefined && report.findings.length === 0) ||
    (options.shard !== undefined && report.tooLittleEvidence === true);
  if (!needsExtraNode || evenSplitReport === null || !usesMajorityQuorums(hello)) return report;
  if (!driveProfileOf(hello).hasFastBallots)
    return mergeExtraNodeReport(report, false, evenSplitReport, options);

  // In a three-node cluster every fast quorum contains all nodes, so collision recovery is trivial.
  // Run the full suite again with one more node.
  const extraNodeReport = await catchAdapterFailure(() =>
    withNodes(connect, nodes + 1, (hosts) => runSuite(hosts, { nodes: nodes + 1 })),
  );
  // Nodes that have run at this size support it, so their findings count.
  if (
    extraNodeReport instanceof NodeFailure &&
    extraNodeReport.report !== undefined &&
    !(evenSplitReport instanceof DriverError)
  ) {
    const { schedule, shrinking } = extraNodeReport;
    const combined = withFindingsOf(extraNodeReport.report, report, true);
    throw new NodeFailure(extraNodeReport, schedule, shrinking, combined);
  }
  return mergeExtraNodeReport(report, true, extraNodeReport, options);
}

/** If a second suite follows, the first makes runs beyond its minimum only in this share of the time. */
const FIRST_SUITE_TIME_SHARE = 0.25;

/** Some bugs need a quorum of three, such as counting one acknowledgement twice. */
const LARGE_CLUSTER_NODES = 5;

/**
 * Runs a large cluster without faults. Throws DriverError if the adapter supports only the default
 * size, which must not fail the suite.
 */
async function tryLargeCluster(
  hosts: NodeHosts,
  disks: Disks,
  options: Partial<ClusterOptions>,
): Promise<null> {
  const harness = new ClusterHarness(hosts, disks, {
    ...CLUSTER_DEFAULTS,
    ...options,
    nodes: LARGE_CLUSTER_NODES,
  });
  harness.postponesConfirmation = true;
  await harness.finishRun(await harness.createCluster(), harness.nodes.at(-1)!);
  return null;
}

const withUncheckedSize = (
  report: ClusterReport,
  size: string,
  { message }: DriverError,
): ClusterReport => ({
  ...report,
  notChecked: [...report.notChecked, `${size} (${message.split('\n')[0]!})`],
});

/** A node that fails with an extra node may not support that size, so its failure must end the suite. */
const HALVES_ONLY_OPTIONS = {
  schedules: 0,
  runs: 0,
  run: undefined,
  keepGoing: false,
  knownFailures: [],
  onFindings: undefined,
  notify: undefined,
};

/**
 * Returns true if the cluster has an odd size and needs one more node to be partitioned into equal
 * halves. Returns false for a single node and for a cluster of the maximum size.
 */
const needsExtraNodeToSplit = (nodes: number): boolean =>
  nodes % 2 === 1 && nodes > 1 && nodes < MAX_NODES;

/**
 * Returns true if the adapter declares no explicit quorums, which would be valid for only one
 * cluster size.
 */
const usesMajorityQuorums = (hello: HelloAnswer): boolean =>
  quorumsFor(hello).kind === 'majority' && hello.fastQuorums === undefined;

const isUnsafe = (report: ClusterReport | DriverError | null): report is ClusterReport =>
  report !== null && !(report instanceof DriverError) && report.verdict === 'unsafe';

/**
 * Runs `action` and returns its result, or the DriverError if the adapter fails with this cluster
 * size. A failure in `hello` is rethrown, because it does not depend on the cluster size.
 */
async function catchAdapterFailure<R>(action: () => Promise<R>): Promise<R | DriverError> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof DriverError) || failedCommandOf(error).command === 'hello') throw error;
    return error;
  }
}

/**
 * Combines the report for the requested cluster size with the report for a cluster with one more
 * node. If the larger cluster has findings or gaps, its report is used instead. `ranFullSuite` is
 * false if the larger cluster was only tested with a partition into halves.
 */
function mergeExtraNodeReport(
  report: ClusterReport,
  ranFullSuite: boolean,
  extraNodeReport: ClusterReport | DriverError,
  options: DriveClusterOptions,
): ClusterReport {
  const nodes = report.bounds.nodes + 1;
  if (extraNodeReport instanceof DriverError)
    return withUncheckedSize(
      report,
      `${nodes} nodes${ranFullSuite ? '' : ' split into halves'}`,
      extraNodeReport,
    );
  // Other shards cannot make up for too few runs here, because `merge` counts only the first suite.
  const { tooLittleEvidence = false, ...ownReport } = extraNodeReport;
  const { findings, verdict, tested, requiredRuns } = ownReport;
  const hasGap =
    ranFullSuite &&
    verdict === 'inconclusive' &&
    (requiredRuns !== undefined || (tested && !tooLittleEvidence));
  const hasWorseFinding = findings.some(
    (finding) => report.findings.length === 0 || finding.verdict !== 'deviates',
  );
  if (reportsEachFailure(options) && (findings.length > 0 || hasGap))
    return withFindingsOf(ownReport, report, hasGap);
  if (hasWorseFinding || hasGap) return ownReport;
  return {
    ...report,
    bounds: {
      ...report.bounds,
      halves: nodes,
      ...(ranFullSuite && { oneMore: extraNodeReport.bounds.runs }),
    },
  };
}
