/**
 * Finds out whether a saved value identifies its choice. Nodes report only the choice that they
 * took, so the others are drawn one by one, which needs nothing new from a project's copied host.
 */

import { formatSetting } from '../../../report/schedule/setting-text.js';
import type { NodeAction, RunSetup } from '../../../schedule/schedule.js';
import type { NodeSetting } from '../../../trace/wire/wire.js';
import { DriverError } from '../../adapter/error.js';
import { drawOf } from '../../adapter/module/setting-chooser.js';
import type { ClusterHarness, ClusterRun } from '../harness/harness.js';
import { failedCommandOf } from '../recording/node-failure.js';
import type { DrivenCluster } from '../run/cluster.js';

/** Each choice costs a start of the cluster, so a longer list is only sampled. */
const MAX_DRAWS = 100;

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));

/** Repeats the run until a node asks for the setting. Returns undefined if none reports it. */
async function drawSetting(
  harness: ClusterHarness,
  { actions }: ClusterRun,
  setup: RunSetup,
  name: string,
): Promise<NodeSetting | undefined> {
  const named = (settings: readonly NodeSetting[] = []): NodeSetting | undefined =>
    settings.find((setting) => setting.name === name);
  function* untilAsked({ settings }: DrivenCluster): Generator<NodeAction> {
    for (const action of actions) if (named(settings.all) === undefined) yield action;
  }
  try {
    return named((await harness.run(untilAsked, 'none', true, setup)).cluster.settings.all);
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    const { node } = failedCommandOf(error);
    if (node !== undefined) await harness.hosts.recover(node);
    return named(error.settings);
  }
}

/** Says why the run may have had another choice than the saved one, if it may. */
export async function findAlikeChoices(
  harness: ClusterHarness,
  run: ClusterRun,
  setting: NodeSetting,
): Promise<string | undefined> {
  const { name, value } = setting;
  const { settings, ...setup } = run.cluster.settings.pinnedSetup;
  const { [name]: _, ...chosen } = settings?.chosen ?? {};
  const drawn = new Set<number>();
  // A multiple of the number of choices, which divides every draw minus its index.
  let count = 0;
  for (let seed = 0; drawn.size < Math.min(count || Infinity, MAX_DRAWS); seed++) {
    const draw = drawOf(seed, name);
    if (drawn.has(draw % count)) continue;
    const other = await drawSetting(harness, run, { ...setup, settings: { chosen, seed } }, name);
    if (other === undefined)
      return `the nodes do not report one of their choices for ${name}, which may be the saved one`;
    const [first, second] = harness.hosts.knownChoices.alike(setup.nodes, setting);
    if (second !== undefined)
      return (
        `it has the setting ${formatSetting(name, value)}, but choices ${first! + 1} and ${second + 1} ` +
        'both have that JSON; choose among names instead, and save the schedule again'
      );
    drawn.add(other.index);
    count = gcd(count, Math.abs(draw - other.index));
  }
  return undefined;
}
