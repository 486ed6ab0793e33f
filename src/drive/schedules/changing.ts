/**
 * Detects nodes that appear to choose two values but are an undeclared register, whose value is
 * meant to change.
 */
import { changesKnowingly } from '../../check/profiles/register/register.js';
import type { Disks } from '../adapter/temp-folder.js';
import type { Hosts } from '../cluster/hosts.js';
import { asRegister } from '../cluster/hosts.js';
import { Lab } from '../cluster/lab.js';
import type { ClusterOptions } from '../cluster/options.js';
import { CLUSTER_DEFAULTS, valueNumbered } from '../cluster/options.js';
import { playQuiet } from '../cluster/quiet-phase.js';
import { asChanging } from '../roles/register.js';
import type { ClusterReport } from './report.js';

/**
 * Returns true if, without faults, one node decides three client values in turn, each time knowing
 * the previous decision.
 */
async function behavesLikeRegister(harness: Lab): Promise<boolean> {
  const cluster = await harness.fresh();
  const [node] = harness.nodes;
  for (const value of [0, 1, 2].map(valueNumbered))
    if (
      (await playQuiet(cluster, {
        node: node!,
        steps: harness.options.quietSteps,
        requests: [{ value }],
      })) !== null
    )
      return false;
  const { journal } = cluster;
  return (
    journal.quick().verdict !== 'unsafe' &&
    changesKnowingly(journal.events.map((event, index) => ({ event, line: index + 1 })))
  );
}

/** Returns true if an isolated node decides. Such a cluster is not a register either. */
async function decidesAlone(harness: Lab): Promise<boolean> {
  const [node, ...otherNodes] = harness.nodes;
  if (otherNodes.length === 0) return false;
  const cluster = await harness.fresh();
  await cluster.apply({ do: 'partition', groups: [[node!], otherNodes] });
  await cluster.apply({ do: 'propose', node: node!, value: valueNumbered(0) });
  await cluster.deliver(harness.options.actions);
  return cluster.journal.events.some(({ kind }) => kind === 'decided' || kind === 'chosen');
}

/**
 * Returns the report, unless it is unsafe and the nodes behave like an undeclared register. In that
 * case, reruns the suite as a register through `runSuite` and returns that report.
 */
export async function unlessChanging(
  report: ClusterReport,
  hosts: Hosts,
  disks: Disks,
  options: Partial<ClusterOptions>,
  runSuite: (hosts: Hosts) => Promise<ClusterReport>,
): Promise<ClusterReport> {
  if (report.verdict !== 'unsafe' || hosts.hello.profiles !== undefined) return report;
  const registerHosts = asRegister(hosts);
  const harness = new Lab(registerHosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  if (!(await behavesLikeRegister(harness)) || (await decidesAlone(harness))) return report;
  return asChanging(await runSuite(registerHosts), ({ findings }) => findings.length === 0);
}
