// What only the Python host has to handle: asyncio's timers and tasks, blocking, and the garbage collector.

import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { findLanguages } from '../languages.js';
import { Probe, type ProbeNode } from '../probe.js';
import { ISOLATED_SCENARIOS } from '../scenarios.js';

const python = findLanguages(['python'])[0]!;
const hasTaskGroups = spawnSync('python3', ['-c', 'from asyncio import TaskGroup']).status === 0;

function startProgram(source: string): Probe {
  const folder = temporaryFolder();
  cpSync(join(python.starterFolder, 'paxos-cluster'), folder, { recursive: true });
  writeFileSync(join(folder, 'main.py'), source);
  const probe = new Probe('python3 main.py', folder);
  onTestFinished(() => {
    probe.stop();
  });
  return probe;
}

/** Starts nodes that run these lines on each request. */
async function nodesThatRun(...lines: string[]): Promise<Probe> {
  const probe = startProgram(
    `import asyncio, gc, os, threading, time, weakref
from paxos_host import Unsupported, serve
class Nack(Exception):
    pass
async def fail(error, seconds=1):
    await asyncio.sleep(seconds)
    raise error
def calls():
    errors = [ConnectionError, Nack, RuntimeError, ValueError, asyncio.TimeoutError]
    return [asyncio.create_task(fail(e, 9 - i)) for i, e in enumerate(errors)]
class Node:
    def __init__(self, host):
        self.host = host
    def note(self, value):
        self.host.send("n3", value)
    async def on_request(self, request):
        ${lines.join('\n        ')}
serve({}, Node)`,
  );
  await probe.newRun();
  return probe;
}

async function nodeThatRuns(...lines: string[]): Promise<ProbeNode> {
  return (await nodesThatRun(...lines)).n1;
}

/** Lines that define the function `work`. */
const work = (...lines: string[]): string[] => ['def work():', ...lines.map((l) => `    ${l}`)];
const AWAIT_WORK = 'await asyncio.to_thread(work)';
const CALL = 'self.host.call_blocking("n2", "ping")';

describe.runIf(spawnSync('bash', ['-c', python.requires]).status === 0)('the Python host', () => {
  test('with a bound on drift, fractional delays end on a later, whole millisecond', async () => {
    const node = await nodeThatRuns(
      'self.host.set_timer("a", 1.0001, lambda: self.note(self.host.now()))',
      'for seconds in [0.0032, 1e-15]:',
      '    await asyncio.sleep(seconds)',
      '    self.note(time.monotonic())',
    );
    node.setSynchronized(true);
    await node.init({ now: 100 });
    await node.run();
    expect(await node.fireAll()).toEqual([102, 0.104, 0.105]);
  });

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

  async function expectToFinish(...lines: string[]): Promise<void> {
    const node = await nodeThatRuns(...lines, 'self.note("done")');
    await node.run();
    expect(await node.fireAll()).toEqual(['done']);
  }

  test.each([
    ['await asyncio.gather(*calls(), fail(KeyError), return_exceptions=True)'],
    ['await asyncio.wait(calls())'],
    ['await asyncio.wait(calls(), return_when=asyncio.FIRST_COMPLETED)'],
    ['await asyncio.wait(map(asyncio.shield, calls()), timeout=6)'],
    ['try: await next(asyncio.as_completed(calls()))', 'except Exception: pass'],
    ['for call in calls():', '    try: await call', '    except Exception: pass'],
    ['try: await asyncio.wait_for(asyncio.shield(fail(Nack, 2)), 1)', 'except Exception: pass'],
    ['asyncio.create_task(fail(ConnectionError))', 'await asyncio.sleep(2)'],
  ])('a node may collect or abandon calls that fail: %s', expectToFinish);

  test.runIf(hasTaskGroups).each([1, 3])('a TaskGroup may fail or time out after %i s', (seconds) =>
    expectToFinish(
      'try:',
      '    async with asyncio.timeout(2), asyncio.TaskGroup() as group:',
      `        group.create_task(fail(ValueError, ${seconds}))`,
      '        group.create_task(fail(Nack, 5))',
      'except* (ValueError, TimeoutError): pass',
    ),
  );

  test.each([
    ['asyncio.create_task(fail(AssertionError))', /an error: AssertionError(?!.*This counts)/s],
    ['asyncio.create_task(fail(RuntimeError))', /an error: RuntimeError/],
    ['self.task = asyncio.create_task(fail(KeyError))', /an error: KeyError/],
    [
      'asyncio.create_task(fail(TypeError)).add_done_callback(set().discard)',
      /an error: TypeError/,
    ],
    [
      'await asyncio.wait([asyncio.create_task(fail(NameError, 2))], timeout=1)',
      /an error: NameError/,
    ],
    [
      'await asyncio.gather(fail(AssertionError), return_exceptions=True)',
      /an error: AssertionError.*\n +This counts.*of your own/s,
    ],
    [
      'asyncio.create_task(fail(AssertionError)).add_done_callback(lambda task: task.exception())',
      /an error: AssertionError/,
    ],
    ['await fail(Unsupported)', /an error: Unsupported: .*before waiting/],
    ['await fail(Nack)', /an error: Nack/],
    ['time.sleep(1)', /a limit: .*asyncio.sleep/],
    [CALL, /a limit: .*call_blocking outside asyncio.to_thread/],
    ['await asyncio.to_thread(lambda: (time.sleep(1), {}[0]))', /an error: KeyError.*<lambda>/s],
    ['asyncio.get_running_loop().run_in_executor(None, lambda: {}[0])', /an error: KeyError/],
    [
      'await asyncio.gather(*(asyncio.to_thread(time.sleep, 1) for _ in range(1001)))',
      /a limit: .*unfinished calls of asyncio.to_thread/,
    ],
    ['threading.Thread().start()', /a limit: .*use tasks/],
    ['lock = threading.Lock(); lock.acquire(); lock.acquire()', /a limit: .*asyncio's locks/],
  ])('tells a bug from a limit of the host: %s', async (line, message) => {
    const node = await nodeThatRuns(line);
    await expect(node.run().then(() => node.fireAll())).rejects.toThrow(message);
  });

  test('an abandoned async generator is closed, and may wait in its finally', async () => {
    const node = await nodeThatRuns(
      'async def replies():',
      '    try: yield 1',
      '    finally:',
      '        await asyncio.sleep(1)',
      '        self.note("closed")',
      'async for _ in replies(): break',
    );
    await node.run();
    expect(await node.fireAll()).toEqual(['closed']);
  });

  describe('a function under asyncio.to_thread', () => {
    test('gets a reply or a timeout, and sleeps on the virtual clock', async () => {
      const node = await nodeThatRuns(
        ...work(
          `self.note(${CALL})`,
          `try: ${CALL}`,
          'except asyncio.TimeoutError: time.sleep(60)',
          'return round(time.monotonic())',
        ),
        `self.note(${AWAIT_WORK})`,
      );
      const [{ rpc }] = (await node.run()) as [{ rpc: string }];
      expect(await node.deliver('n2', { rpcReply: rpc, body: 'pong' })).toMatchObject([
        'pong',
        { body: 'ping' },
      ]);
      expect(await node.fireAll()).toEqual([61]);
    });

    test('may poll with sleep(0)', () =>
      expectToFinish(...work('while time.monotonic() < 0.01: time.sleep(0)'), AWAIT_WORK));

    test('goes on after its caller gives up, and its mistakes still count', async () => {
      const node = await nodeThatRuns(
        ...work('time.sleep(2)', 'self.note("late")', 'time.sleep(2)', '{}[0]'),
        'try: await asyncio.wait_for(asyncio.to_thread(work), 1)',
        'except asyncio.TimeoutError: self.note("timeout")',
      );
      await node.run();
      expect(await node.wait(3000)).toEqual(['timeout', 'late']);
      await expect(node.fireAll()).rejects.toThrow(/an error: KeyError/);
    });

    test.each([
      [1, ['in', 'out', 'in', 'out']],
      [2, ['in', 'in', 'out', 'out']],
    ])('waits for its turn in a pool of %i', async (size, notes) => {
      const node = await nodeThatRuns(
        'from concurrent.futures import ThreadPoolExecutor',
        ...work('self.note("in")', 'time.sleep(1)', 'self.note("out")'),
        `pool = ThreadPoolExecutor(${size})`,
        'for _ in range(2): asyncio.get_running_loop().run_in_executor(pool, work)',
      );
      expect([...(await node.run()), ...(await node.fireAll())]).toEqual(notes);
    });

    test('runs no further after a crash, not even its finally', async () => {
      const node = await nodeThatRuns(
        'self.note(os.listdir(self.host.dir))',
        ...work(`try: ${CALL}`, 'finally: os.mkdir(self.host.dir + "/late")'),
        AWAIT_WORK,
      );
      const [, { rpc }] = (await node.run()) as [unknown, { rpc: string }];
      await node.restart();
      expect(await node.deliver('n2', { rpcReply: rpc, body: 'pong' })).toEqual([]);
      expect((await node.run())[0]).toEqual([]);
    });

    /** Returns the number of threads left by two runs that crash, and then end, in mid-call. */
    async function countLeftThreads(...lines: string[]): Promise<unknown> {
      const probe = await nodesThatRun(
        'from paxos_host import _Worker',
        'self.note(len(_Worker.alive))',
        ...work(...lines),
        AWAIT_WORK,
      );
      for (const seed of [2, 3]) {
        await probe.n1.run();
        await probe.n1.restart();
        await probe.n1.run();
        await probe.newRun(seed);
      }
      const [count, ...others] = await probe.n1.run();
      expect(others).toMatchObject([{ body: 'ping' }]);
      expect(probe.stderr).toBe('');
      return count;
    }

    test.each([
      [`try: ${CALL}`, `finally: self.note("late"); ${CALL}`],
      [`try: ${CALL}`, 'finally: raise KeyError'],
      [`with threading.Lock(): ${CALL}`],
      ['while True:', `    try: ${CALL}`, '    except Exception: pass'],
      ['while True:', `    try: ${CALL}`, '    except: pass'],
      ['while True:', `    try: ${CALL}`, '    except BaseException: continue'],
      ['while True:', `    try: ${CALL}`, '    except: time.sleep(1)'],
    ])('ends silently with its run: %s %s %s', async (...lines) => {
      expect(await countLeftThreads(...lines)).toBe(0);
    });

    test('that cannot be ended stays out of later runs', async () => {
      const retry = [`        try: ${CALL}`, '        except: self.note("late")'];
      expect(await countLeftThreads('while True:', '    try:', ...retry, '    except: pass')).toBe(
        4,
      );
    });

    const holdLock = [
      'lock = vars(self).setdefault("lock", threading.Lock())',
      ...work('with lock: time.sleep(1)', 'self.note("done")'),
    ];

    test('that waits for a held lock is a limit, which names the line', async () => {
      const node = await nodeThatRuns(...holdLock, AWAIT_WORK);
      await node.run();
      await expect(node.run()).rejects.toThrow(/a limit: .*asyncio.Lock.*with lock:/s);
    });

    test('may hold a lock while it waits, inside an asyncio.Lock', async () => {
      const node = await nodeThatRuns(
        ...holdLock,
        `async with vars(self).setdefault("turn", asyncio.Lock()): ${AWAIT_WORK}`,
      );
      await node.run();
      await node.run();
      expect(await node.fireAll()).toEqual(['done', 'done']);
    });
  });

  test('a node may refuse a request before it waits', async () => {
    const node = await nodeThatRuns('raise Unsupported');
    expect(await node.ask('propose', { value: 'x' })).toMatchObject({ unsupported: true });
  });

  test('a host that a global keeps across a restart names the option for globals', async () => {
    const node = await nodeThatRuns('globals().setdefault("first", self).note(1)');
    await node.run();
    await node.restart();
    await expect(node.run()).rejects.toThrow(/a limit: .*"cluster": False/);
  });

  test.each(Object.entries(ISOLATED_SCENARIOS))(
    'with a lambda and no fork, %s',
    async (_title, scenario) => {
      const source = readFileSync(join(python.probeFolder, 'paxos-cluster/probe.py'), 'utf8');
      const probe = startProgram(`${source.slice(0, source.indexOf('caps = '))}
import os
del os.fork
os.chdir("..")
serve({"name": "probe", "caps": {"cluster": False}}, lambda host: Probe(host))`);
      await probe.newRun(1, [probe.n1]);
      await scenario(probe);
    },
  );

  test('without fork, a program that cannot run again ends the test', async () => {
    const probe = startProgram(`import os
from paxos_host import serve
del os.fork
assert "HAS_RUN" not in os.environ
os.environ["HAS_RUN"] = "yes"
serve({"name": "probe", "caps": {"cluster": False}}, lambda host: None)`);
    await expect(probe.newRun(1, [probe.n1])).rejects.toThrow(/exited|ended/);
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
