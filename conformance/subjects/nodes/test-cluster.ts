/** Test helpers: a cluster harness, and nodes that misread messages or report less. */

import {
  type Effects,
  type NodeModule,
  LocalClusterConnection,
} from '../../../src/drive/adapter/module/node.js';
import { createDisksFor } from '../../../src/drive/adapter/module/setup.js';
import type { DriveClusterOptions } from '../../../src/drive/cluster/drive.js';
import { type HarnessModes, ClusterHarness } from '../../../src/drive/cluster/harness/harness.js';
import {
  type ClusterOptions,
  CLUSTER_DEFAULTS,
} from '../../../src/drive/cluster/options/options.js';
import { openHosts } from '../../../src/drive/cluster/run/hosts.js';
import { nodeIds } from '../../../src/schedule/schedule.js';
import { nodeModule } from '../node.js';

export const createHarnessOf = async (
  nodeCount: number,
  module: NodeModule,
  options: Partial<ClusterOptions> = {},
  modes: HarnessModes = {},
): Promise<ClusterHarness> =>
  new ClusterHarness(
    await openHosts(nodeIds(nodeCount), () => new LocalClusterConnection(module, 'a node')),
    createDisksFor(module),
    {
      ...CLUSTER_DEFAULTS,
      ...options,
    },
    modes,
  );

export const createThreeNodeHarness = (
  module: NodeModule,
  options?: Partial<ClusterOptions>,
): Promise<ClusterHarness> => createHarnessOf(3, module, options);

/** Creates nodes that are correct except that `distort` rewrites every message they receive. */
export function withDistortedMessages(distort: (message: unknown) => unknown): NodeModule {
  const correctModule = nodeModule('right');
  return {
    ...correctModule,
    createNode: async (init) => {
      const node = await correctModule.createNode(init);
      const deliver = node.deliver.bind(node);
      return Object.assign(node, {
        deliver: (message: unknown, from: string) => deliver(distort(message), from),
      });
    },
  };
}

/** Removes all events except decisions, so that a bug shows only in conflicting decisions. */
export function reportingOnlyDecisions(module: NodeModule): NodeModule {
  const keepOnlyDecisions = (effects: Effects): Effects =>
    effects === undefined || 'skip' in effects
      ? effects
      : { ...effects, events: (effects.events ?? []).filter(({ kind }) => kind === 'decided') };
  return {
    ...module,
    complete: ['decided'],
    createNode: async (init) => {
      const node = await module.createNode(init);
      return {
        start: async () => keepOnlyDecisions(await node.start?.()),
        propose: async (value) => keepOnlyDecisions(await node.propose(value)),
        deliver: async (message, from) => keepOnlyDecisions(await node.deliver(message, from)),
        fire: async (timer) => keepOnlyDecisions(await node.fire!(timer)),
        state: () => node.state!(),
      };
    },
  };
}

/**
 * Options that end a test where it would search onwards from a rule violation. That search can
 * take far longer than the rest, and cannot change a verdict that is already `unsafe`.
 */
export function withoutSearchForHarm(): Pick<DriveClusterOptions, 'progress' | 'isLate'> {
  let hasBegun = false;
  return {
    progress: (text) => void (hasBegun ||= text.startsWith('searching onwards')),
    isLate: () => hasBegun,
  };
}
