/**
 * Detects nodes that appear to violate agreement but in fact implement a register, whose value is
 * meant to change, without their adapter declaring so.
 */
import { looksLikeRegister } from '../../../check/profiles/register/register.js';
import type { Disks } from '../../adapter/temp-folder.js';
import type { NodeHosts } from '../hosts.js';
import { asRegisterHosts } from '../hosts.js';
import { ClusterHarness } from '../harness.js';
import type { ClusterOptions } from '../options.js';
import { CLUSTER_DEFAULTS, clientValueAt } from '../options.js';
import { runLivenessPhase } from '../liveness-phase.js';
import { explainUndeclaredRegister } from '../../undeclared-register.js';
import type { ClusterReport } from '../report/report.js';

/**
 * Returns true if, without faults, one node decides three client values in turn, each time knowing
 * the previous decision.
 */
async function behavesLikeRegister(harness: ClusterHarness): Promise<boolean> {
  const cluster = await harness.createCluster();
  const [node] = harness.nodes;
  for (const value of [0, 1, 2].map(clientValueAt))
    if (
      (await runLivenessPhase(cluster, {
        ...harness.livenessPhaseAt(node!, cluster),
        // Steps bound this probe, because the deadline would make a register look unsafe.
        isCutOff: (steps) => steps >= CLUSTER_DEFAULTS.quietSteps,
        requests: [{ value }],
      })) !== null
    )
      return false;
  const { recorder } = cluster;
  return (
    recorder.currentResult().verdict !== 'unsafe' &&
    looksLikeRegister(recorder.events.map((event, index) => ({ event, line: index + 1 })))
  );
}

/**
 * Returns true if an isolated node decides on its own. Such nodes are faulty rather than an
 * undeclared register.
 */
async function decidesAlone(harness: ClusterHarness): Promise<boolean> {
  const [node, ...otherNodes] = harness.nodes;
  if (otherNodes.length === 0) return false;
  const cluster = await harness.createCluster();
  await cluster.apply({ do: 'partition', groups: [[node!], otherNodes] });
  await cluster.apply({ do: 'propose', node: node!, value: clientValueAt(0) });
  await cluster.deliverOldest(harness.options.actions);
  return cluster.recorder.events.some(({ kind }) => kind === 'decided' || kind === 'chosen');
}

/**
 * Returns the report unchanged, unless it is unsafe and the nodes behave like a register without
 * declaring one. In that case, reruns the suite under the register rules through `runSuite` and
 * returns that report.
 */
export async function retestClusterIfRegister(
  report: ClusterReport,
  hosts: NodeHosts,
  disks: Disks,
  options: Partial<ClusterOptions>,
  runSuite: (hosts: NodeHosts) => Promise<ClusterReport>,
): Promise<ClusterReport> {
  if (report.verdict !== 'unsafe' || hosts.hello.profiles !== undefined) return report;
  const registerHosts = asRegisterHosts(hosts);
  const harness = new ClusterHarness(registerHosts, disks, { ...CLUSTER_DEFAULTS, ...options });
  if (!(await behavesLikeRegister(harness)) || (await decidesAlone(harness))) return report;
  return explainUndeclaredRegister(
    await runSuite(registerHosts),
    ({ findings }) => findings.length === 0,
  );
}
