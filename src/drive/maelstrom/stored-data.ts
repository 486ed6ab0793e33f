/**
 * Detects nodes that start with the data of an earlier cluster, because they keep files. Correct
 * nodes would then return values that no client wrote, or combine the votes of different clusters.
 * Each cluster is therefore given a marker, and the next cluster is asked for it.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageBody, Network } from './network/types.js';
import { type Completion, interpretReply } from './replies.js';

/** The workload counts its keys and values upwards from 0, and never reaches these. */
const MARKER = { key: 999_999_999, value: 738_204_951 } as const;
const RETRY_INTERVAL_MS = 100;
const MAX_WRITE_WAIT_MS = 10_000;

export class StoredDataProbe {
  private isStopped = false;

  constructor(private readonly network: Network) {}

  /**
   * Returns true if the cluster already holds the marker. Otherwise writes the marker, in the
   * background. A cluster that answers no read within `maxWaitMs` is taken to be empty.
   */
  async findsMarker(maxWaitMs: number): Promise<boolean> {
    const read = await this.callUntilOk('read', { key: MARKER.key }, maxWaitMs);
    if (read?.readValue === MARKER.value) return true;
    void this.callUntilOk('write', MARKER, MAX_WRITE_WAIT_MS);
    return false;
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Sends the request to one node after another, until one succeeds or the time is up. */
  private async callUntilOk(
    type: 'read' | 'write',
    fields: MessageBody,
    maxWaitMs: number,
  ): Promise<Completion | undefined> {
    const { network } = this;
    const endMs = performance.now() + maxWaitMs;
    const successes: Completion[] = [];
    const isOver = (): boolean =>
      successes.length > 0 ||
      this.isStopped ||
      network.failure !== undefined ||
      performance.now() >= endMs;
    for (let attempt = 0; !isOver(); attempt++) {
      const node = network.nodeIds[attempt % network.nodeIds.length]!;
      void network.call(unusedClientName(), node, { type, ...fields }, maxWaitMs).then((reply) => {
        const completion = interpretReply(type, reply?.body);
        if (completion.outcome === 'ok') successes.push(completion);
      });
      await sleep(RETRY_INTERVAL_MS);
    }
    return successes[0];
  }
}

/** The name differs from run to run, because nodes may also have stored their earlier replies. */
const unusedClientName = (): string => `c${1_000_000 + (Date.now() % 1_000_000_000)}`;
