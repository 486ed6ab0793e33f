// An action with `ticks` must do just what so many single actions do, on each layer that takes them in one command.

import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { RandomChoices } from '../../../src/base/random-choices.js';
import { prepareProgram } from '../../../src/cli/drive/program/program.js';
import { AdapterProcess } from '../../../src/drive/adapter/driver.js';
import { createTemporaryDisks } from '../../../src/drive/adapter/temp-folder.js';
import { ClusterHarness } from '../../../src/drive/cluster/harness/harness.js';
import { CLUSTER_DEFAULTS } from '../../../src/drive/cluster/options/options.js';
import type { DrivenCluster } from '../../../src/drive/cluster/run/cluster.js';
import { type NodeHosts, delegateTo, openHosts } from '../../../src/drive/cluster/run/hosts.js';
import { type NodeAction, nodeIds, ticksOf, withTicks } from '../../../src/schedule/schedule.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canRunJava } from './java/jdk.js';
import { writeFiles } from './lone-program.js';
import { canRunNode } from './node/lone-node.js';
import { canRunPrograms } from './python/layer.js';

type Files = Readonly<Record<string, string>>;

// Each program ticks every 10 ms, and counts a message as a tick. It sends its clocks and a random
// number at every seventh, writes a file at every 19th, and reports a decision at every 23rd.

const nodeProgram = (loop: string, hasDrift: boolean): Files => ({
  'adapter.mjs': `import { serveProgram } from 'paxcheck/program';
    serveProgram({ profiles: ['multi'], ${hasDrift ? 'clocks: { drift: 0.1 },' : ''}
      nodeOf: (host, port) => port - 8000,
      async start(node) {
        const main = await node.run('main.mjs', [node.index]);
        node.onStep = () => node.decided('x', Math.floor(main.state.count / 23));
      } });`,
  'main.mjs': `import dgram from 'node:dgram';
    import fs from 'node:fs';
    import { setTimeout as sleep } from 'node:timers/promises';
    export const state = { count: 0 };
    const me = Number(process.argv[2]);
    const socket = dgram.createSocket('udp4').on('message', () => state.count++).bind(8000 + me);
    function tick() {
      globalThis.sum = (globalThis.sum ?? 0) + Math.random();
      const text = [++state.count, Date.now(), performance.now(), sum].join();
      if (state.count % 7 === 0) socket.send(text, 8000 + ((me + 1) % 3), '127.0.0.1');
      if (state.count % 19 === 0) fs.writeFileSync('state', text);
    }
    ${loop}`,
});

const pythonProgram = (loop: string, hasDrift: boolean): Files => ({
  'adapter.py': `from paxos_program import serve_program
def start(node):
    main = node.run("main.py", node.index)
    node.on_step = lambda: node.decided("x", main.globals["count"] // 23)
options = {"profiles": ["multi"]${hasDrift ? ', "clocks": {"drift": 0.1}' : ''}}
serve_program(options, start, node_of=lambda host, port: port - 8000)
`,
  'main.py': `import asyncio, random, socket, sys, threading, time
me, count = int(sys.argv[1]), 0
udp = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
udp.bind(("127.0.0.1", 8000 + me))
def listen():
    global count
    while udp.recv(100):
        count += 1
def tick():
    global count
    count += 1
    text = f"{count} {time.time()} {time.monotonic()} {random.random()}"
    if count % 7 == 0:
        udp.sendto(text.encode(), ("127.0.0.1", 8000 + (me + 1) % 3))
    if count % 19 == 0:
        with open("state", "w") as file:
            file.write(text)
threading.Thread(target=listen).start()
${loop}
`,
});

const javaProgram = (loop: string, hasDrift: boolean): Files => ({
  'Adapter.java': `import java.net.*; import java.nio.file.*; import java.util.*; import java.util.concurrent.*;
    public class Adapter implements paxcheck.Program {
      int count;
      DatagramSocket udp;
      public Map<String, ?> options() {
        return Map.of("profiles", List.of("multi")${hasDrift ? ', "clocks", Map.of("drift", 0.1)' : ''});
      }
      public int nodeOf(String host, int port) { return port - 8000; }
      public void start(paxcheck.Node node) throws Exception {
        udp = new DatagramSocket(8000 + node.index);
        node.onStep = () -> node.decided("x", count / 23);
        node.spawn(() -> { for (;; count++) udp.receive(new DatagramPacket(new byte[100], 100)); });
        Runnable tick = () -> tick(8000 + (node.index + 1) % 3);
        ${loop}
      }
      void tick(int port) {
        byte[] text = (++count + " " + System.currentTimeMillis() + " " + System.nanoTime() + " " + Math.random()).getBytes();
        try {
          if (count % 7 == 0) udp.send(new DatagramPacket(text, text.length, InetAddress.getLoopbackAddress(), port));
          if (count % 19 == 0) Files.write(Path.of("state"), text);
        } catch (java.io.IOException error) { throw new IllegalStateException(error); }
      }
    }`,
});

const PROGRAMS: [name: string, canRun: boolean, write: (hasDrift: boolean) => Files][] = [
  ['an interval in Node', canRunNode, (drifts) => nodeProgram('setInterval(tick, 10);', drifts)],
  [
    'a sleep loop in Node',
    canRunNode,
    (drifts) => nodeProgram('(async () => { for (;;) tick(await sleep(10)); })();', drifts),
  ],
  [
    'a sleep loop in Python',
    canRunPrograms,
    (drifts) => pythonProgram('while True:\n    time.sleep(0.01)\n    tick()', drifts),
  ],
  [
    "a task of Python's asyncio",
    canRunPrograms,
    (drifts) =>
      pythonProgram(
        'async def main():\n    while True:\n        await asyncio.sleep(0.01)\n        tick()\nasyncio.run(main())',
        drifts,
      ),
  ],
  [
    'a sleep loop in Java',
    canRunJava,
    (drifts) => javaProgram('node.spawn(() -> { for (;; tick.run()) Thread.sleep(10); });', drifts),
  ],
  [
    'a fixed rate in Java',
    canRunJava,
    (drifts) =>
      javaProgram(
        'Executors.newScheduledThreadPool(1).scheduleAtFixedRate(tick, 10, 10, TimeUnit.MILLISECONDS);',
        drifts,
      ),
  ],
];

const ACTION_COUNT = 120;

async function openProgram(files: Files): Promise<NodeHosts> {
  const folder = temporaryFolder();
  writeFiles(folder, files);
  const { command } = await prepareProgram(join(folder, Object.keys(files)[0]!));
  const hosts = await openHosts(
    nodeIds(3),
    () => new AdapterProcess(command, { answering: 'node' }, true),
  );
  onTestFinished(() => hosts.close());
  return hosts;
}

/** Asks for pauses too, which end the ticks as any other effect does. */
async function actAtRandom(cluster: DrivenCluster): Promise<void> {
  const random = new RandomChoices(1, 0);
  for (let count = 0; count < ACTION_COUNT; count++) {
    if (count === ACTION_COUNT / 2) await cluster.apply({ do: 'synchronize' });
    const message = cluster.oldestInFlight();
    const { node, timer } = random.pick(cluster.timers);
    const faults = random.chance(0.1) && { faults: { pause: 1 } };
    if (message !== undefined && random.chance(0.3))
      await cluster.applyToMessage('deliver', message);
    else await cluster.apply({ do: 'fire', node, timer, ticks: 1 + random.below(9), ...faults });
  }
}

const spellOut = (action: NodeAction): NodeAction[] =>
  Array.from({ length: ticksOf(action) }, () => withTicks(action, 1));

const describeRun = (cluster: DrivenCluster): object => ({
  messages: cluster.answers.flatMap((answer) => ('out' in answer ? answer.out : [])),
  events: cluster.recorder.events,
  timers: cluster.timers,
  nowMs: cluster.nowMs,
});

describe.each(PROGRAMS.filter(([, canRun]) => canRun))('%s', (_name, _canRun, write) => {
  test.each([
    ['common clocks', false, [0, 50]],
    ['drifting clocks', true, [0]],
  ])('ticks in one command are those of single actions, with %s', async (_, hasDrift, spans) => {
    const [hosts, disks] = [await openProgram(write(hasDrift)), createTemporaryDisks()];
    onTestFinished(() => disks.remove());
    let commandCount = 0;
    const callNode: NodeHosts['callNode'] = (node, body) => {
      commandCount++;
      return hosts.callNode(node, body);
    };
    const harness = new ClusterHarness({ ...delegateTo(hosts), callNode }, disks, CLUSTER_DEFAULTS);
    for (const runAheadMs of spans) {
      const batched = await harness.createCluster({ runAheadMs });
      commandCount = 0;
      await actAtRandom(batched);
      const actions = batched.performedActions;
      expect(commandCount).toBe(ACTION_COUNT);
      for (const half of [actions.slice(0, ACTION_COUNT / 2), actions.slice(ACTION_COUNT / 2)])
        expect(half.filter((action) => ticksOf(action) > 1).length).toBeGreaterThan(5);

      const single = await harness.createCluster({ runAheadMs });
      for (const action of actions.flatMap(spellOut))
        expect(await single.apply(action as Parameters<DrivenCluster['apply']>[0])).toBe(true);
      expect(describeRun(batched)).toEqual(describeRun(single));
    }
  });
});
