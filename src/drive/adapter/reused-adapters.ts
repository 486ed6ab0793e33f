/**
 * Keeps a program's adapters running from one cluster size to the next. They start a fresh process
 * for each node anyway, and loading the program's libraries again can take seconds.
 */

import type { HelloAnswer } from '../../trace/wire/wire.js';
import type { Connection } from './connection.js';
import type { AdapterProcess } from './driver.js';

export class ReusedAdapters {
  private readonly idle = new Map<string, { adapter: AdapterProcess; hello: HelloAnswer }>();

  constructor(private readonly create: (node: string) => AdapterProcess) {}

  readonly connect = (node: string): Connection => {
    const kept = this.idle.get(node);
    this.idle.delete(node);
    const adapter = kept?.adapter ?? this.create(node);
    let hello = kept?.hello;
    return {
      start: async () => (hello ??= await adapter.start()),
      call: (body) => adapter.call(body),
      callNode: (id, request) => adapter.callNode(id, request),
      sendAhead: (bodies) => adapter.sendAhead(bodies),
      restartAfterFailure: () => adapter.restartAfterFailure(),
      kill: () => adapter.kill(),
      close: async () => {
        if (hello !== undefined && adapter.isIdle) this.idle.set(node, { adapter, hello });
        else await adapter.close();
      },
    };
  };

  async close(): Promise<void> {
    await Promise.all([...this.idle.values()].map(({ adapter }) => adapter.close()));
  }
}
