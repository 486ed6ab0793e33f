/** Whole nodes of an implementation, driven as a cluster. See spec/driver-protocol.md, "Whole clusters". */
import type { Connection } from '../adapter/connection.js';
import { Driver } from '../adapter/driver.js';
import type { DriverOptions } from '../adapter/driver.js';
import { disksFor, onDisks, recorderFor } from '../module/setup.js';
import type { Disks } from '../adapter/temp-folder.js';
import { temporaryDisks } from '../adapter/temp-folder.js';
import { DriverError } from '../adapter/error.js';
import type { HelloAnswer } from '../../trace/wire/wire.js';
import { profileOf } from '../adapter/profile.js';
import type { Hosts } from '../cluster/hosts.js';
import { openHosts } from '../cluster/hosts.js';
import { quorumsFor, refuseQuorums } from '../cluster/journal.js';
import type { NodeModule } from '../module/node.js';
import { LocalNodes } from '../module/node.js';
import type { ClusterOptions } from '../cluster/options.js';
import { CLUSTER_DEFAULTS } from '../cluster/options.js';
import { unlessChanging } from './changing.js';
import type { ClusterReport } from './report.js';
import type { Schedule } from '../cluster/schedule.js';
import { MAX_NODES, nodeIds } from '../cluster/schedule.js';
import { clusterSuite, replaySchedule } from './search.js';

export interface DriveClusterOptions
  extends Partial<ClusterOptions>, Pick<DriverOptions, 'timeout' | 'startTimeout' | 'maxBytes'> {
  /** Given every line of the conversation, as NDJSON, with the node whose process it is; the same for the same subject and options. */
  readonly transcript?: (line: string) => void;
  /** Called with a few words on what is being done. */
  readonly progress?: (text: string) => void;
  /** Seconds after which nothing new is begun. */
  readonly maxSeconds?: number | undefined;
  /** Run this schedule, and nothing else. */
  readonly replay?: Schedule;
}

/** Runs the cluster suite on an adapter: a command line, started without a shell, once or once for each node. Throws DriverError; leaves nothing behind. */
export async function driveClusterCommand(
  command: readonly string[],
  options: DriveClusterOptions = {},
): Promise<ClusterReport> {
  const disks = temporaryDisks();
  const { timeout, startTimeout, maxBytes } = options;
  const limits = {
    ...(timeout !== undefined && { timeout }),
    ...(startTimeout !== undefined && { startTimeout }),
    ...(maxBytes !== undefined && { maxBytes }),
  };
  return drive(
    (node) =>
      new Driver(command, {
        ...limits,
        answering: 'node',
        record: recorderFor(options, disks, node),
      }),
    disks,
    options,
  );
}

/** Runs the cluster suite on a module in this process. Throws DriverError. */
export async function driveClusterModule(
  module: NodeModule,
  name: string,
  options: DriveClusterOptions = {},
): Promise<ClusterReport> {
  const disks = disksFor(module);
  return drive(() => new LocalNodes(module, name, recorderFor(options, disks)), disks, options);
}

function drive(
  connect: (node: string) => Connection,
  disks: Disks,
  options: DriveClusterOptions,
): Promise<ClusterReport> {
  const { replay, progress, maxSeconds = Infinity } = options;
  const end = performance.now() + 1000 * maxSeconds;
  const limited = { isLate: () => performance.now() > end, ...options };
  const withNodes = async <R>(count: number, use: (hosts: Hosts) => Promise<R>): Promise<R> => {
    const nodes = nodeIds(count);
    const hosts = await openHosts(nodes, connect);
    try {
      refuseQuorums(hosts.hello, nodes);
      return await use(hosts);
    } finally {
      await hosts.close();
    }
  };
  return onDisks(disks, async () => {
    if (replay !== undefined)
      return withNodes(replay.nodes, (hosts) => replaySchedule(hosts, disks, replay, options));
    const nodes = options.nodes ?? CLUSTER_DEFAULTS.nodes;
    const divided =
      (count: number) =>
      (hosts: Hosts): Promise<ClusterReport> =>
        clusterSuite(hosts, disks, { ...limited, ...ONLY_HALVES, nodes: count }, progress);
    // It takes two short runs, and what it finds no other run does.
    const halved = hasNoHalf(nodes)
      ? await unlessFailing(() =>
          withNodes(nodes + 1, (hosts) =>
            goesByMajorities(hosts.hello) ? divided(nodes + 1)(hosts) : Promise.resolve(null),
          ),
        )
      : null;
    // What is wrong with fewer nodes, too, is shown with these.
    if (isUnsafe(halved) && !isUnsafe(await withNodes(nodes, divided(nodes)))) return halved;
    const [report, hello] = await withNodes(nodes, async (hosts) => {
      const suite = (some: Hosts): Promise<ClusterReport> =>
        clusterSuite(some, disks, limited, progress);
      return [
        await unlessChanging(await suite(hosts), hosts, disks, limited, suite),
        hosts.hello,
      ] as const;
    });
    if (
      report.verdict !== 'conforms' ||
      halved === null ||
      !goesByMajorities(hello) ||
      limited.isLate()
    )
      return report;
    // Three nodes choose only what all of them voted for, where clients propose: nobody has to find out what that was.
    const isAll = profileOf(hello) === 'fast';
    return withOneMore(
      report,
      isAll,
      isAll
        ? await unlessFailing(() =>
            withNodes(nodes + 1, (hosts) =>
              clusterSuite(hosts, disks, { ...limited, nodes: nodes + 1 }, progress),
            ),
          )
        : halved,
    );
  });
}

const ONLY_HALVES = { schedules: 0, runs: 0 };

/** Nor has one node. */
const hasNoHalf = (nodes: number): boolean => nodes % 2 === 1 && nodes > 1 && nodes < MAX_NODES;

/** Quorums that are named are those of so many nodes. */
const goesByMajorities = (hello: HelloAnswer): boolean =>
  quorumsFor(hello).kind === 'majority' && hello.fastQuorums === undefined;

const isUnsafe = (report: ClusterReport | DriverError | null): report is ClusterReport =>
  report !== null && !(report instanceof DriverError) && report.verdict === 'unsafe';

/** The report, or why the adapter fails with so many nodes. Throws where it says not even hello, which is the same with any number. */
async function unlessFailing<R>(drive: () => Promise<R>): Promise<R | DriverError> {
  try {
    return await drive();
  } catch (error) {
    if (!(error instanceof DriverError) || error.command?.includes('"command":"hello"') === true)
      throw error;
    return error;
  }
}

/** The report, or that of one node more, if that is worse: divided in halves, or with all other schedules, too. */
function withOneMore(
  report: ClusterReport,
  isAll: boolean,
  more: ClusterReport | DriverError,
): ClusterReport {
  const nodes = report.bounds.nodes + 1;
  if (more instanceof DriverError)
    return {
      ...report,
      notChecked: [
        ...report.notChecked,
        `${nodes} nodes${isAll ? '' : ', divided in halves'}: the adapter fails there (${more.message.split('\n')[0]!})`,
      ],
    };
  return more.findings.length > 0
    ? more
    : {
        ...report,
        bounds: { ...report.bounds, halves: nodes, ...(isAll && { oneMore: more.bounds.runs }) },
      };
}
