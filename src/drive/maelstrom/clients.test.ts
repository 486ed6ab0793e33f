import { rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { RandomChoices } from '../../base/random-choices.js';
import { Clients } from './clients.js';
import { Keys } from './keys.js';
import type { Network } from './network/types.js';
import { Run } from './run.js';

test.each([1, 100])(
  '%i clients retry at a silent node without a fixed period',
  async (concurrency) => {
    const run = new Run(['node'], { concurrency });
    onTestFinished(() => {
      run.messageLog.close();
      rmSync(run.files.folder, { recursive: true });
    });
    let nowMs = 0;
    run.nowMs = () => nowMs;
    const timeouts = new Map<number, (reply: undefined) => void>();
    const call = () => new Promise((resolve) => timeouts.set(nowMs + 1000, resolve));
    const random = new RandomChoices(1, 1);
    const clients = new Clients(run, { nodeIds: ['n0'], call } as unknown as Network, random);
    const key = new Keys(1, () => 0).pick(random);
    for (; nowMs < 30_000; nowMs += 5) {
      timeouts.get(nowMs)?.(undefined);
      await Promise.resolve();
      if (clients.canSendTo('n0') && !clients.isBusy('n0'))
        clients.send('n0', 'read', key, () => undefined);
    }
    const times = [...timeouts.keys()];
    const gaps = times.slice(1).map((timeMs, index) => timeMs - times[index]!);
    expect(new Set(gaps).size).toBeGreaterThan(10);
  },
);
