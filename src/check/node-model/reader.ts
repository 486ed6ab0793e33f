/** Hands the lines of the files to the nodes' followers, and reads only as far as they need. */

import { traceError } from '../../trace/parse/errors.js';
import { showJson } from '../../trace/parse/show.js';
import type { Follower } from './follower.js';
import type { Line } from './pending-lines.js';
import type { ModelEvent, ModelSource } from './types.js';

interface OpenSource {
  readonly source: ModelSource;
  readonly batches: AsyncGenerator<readonly ModelEvent[], void>;
  readonly seen: Set<Follower>;
}

async function* batchesOf({ batches }: ModelSource): OpenSource['batches'] {
  for await (const batch of batches) yield batch;
}

const mayHold = ({ source }: OpenSource, node: string): boolean => (source.node ?? node) === node;

function refuseName(
  { file, line }: ModelEvent,
  field: string,
  name: string,
  names: Iterable<string>,
): never {
  throw traceError(
    'BAD_VALUE',
    { file, line, field },
    {
      expected: `one of the model's names (${[...new Set(names)].join(', ')})`,
      got: showJson(name),
      hint: 'log the names that the model uses, or set its parameters to match the cluster',
    },
  );
}

export class Reader {
  eventCount = 0;
  private open: OpenSource[];

  constructor(
    sources: readonly ModelSource[],
    private readonly followers: ReadonlyMap<string, Follower>,
  ) {
    this.open = sources.map((source) => ({ source, batches: batchesOf(source), seen: new Set() }));
    for (const source of sources) {
      const follower = source.node === undefined ? undefined : followers.get(source.node);
      if (follower !== undefined) declare(follower, source);
    }
    this.markEnds();
  }

  /** A file of a node that the model lacks would never be asked for. Its first line is an error. */
  async refuseUnknownNodes(): Promise<void> {
    for (const open of this.open) {
      const { node } = open.source;
      if (node === undefined || this.followers.has(node)) continue;
      while (this.open.includes(open)) await this.readBatch(open);
    }
  }

  /** A file with several nodes may continue any earlier file, so it waits for all of them. */
  readFor({ node }: Follower): Promise<void> {
    const next = this.open.find((open) => mayHold(open, node.name))!;
    return this.readBatch(next.source.node === undefined ? this.open[0]! : next);
  }

  async readAll(): Promise<void> {
    while (this.open.length > 0) await this.readBatch(this.open[0]!);
  }

  async close(): Promise<void> {
    for (const { batches } of this.open) await batches.return();
  }

  private async readBatch(open: OpenSource): Promise<void> {
    const next = await open.batches.next();
    if (next.done === true) {
      this.open = this.open.filter((other) => other !== open);
      this.markEnds();
    } else for (const event of next.value) this.add(event, open);
  }

  private markEnds(): void {
    for (const [name, follower] of this.followers)
      follower.hasAllLines = !this.open.some((open) => mayHold(open, name));
  }

  private add(event: ModelEvent, { source, seen }: OpenSource): void {
    const { from, to, step } = event.data;
    const follower = this.followerOf(event, 'node', event.node);
    if (!seen.has(follower)) {
      seen.add(follower);
      this.assertKnownSteps(event, source);
      declare(follower, source);
    }
    this.eventCount++;
    const { stepNames } = follower.handlers;
    if (step !== undefined && !stepNames.includes(step)) refuseName(event, 'step', step, stepNames);
    if (from !== undefined) this.followerOf(event, 'from', from);
    if (typeof to === 'string') this.followerOf(event, 'to', to);
    if (typeof to !== 'object') follower.add(event as Line);
    else
      for (const receiver of to) {
        this.followerOf(event, 'to', receiver);
        follower.add({ ...event, data: { ...event.data, to: receiver } });
      }
  }

  private assertKnownSteps(event: ModelEvent, { loggedSteps = [] }: ModelSource): void {
    const names = [...this.followers.values()].flatMap(({ handlers }) => handlers.stepNames);
    for (const name of loggedSteps)
      if (!names.includes(name)) refuseName(event, 'loggedSteps', name, names);
  }

  private followerOf(event: ModelEvent, field: string, name: string): Follower {
    return this.followers.get(name) ?? refuseName(event, field, name, this.followers.keys());
  }
}

/** A node's last file says whether it is complete, and its first file declares the rest. */
function declare(follower: Follower, source: ModelSource): void {
  const first = follower.firstLine === undefined ? source : follower.declarations;
  follower.declarations = { ...first, complete: source.complete === true };
}
