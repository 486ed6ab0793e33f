/** Where tests run schedules on three nodes, and nodes that take messages for others. */
import { openHosts } from '../../../src/drive/cluster/hosts.js';
import { Lab } from '../../../src/drive/cluster/lab.js';
import type { ClusterOptions } from '../../../src/drive/cluster/options.js';
import { CLUSTER_DEFAULTS } from '../../../src/drive/cluster/options.js';
import { nodeIds } from '../../../src/drive/cluster/schedule.js';
import type { NodeModule } from '../../../src/drive/module/node.js';
import { LocalNodes } from '../../../src/drive/module/node.js';
import { disksFor } from '../../../src/drive/module/setup.js';
import { nodeModule } from '../node.js';

export const labOf = async (
  module: NodeModule,
  options: Partial<ClusterOptions> = {},
): Promise<Lab> =>
  new Lab(await openHosts(nodeIds(3), () => new LocalNodes(module, 'a node')), disksFor(module), {
    ...CLUSTER_DEFAULTS,
    ...options,
  });

/** A node that is right but for what it makes of the messages that it gets. */
export function mishearing(heard: (message: unknown) => unknown): NodeModule {
  const right = nodeModule('right');
  return {
    ...right,
    createNode: async (init) => {
      const node = await right.createNode(init);
      const deliver = node.deliver.bind(node);
      return Object.assign(node, {
        deliver: (message: unknown, from: string) => deliver(heard(message), from),
      });
    },
  };
}
