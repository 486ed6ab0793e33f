/** Nodes that seem to choose two values, and may be a register: whose value changes, and is to. */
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

/** In a quiet network clients ask the same node for one value after the other, and each is decided. */
async function isChanging(lab: Lab): Promise<boolean> {
  const cluster = await lab.fresh();
  const [node] = lab.nodes;
  for (const value of [0, 1, 2].map(valueNumbered))
    if (
      (await playQuiet(cluster, {
        node: node!,
        steps: lab.options.quietSteps,
        requests: [{ value }],
      })) !== null
    )
      return false;
  const { journal } = cluster;
  return (
    journal.quick().verdict !== 'unsafe' &&
    changesKnowingly(journal.events.map((event, at) => ({ event, line: at + 1 })))
  );
}

/** Whoever decides without the others keeps no value at all, be it one that changes. */
async function decidesAlone(lab: Lab): Promise<boolean> {
  const [node, ...others] = lab.nodes;
  if (others.length === 0) return false;
  const cluster = await lab.fresh();
  await cluster.apply({ do: 'partition', groups: [[node!], others] });
  await cluster.apply({ do: 'propose', node: node!, value: valueNumbered(0) });
  await cluster.deliver(lab.options.actions);
  return cluster.journal.events.some(({ kind }) => kind === 'decided' || kind === 'chosen');
}

/** The report; or, if that is what they look like, that of the same nodes driven as a register. `drive`: runs the suite on these. */
export async function unlessChanging(
  report: ClusterReport,
  hosts: Hosts,
  disks: Disks,
  options: Partial<ClusterOptions>,
  drive: (hosts: Hosts) => Promise<ClusterReport>,
): Promise<ClusterReport> {
  if (report.verdict !== 'unsafe' || hosts.hello.profiles !== undefined) return report;
  const nodes = asRegister(hosts);
  const lab = new Lab(nodes, disks, { ...CLUSTER_DEFAULTS, ...options });
  if (!(await isChanging(lab)) || (await decidesAlone(lab))) return report;
  return asChanging(await drive(nodes), ({ findings }) => findings.length === 0);
}
