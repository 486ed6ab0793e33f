// What only the Python host has to handle: asyncio's timers and the garbage collector.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findLanguages } from '../languages.js';
import { Probe, type ProbeNode } from '../probe.js';

const python = findLanguages(['python'])[0]!;

/** Starts a node that runs these lines on each request. */
async function nodeThatRuns(...lines: string[]): Promise<ProbeNode> {
  const folder = mkdtempSync(join(tmpdir(), 'paxcheck-host-'));
  cpSync(join(python.starterFolder, 'paxos-cluster'), folder, { recursive: true });
  writeFileSync(
    join(folder, 'main.py'),
    `import asyncio, gc, os, time, weakref
from paxos_host import serve
class Node:
    def __init__(self, host):
        self.host = host
    def note(self, value):
        self.host.send("n3", value)
    async def on_request(self, request):
        ${lines.join('\n        ')}
serve({}, Node)`,
  );
  const probe = new Probe('python3 main.py', folder);
  onTestFinished(() => {
    probe.stop();
    rmSync(folder, { recursive: true });
  });
  await probe.newRun();
  return probe.n1;
}

describe.runIf(spawnSync('bash', ['-c', python.requires]).status === 0)('the Python host', () => {
  test('a timer does not overtake an older one that is due no later', async () => {
    const node = await nodeThatRuns(
      'for i, seconds in enumerate([2, 1, 2]):',
      '    asyncio.get_running_loop().call_later(seconds, self.note, i)',
    );
    await node.run();
    expect(await node.fireAll('latest')).toEqual([1, 0, 2]);
  });

  test.each(['time', 'monotonic'])('a sleep lasts its whole delay by time.%s', async (clock) => {
    const node = await nodeThatRuns(
      'for _ in range(20):',
      `    start = time.${clock}()`,
      '    await asyncio.sleep(0.1)',
      `    self.note(time.${clock}() - start >= 0.1)`,
    );
    await node.run();
    expect(await node.fireAll()).toEqual(Array(20).fill(true));
  });

  test("a crashed node's finalizer does not write after its restart", async () => {
    const node = await nodeThatRuns(
      'gc.collect()',
      'self.note(len(os.listdir(self.host.dir)))',
      'weakref.finalize(self, os.mkdir, self.host.dir + "/late")',
    );
    await node.run();
    await node.restart();
    expect(await node.run()).toEqual([0]);
  });
});
