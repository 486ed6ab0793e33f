/** Gives a test node a disk that holds its writes in a buffer until a timer syncs them. */

import {
  type StateStore,
  createMemoryStore,
} from '../../../src/drive/adapter/module/model-acceptor.js';
import type { Effects, LocalNode, NodeModule } from '../../../src/drive/adapter/module/node.js';
import type { NodeEvent, SentMessage } from '../../../src/trace/wire/wire.js';

type Output = Exclude<Effects, undefined | { skip: unknown }>;

const SYNC = { id: 'sync', after: 2 };

/**
 * The node's messages and events wait for the sync, which is correct. `damage` plants a bug: it
 * gives the state that the buffer holds in the meantime.
 */
export function withBufferedDisk(
  subject: (store: StateStore) => NodeModule,
  damage = (state: object): object => state,
): NodeModule {
  const store = createMemoryStore();
  const module = subject(store);
  return {
    ...module,
    capabilities: { ...module.capabilities, state: false, unsynced: true },
    createNode(init) {
      const disk = init.memory as { text?: string | undefined };
      store.save(init.dir, disk.text && JSON.parse(disk.text));
      const node = module.createNode(init) as LocalNode;
      const buffer = () => JSON.stringify(store.load(init.dir));
      const out: SentMessage[] = [];
      const events: NodeEvent[] = [];
      let isWaiting = false;

      function sync(): Output {
        disk.text = buffer();
        isWaiting = false;
        return { out: out.splice(0), events: events.splice(0) };
      }

      function hold(effects: unknown = {}): Output {
        const { timers = [], ...output } = effects as Output;
        if (!isWaiting && buffer() === disk.text) return { ...output, timers };
        out.push(...structuredClone(output.out ?? []));
        events.push(...structuredClone(output.events ?? []));
        const answer = { unsynced: true, timers: isWaiting ? timers : [...timers, SYNC] };
        isWaiting = true;
        return answer;
      }

      return {
        start() {
          const effects = node.start?.();
          sync();
          return effects;
        },
        propose: (...input) => hold(node.propose(...input)),
        deliver: (...input) => hold(node.deliver(...input)),
        fire: (timer) => (timer === SYNC.id ? sync() : hold(node.fire!(timer))),
        keepWrites() {
          if (isWaiting) disk.text = JSON.stringify(damage(store.load(init.dir) as object));
        },
      };
    },
  };
}
