/** Message channels stay within one start, and deliver in the step that posts. */

import workerThreads from 'node:worker_threads';
import { current, findRunning, perStart } from '../start.js';

const { BroadcastChannel: RealBroadcastChannel, MessageChannel: RealMessageChannel } =
  workerThreads;

/** An open channel is a strong root, which would keep the whole of an ended start alive. */
const openChannels = perStart((start) => {
  const closers = new Map<object, () => void>();
  start.atEnd.push(() => closers.forEach((close) => close()));
  return closers;
});

class BroadcastChannel extends RealBroadcastChannel {
  constructor(name: unknown) {
    super(`${current().host.id} ${String(name)}`);
    Object.defineProperty(this, 'name', { value: String(name) });
    openChannels().set(this, () => super.close());
  }

  override close(): void {
    openChannels().delete(this);
    super.close();
  }
}

class MessageChannel extends RealMessageChannel {
  constructor() {
    super();
    for (const port of [this.port1, this.port2])
      openChannels().set(port, () => port.removeAllListeners().close());
  }
}

/** Node delivers in its next turn of the event loop, for which the step must wait. */
function holdStepAfter(prototype: object, name: string): void {
  const original = Reflect.get(prototype, name) as (...args: unknown[]) => unknown;
  Reflect.set(prototype, name, function (this: object, ...args: unknown[]): unknown {
    findRunning()?.soon(() => undefined);
    return original.apply(this, args);
  });
}

export function replaceChannels(): void {
  holdStepAfter(BroadcastChannel.prototype, 'postMessage');
  holdStepAfter(workerThreads.MessagePort.prototype, 'postMessage');
  for (const owner of [globalThis, workerThreads])
    Object.assign(owner, { BroadcastChannel, MessageChannel });
}
