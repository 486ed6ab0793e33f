// What every host must do. Each scenario begins in a new run of a process that earlier ones have used.

import { deepEqual, equal, match, notDeepEqual, ok, rejects } from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { NODES, type Probe, ProbeNode, type Step } from './probe.js';

export type Scenarios = Record<string, (probe: Probe) => Promise<void>>;

const note = (body: unknown): Step => ({ do: 'send', to: 'n3', body });
const timer = (name: string, ms: number, ...steps: Step[]): Step => ({
  do: 'setTimer',
  name,
  ms,
  steps,
});
const cancel = (name: string): Step => ({ do: 'cancelTimer', name });
const write = (key: string, value: unknown): Step => ({ do: 'write', key, value });
const read = (key: string): Step => ({ do: 'read', key });
const sleep = (ms: number): Step => ({ do: 'sleep', ms });
const call = (body: unknown, ms = 100): Step => ({ do: 'call', to: 'n2', body, ms });
const parallel = (...branches: Step[][]): Step => ({ do: 'parallel', branches });
const choose = (name: string, ...choices: unknown[]): Step => ({ do: 'choose', name, choices });
const SYNC: Step = { do: 'sync' };
const NOW: Step = { do: 'now' };
const RANDOM: Step = { do: 'random' };
const FAIL: Step = { do: 'fail', text: 'planted failure' };
const FAILURE = /answered with an error: .*planted failure/s;

const replyTo = (request: unknown, body: unknown) => ({
  rpcReply: (request as { rpc: string }).rpc,
  body,
});
const since = ([start]: unknown[], times: unknown[]) =>
  times.map((time) => Math.round(Number(time) - Number(start)));

async function readAfterRestart(node: ProbeNode, ...keys: string[]): Promise<unknown[]> {
  await node.restart();
  return (await node.run(...keys.map(read))).flat();
}

async function crashWithinStep(probe: Probe): Promise<void> {
  const { n1 } = probe;
  const first = [note(1), write('a', 1), SYNC, SYNC];
  const second = [write('a', 2), write('b', 2), SYNC];
  const third = [{ do: 'send', to: 'n2', body: 2 }, write('a', 3), SYNC, note(3)];
  for (const [index, disk] of [
    [0, null],
    [1, null],
    [2, 2],
  ].entries()) {
    await probe.newRun(1, [n1]);
    await n1.run(write('a', 0), SYNC);
    deepEqual(await n1.run(...first, ...second, ...third), [1, 2, 3]);
    deepEqual((JSON.parse(probe.lastLine) as { syncs: unknown }).syncs, [
      { out: 1, events: 0, keys: ['a'] },
      { out: 1, events: 0, keys: ['a', 'b'] },
      { out: 2, events: 0, keys: ['a'] },
    ]);
    await n1.ask('state');
    await n1.ask('crash', { beforeSync: index + 1 });
    await n1.init();
    deepEqual((await n1.run(read('a'), read('b'))).flat(), disk);
  }
}

async function followClock({ n1, hello }: Probe): Promise<void> {
  equal((hello.caps as Record<string, unknown>).clock, true);
  const start = await n1.run(NOW);
  n1.setSynchronized(true);
  for (const input of [
    () => n1.run(),
    () => n1.deliver('n2', 'hello'),
    () => n1.ask('operate', { name: 'add', target: 'n2' }),
    () => n1.ask('fire', { timer: 'unknown' }),
    () => n1.restart(),
  ]) {
    n1.nowMs += 7;
    await input();
  }
  deepEqual(since(start, await n1.run(NOW)), [35]);
}

async function awaitDeadline(node: ProbeNode, ...noteTimeAfter300Ms: Step[]): Promise<void> {
  const start = await node.run(NOW, timer('early', 100), ...noteTimeAfter300Ms);
  await node.wait(100);
  node.setSynchronized(true);
  deepEqual(await node.wait(199), []);
  deepEqual(since(start, await node.wait(1)), [300]);
  deepEqual(await node.fireAll(), []);
}

/** Starts a run as for nodes that declare a bound on drift, and returns the node's time. */
async function startWithDrift(probe: Probe, now: number): Promise<unknown[]> {
  await probe.newRun(1, []);
  probe.n1.setSynchronized(true);
  await probe.n1.init({ now, elapsed: now });
  return probe.n1.run(NOW);
}

const exactlySince = ([start]: unknown[], times: unknown[]) =>
  times.map((time) => Number(time) - Number(start));

async function keepExactTime(probe: Probe, ...noteTimeAfter300Ms: Step[]): Promise<void> {
  const { n1 } = probe;
  const start = await startWithDrift(probe, 300_000);
  deepEqual(exactlySince(start, await startWithDrift(probe, 100_000)), [-200_000]);
  await n1.crash();
  n1.nowMs += 200_000;
  await n1.init({ now: 300_000 });
  deepEqual(await n1.run(NOW, ...noteTimeAfter300Ms), start);
  n1.nowMs += 299;
  for (const id of n1.timers.keys()) deepEqual((await n1.ask('fire', { timer: id })).out, []);
  equal((await n1.wait(100)).length, 1);
  deepEqual(exactlySince(start, await n1.run(NOW)), [399]);
}

async function keepWrites({ n1, hello }: Probe): Promise<void> {
  equal((hello.caps as Record<string, unknown>).unsynced, true);
  await n1.run(write('a', 1), SYNC, note('reply'), write('b', 2), write('c', 2), SYNC);
  await n1.run(write('c', 3), write('d', 4));
  await n1.crash({ keepsWrites: true });
  await n1.init();
  await n1.run(write('d', 5));
  deepEqual(await readAfterRestart(n1, 'a', 'b', 'c', 'd'), [1, 2, 3, 4]);
}

async function startWithSettings(probe: Probe, settings?: object): Promise<void> {
  await probe.newRun(1, []);
  await probe.n1.init({ settings });
}

async function listSettings(probe: Probe): Promise<void> {
  const { n1, hello } = probe;
  equal((hello.caps as Record<string, unknown>).settings, true);
  const settings = { chosen: { batch: 1 } };
  const listedBy = async (...value: Step[]) => (await n1.ask('propose', { value })).settings;
  const batch = choose('batch', 64, 1);
  const listed = [{ name: 'batch', value: 1, index: 1 }];
  await startWithSettings(probe, settings);
  deepEqual(await listedBy(batch, batch), listed);
  equal(await listedBy(batch), undefined);
  deepEqual(await listedBy(choose('limit', null, 1)), [{ name: 'limit', value: null, index: 0 }]);
  await n1.crash();
  await n1.init({ settings });
  const failed = await probe.ask({ command: 'propose', node: 'n1', value: [batch, FAIL] });
  ok(failed.error);
  deepEqual(failed.settings, listed);
  await startWithSettings(probe);
  deepEqual(await n1.run(batch), [64]);
}

/** The index that spec/driver-protocol.md prescribes. */
function drawnIndex(seed: number, name: string, count: number): number {
  let hash = 2_166_136_261n;
  for (const byte of Buffer.from(`${seed} ${name} ${seed}`))
    hash = BigInt.asUintN(32, (hash ^ BigInt(byte)) * 16_777_619n);
  return Number(hash >> 16n) % count;
}

export const SCENARIOS: Scenarios = {
  'a crash within a step keeps exactly the syncs before it': crashWithinStep,
  async 'hello declares a cluster with restarts and five events'({ hello }) {
    const { cluster, crash } = hello.caps as Record<string, unknown>;
    deepEqual([hello.version, hello.roles, cluster, crash], [1, ['node'], true, true]);
    deepEqual(hello.complete, ['prepare', 'promise', 'accept', 'accepted', 'decided']);
  },
  async "an operator's command is taken or refused, and a spare knows the members"(probe) {
    const { n1 } = probe;
    const operate = async (name: string) => {
      const { messages, refused = false } = await n1.ask('operate', { name, target: 'n2' });
      return [refused, ...messages];
    };
    deepEqual(await operate('remove'), [true, ['remove', 'n2', NODES]]);
    await probe.newRun(1, []);
    await n1.init({ members: ['n3'] });
    deepEqual(await operate('add'), [false, ['add', 'n2', ['n3']]]);
  },
  async 'a crash after the last sync of a step keeps it'({ n1 }) {
    await n1.run(note(1), write('a', 1), SYNC);
    await n1.ask('crash', { beforeSync: 2 });
    await n1.init();
    deepEqual(await n1.run(read('a')), [[1]]);
  },
  async 'an unknown command is unsupported'({ n1 }) {
    equal((await n1.ask('dance')).unsupported, true);
  },
  async 'a node knows its name, peers and folder'({ n2, runFolder }) {
    deepEqual(await n2.run({ do: 'identify' }), [
      { id: 'n2', nodes: NODES, dir: join(runFolder, 'n2') },
    ]);
  },
  async 'a request keeps its fields'({ n1 }) {
    const request = {
      value: [{ do: 'request' }],
      op: 'c1',
      does: 'compare-and-set',
      expected: 'x',
    };
    deepEqual((await n1.ask('propose', request)).messages, [['c1', 'compare-and-set', 'x']]);
  },

  async 'messages leave in order, also those to the sender'({ n1 }) {
    const value = NODES.map((to) => ({ do: 'send', to, body: { to } }));
    deepEqual(
      (await n1.ask('propose', { value })).out,
      NODES.map((to) => ({ to, message: { to } })),
    );
  },
  async 'messages may be any JSON'({ n1 }) {
    for (const body of [
      null,
      false,
      0,
      -1.5,
      '',
      'rpc',
      'é😀\n"\\\u0000',
      [],
      {},
      { body: [{ a: null }] },
    ]) {
      deepEqual(await n1.run(note(body)), [body]);
      deepEqual(await n1.deliver('n2', body), [{ from: 'n2', body }]);
    }
  },
  async 'messages may be long'({ n1 }) {
    const body = 'é'.repeat(100_000);
    deepEqual(await n1.deliver('n2', body), [{ from: 'n2', body }]);
  },
  async 'wide integers survive in messages and on the disk'(probe) {
    for (const wide of [2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)]) {
      const asNumber = new RegExp(`\\[\\s*${wide}\\s*\\]`);
      await probe.n1.deliver('n2', [wide]);
      match(probe.lastLine, asNumber);
      await probe.n1.run(write('a', wide), read('a'));
      match(probe.lastLine, asNumber);
    }
  },

  async 'timers fire once, and advance the clock'({ n1 }) {
    const start = await n1.run(
      NOW,
      timer('a', 300, NOW),
      timer('b', 100, NOW, timer('b', 50, NOW)),
    );
    deepEqual(since(start, await n1.fireAll()), [100, 150, 300]);
  },
  async 'timers can be replaced and cancelled'({ n1 }) {
    await n1.run(timer('a', 100, note('old')), timer('b', 50, note('cancelled')));
    await n1.run(timer('a', 200, note('new')), cancel('b'), cancel('unknown'));
    deepEqual(await n1.fireAll(), ['new']);
  },
  async 'timers that the node never set are ignored'({ n1 }) {
    deepEqual((await n1.ask('fire', { timer: 'unknown' })).out, []);
  },
  async 'timers that are reset do not pile up'({ n1 }) {
    for (let i = 0; i < 30; i++) await n1.run(cancel('a'), timer('a', 100 + i));
    ok(n1.timers.size <= 2, `${n1.timers.size} timers are pending`);
  },
  async 'the clock stands still between timers'({ n1 }) {
    const start = await n1.run(NOW, timer('a', 100));
    await n1.deliver('n2', 'hello');
    deepEqual(await n1.run(NOW), start);
  },
  'a synchronized clock follows every kind of input': followClock,
  'a synchronized clock does not jump to a timer': ({ n1 }) =>
    awaitDeadline(n1, timer('a', 300, NOW)),
  'a drifting clock is exact, and no timer is early': (probe) =>
    keepExactTime(probe, timer('a', 300, NOW)),
  async 'the clock never goes back'({ n1 }) {
    await n1.run(timer('a', 100, NOW), timer('b', 300, NOW));
    const times = await n1.fireAll('latest');
    await n1.restart();
    times.push(...(await n1.run(NOW)));
    equal(times.length, 3);
    deepEqual(
      times,
      times.map(Number).sort((a, b) => a - b),
    );
  },
  async 'random numbers depend on the seed, node and incarnation'(probe) {
    const { n1, n2 } = probe;
    const numbers = [...(await n1.run(RANDOM, RANDOM)), ...(await n2.run(RANDOM))];
    await n1.restart();
    numbers.push(...(await n1.run(RANDOM)));
    await probe.newRun(2);
    numbers.push(...(await n1.run(RANDOM)));
    equal(new Set(numbers).size, 5);
  },

  'a setting is listed once in each incarnation, also by a step that fails': listSettings,
  async 'a chosen setting is compared as JSON, and overrides the seed'(probe) {
    const pairs: [choice: unknown, chosen: unknown][] = [
      ...['1', true, false, 0, null, [], {}, 0.1, '<é>', 2n ** 53n, 2n ** 53n + 1n].map(
        (value): [unknown, unknown] => [value, value],
      ),
      ['number:1.0', 1],
      [
        { b: ['number:2.0'], a: 1 },
        { a: 1, b: [2] },
      ],
    ];
    const step = choose('a', ...pairs.map(([choice]) => choice));
    for (const [index, [, a]] of pairs.entries()) {
      await startWithSettings(probe, { chosen: { a }, seed: 1 });
      const { settings } = await probe.n1.ask('propose', { value: [step] });
      equal(settings?.[0]?.index, index);
    }
  },
  async 'a setting that is not chosen from its list follows the seed, or is the default'(probe) {
    const names = ['batch', 'stale', 'é😀', 'constructor', '__proto__'];
    const indexes = [0, 1, 2, 3, 4, 5, 6];
    for (const seed of [0, 1, 77, 2 ** 31 - 1, undefined]) {
      await startWithSettings(probe, { chosen: { stale: 99 }, seed });
      deepEqual(
        await probe.n1.run(...names.map((name) => choose(name, ...indexes))),
        names.map((name) => (seed === undefined ? 0 : drawnIndex(seed, name, indexes.length))),
      );
    }
  },
  async 'a setting needs a choice'({ n1 }) {
    await rejects(n1.run(choose('batch')), /"batch" has no choices. List at least its default/);
  },

  async 'events have a slot only if one is given'({ n1 }) {
    for (const slot of [{}, { slot: 0 }, { slot: 7 }]) {
      deepEqual((await n1.ask('propose', { value: [{ do: 'report', ...slot }] })).events, [
        { kind: 'prepare', ballot: 2 },
        { kind: 'promise', ballot: 2, votes: [] },
        { kind: 'promise', ballot: 2, votes: [{ ballot: 1, value: 'x', ...slot }] },
        { kind: 'accept', ballot: 2, value: 'x', ...slot },
        { kind: 'accepted', ballot: 2, value: 'x', ...slot },
        { kind: 'decided', value: 'x', ...slot },
      ]);
    }
  },
  async 'events keep a null value'({ n1 }) {
    const value = [{ do: 'event', kind: 'applied', fields: { slot: 1, value: null } }];
    deepEqual((await n1.ask('propose', { value })).events, [
      { kind: 'applied', slot: 1, value: null },
    ]);
  },
  async 'the state is offered only for display, and is no output'(probe) {
    const { n1, n2, hello } = probe;
    const { display, state } = hello.caps as Record<string, unknown>;
    deepEqual([display, state], [true, undefined]);
    const expectState = async (node: ProbeNode, expected: unknown) => {
      const { id } = await node.ask('state');
      deepEqual(JSON.parse(probe.lastLine), { id, state: expected });
    };
    await n1.run(write('a', 1), SYNC);
    await n2.run(timer('a', 10, note('fired')));
    await expectState(n1, ['n1', 1]);
    await expectState(n2, ['n2', null]);
    deepEqual(await n2.fireAll(), ['fired']);
    await n1.restart();
    await expectState(n1, ['n1', null]);
  },
  async 'prints reach stderr before the answer'(probe) {
    deepEqual(await probe.n1.run({ do: 'print', text: 'printed by n1 → é' }, note(1)), [1]);
    match(probe.stderr, /printed by n1 → é/);
  },
  async 'errors in handlers and timers are answered, and spare the next run'(probe) {
    await rejects(probe.n1.run(note('lost'), FAIL), FAILURE);
    await probe.newRun();
    await probe.n1.run(timer('a', 10, FAIL));
    await rejects(probe.n1.fireAll(), FAILURE);
    await probe.newRun();
    deepEqual(await probe.n1.run(note(1)), [1]);
  },

  async 'a restart drops the timers of that node only'({ n1, n2 }) {
    await n1.run(timer('a', 10, note('old')));
    await n2.run(timer('a', 10, note('other')));
    await n1.restart();
    await n1.run(timer('b', 20, note('new')));
    deepEqual([await n1.fireAll(), await n2.fireAll()], [['new'], ['other']]);
  },
  async 'a restart adds no file to the data folder'({ n1, runFolder }) {
    await n1.restart();
    deepEqual(readdirSync(join(runFolder, 'n1')), []);
  },
  async 'a new run also resets a node that was down'(probe) {
    const steps = [RANDOM, read('a'), write('a', 1), SYNC, note('reply')];
    const expected = await probe.n1.run(...steps);
    await probe.n1.crash();
    await probe.newRun();
    deepEqual(await probe.n1.run(...steps), expected);
  },
  async 'a new run repeats the answers of the first'(probe) {
    const { n1 } = probe;
    const play = async () => {
      const first = await n1.run(NOW, RANDOM, read('a'), write('a', 1), SYNC, timer('a', 10, NOW));
      const timers = [[...n1.timers.keys()], await n1.fireAll()];
      await n1.restart();
      return [first, timers, await n1.run(NOW, RANDOM, timer('b', 5, note('old')))];
    };
    const expected = await play();
    await probe.newRun();
    deepEqual(await play(), expected);
  },

  async 'the disk returns the latest write of its own node'({ n1, n2 }) {
    deepEqual(
      await n1.run(write('a', 1), SYNC, read('a'), write('a', 2), SYNC, write('a', 3), read('a')),
      [[1], [3]],
    );
    deepEqual(await n1.run(write('a', null), read('a'), write('a', 4), SYNC, read('a')), [
      [null],
      [4],
    ]);
    deepEqual(await n2.run(read('a')), [[null]]);
  },
  async 'the disk copies values'({ n1 }) {
    deepEqual(await n1.run({ do: 'mutate', key: 'a' }, read('a')), [[[1]]]);
  },
  async 'the disk keeps what was synced before a message'({ n1 }) {
    await n1.run(write('a', 1), SYNC, write('b', 2), SYNC, write('a', 3), note('reply'));
    deepEqual(await readAfterRestart(n1, 'a', 'b'), [1, 2]);
  },
  async 'the disk keeps what was synced before an event'({ n1 }) {
    await n1.run(write('a', 1), SYNC, { do: 'report' });
    deepEqual(await readAfterRestart(n1, 'a'), [1]);
  },
  async 'the disk loses what was never synced'({ n1 }) {
    await n1.run(write('a', 1), note('reply'));
    deepEqual(await readAfterRestart(n1, 'a'), [null]);
  },
  async 'the disk loses what was synced after the last output'({ n1, n2 }) {
    await n1.run(write('a', 1), note('reply'), SYNC, timer('a', 10));
    await n1.fireAll();
    await n2.run(note('from another node'));
    deepEqual(await readAfterRestart(n1, 'a'), [null]);
  },
  'the disk keeps unsynced writes if the crash says so': keepWrites,
  async 'every answer says whether the disk would lose a write'({ n1, n2 }) {
    const unsyncedAfter = async (...value: Step[]) => (await n1.ask('propose', { value })).unsynced;
    equal(await unsyncedAfter(write('a', 1), note('reply')), true);
    equal((await n1.ask('fire', { timer: 'unknown' })).unsynced, true);
    equal((await n1.ask('operate', { name: 'remove', target: 'n2' })).unsynced, true);
    equal((await n2.ask('propose', { value: [] })).unsynced, undefined);
    equal(await unsyncedAfter(SYNC), true);
    equal(await unsyncedAfter(note('reply')), undefined);
    await n1.run(write('a', 2));
    await n1.restart();
    equal(await unsyncedAfter(), undefined);
  },
  async 'the disk keeps a group commit'({ n1 }) {
    await n1.run(write('a', 1), timer('commit', 10, SYNC, note('replies')));
    await n1.run(write('b', 2));
    await n1.fireAll();
    await n1.run(write('c', 3));
    deepEqual(await readAfterRestart(n1, 'a', 'b', 'c'), [1, 2, null]);
  },
  async 'the disk keeps the vote of a leader that sends first, once it acts on it'({ n1 }) {
    await n1.run(write('vote', 1), note('accept'), SYNC);
    await n1.run(note('chosen'));
    deepEqual(await readAfterRestart(n1, 'vote'), [1]);
  },
  async 'the disk neither forgets nor revives writes in later crashes'({ n1 }) {
    await n1.run(write('a', 1), SYNC, note('reply'), write('b', 2), SYNC, write('c', 3));
    await n1.restart();
    await n1.restart();
    await n1.run(SYNC, note('reply'));
    deepEqual(await readAfterRestart(n1, 'a', 'b', 'c'), [1, null, null]);
  },
};

/** For hosts whose handlers can wait. */
export const WAITING_SCENARIOS: Scenarios = {
  async 'sleep follows the clock, and lets other handlers run'({ n1 }) {
    const start = await n1.run(NOW, sleep(3_600_000), NOW, sleep(20), NOW);
    deepEqual(await n1.run(note('awake')), ['awake']);
    deepEqual(since(start, await n1.fireAll()), [3_600_000, 3_600_020]);
  },
  'a synchronized clock does not jump to the end of a sleep': ({ n1 }) =>
    awaitDeadline(n1, sleep(300), NOW),
  'a drifting clock is exact after a sleep': (probe) => keepExactTime(probe, sleep(300), NOW),
  async 'a call reaches its handler, which may wait before it replies'({ n1, n2 }) {
    const { out, messages } = await n1.ask('propose', { value: [call([sleep(10)])] });
    const { rpc } = messages[0] as { rpc: string };
    match(rpc, /^\d+\.\d+$/);
    deepEqual(out, [{ to: 'n2', message: { rpc, body: [sleep(10)] } }]);
    deepEqual(await n2.deliver('n1', messages[0]), []);
    const replies = await n2.fireAll();
    deepEqual(replies, [{ rpcReply: rpc, body: 'n1' }]);
    deepEqual(await n1.deliver('n2', replies[0]), ['n1']);
    deepEqual(await n1.fireAll(), []);
  },
  async 'sequential calls ignore a duplicate reply'({ n1 }) {
    const [first, ...others] = await n1.run(call(1), call(2));
    deepEqual(others, []);
    const [reply, second] = await n1.deliver('n2', replyTo(first, 'one'));
    equal(reply, 'one');
    deepEqual(await n1.deliver('n2', replyTo(first, 'one')), []);
    deepEqual(await n1.deliver('n2', replyTo(second, null)), [null]);
  },
  async 'parallel calls end in any order'({ n1 }) {
    const branches = [0, 1, 2].map((i) => [call(i), note(i)]);
    const calls = (await n1.run(parallel(...branches), note('all'))) as { body: number }[];
    calls.sort((a, b) => a.body - b.body);
    deepEqual(await n1.deliver('n2', replyTo(calls[2], 'c')), ['c', 2]);
    deepEqual(await n1.deliver('n2', replyTo(calls[0], 'a')), ['a', 0]);
    deepEqual(await n1.fireAll(), ['timeout', 1, 'all']);
  },
  async 'parallel calls are the same in every run'(probe) {
    const step = parallel(...[1, 2, 3, 4].map((i) => [call(i), note(i)]));
    const play = async () => [await probe.n1.run(step), await probe.n1.fireAll()];
    const expected = await play();
    for (let run = 0; run < 20; run++) {
      await probe.newRun();
      deepEqual(await play(), expected);
    }
  },
  async 'a call times out, and ignores a late reply'({ n1 }) {
    const start = await n1.run(NOW);
    const [request] = await n1.run(call(1, 250), NOW);
    const [outcome, ...times] = await n1.fireAll();
    deepEqual([outcome, since(start, times)], ['timeout', [250]]);
    deepEqual(await n1.deliver('n2', replyTo(request, 'late')), []);
  },
  async 'answered calls do not pile up timers'({ n1 }) {
    for (let i = 0; i < 30; i++) {
      const [request] = await n1.run(call(i));
      await n1.deliver('n2', replyTo(request, i));
    }
    ok(n1.timers.size <= 2, `${n1.timers.size} timers are pending`);
  },
  async 'a call ignores replies from before a restart'({ n1 }) {
    const [old] = await n1.run(call(1));
    await n1.restart();
    const [fresh] = await n1.run(call(1));
    notDeepEqual(fresh, old);
    deepEqual(await n1.deliver('n2', replyTo(old, 'old')), []);
    deepEqual(await n1.deliver('n2', replyTo(fresh, 'new')), ['new']);
  },
  async 'errors after a wait, in a task and in a call handler are answered'(probe) {
    await probe.n1.run(parallel([sleep(10), FAIL]));
    await rejects(probe.n1.fireAll(), FAILURE);
    await probe.newRun();
    await rejects(probe.n1.deliver('n2', { rpc: '1.1', body: [FAIL] }), FAILURE);
  },
  async 'old tasks have no effect after a restart or in a new run'(probe) {
    const { n1 } = probe;
    const cleanup = [write('a', 1), SYNC, note('old'), timer('a', 1, note('old')), FAIL];
    for (const end of [() => n1.restart(), () => probe.newRun()]) {
      for (const wait of [sleep(10), call(1)]) await n1.run({ do: 'try', steps: [wait], cleanup });
      await end();
      deepEqual(await n1.run(sleep(1000), read('a')), []);
      deepEqual(await n1.fireAll(), [[null]]);
    }
  },
  async 'the disk keeps what was synced before a call or reply'({ n1, n2 }) {
    const [request] = await n1.run(write('a', 1), SYNC, call([write('a', 2), SYNC]));
    await n2.deliver('n1', request);
    deepEqual([await readAfterRestart(n1, 'a'), await readAfterRestart(n2, 'a')], [[1], [2]]);
  },
};

const beat = (ms: number): Step => ({ do: 'beat', ms });

/** For runtimes that hide their timers from the host, which can only poll them. */
export const HIDDEN_TIMER_SCENARIOS: Scenarios = {
  async 'a synchronized clock keeps up at any scale, and is never ahead'(probe) {
    const { n1 } = probe;
    for (const periodMs of [3, 11, 21, 36, 75, 1000, 15_000]) {
      await probe.newRun();
      await n1.run(beat(periodMs));
      await n1.ask('fire', { timer: 'clock:leap' });
      const start = await n1.run(NOW);
      n1.setSynchronized(true);
      for (let period = 0; period < 150; period++) await n1.wait(periodMs);
      const lagMs = 150 * periodMs - since(start, await n1.run(NOW))[0]!;
      ok(lagMs >= -2 && lagMs <= 120 + 2 * periodMs, `lag of ${lagMs} ms at ${periodMs} ms`);
    }
  },
  async 'a synchronized clock stops at an output, and catches up without a jump'({ n1 }) {
    n1.setSynchronized(true);
    const start = await n1.run(NOW, beat(700));
    for (let ms = 0; (await n1.wait(1)).length === 0; ms++) ok(ms < 20_000, 'the node never wakes');
    await n1.wait(10);
    const [timeMs] = since(start, await n1.run(NOW));
    ok(timeMs! > 700 && timeMs! < 725, `the time is ${timeMs} ms`);
  },
  async 'a synchronized clock lets an input arrive before an equal timeout'({ n1 }) {
    await n1.run(beat(10));
    await n1.ask('fire', { timer: 'clock:leap' });
    n1.setSynchronized(true);
    await n1.wait(0);
    n1.nowMs += 10;
    equal((await n1.run(NOW)).length, 1);
  },
  async 'a drifting clock neither lags nor leads'(probe) {
    const { n1 } = probe;
    const start = await startWithDrift(probe, 100_000);
    await n1.run(beat(700));
    deepEqual(await n1.wait(699), []);
    equal((await n1.wait(301)).length, 1);
    n1.nowMs += 20_000;
    await n1.run();
    for (let input = 0; input < 3; input++)
      deepEqual(exactlySince(start, await n1.run(NOW)), [21_000]);
  },
  async 'a synchronized clock does not leap'({ n1 }) {
    await n1.run(beat(5000));
    n1.setSynchronized(true);
    deepEqual(await n1.wait(4990), []);
    ok((await n1.wait(6000)).length > 0);
  },
};

const NODE_ROLES = {
  p1: ['leader'],
  constructor: ['leader'],
  'a-1': ['acceptor'],
  A_2: ['acceptor', 'learner'],
};

/** For a probe that declares `NODE_ROLES`. No node has started yet. */
export const ROLE_SCENARIOS: Scenarios = {
  async 'nodes have names, roles and types of their own, in a fixed order'(probe) {
    const { nodeRoles, implementation } = probe.hello;
    deepEqual(nodeRoles, NODE_ROLES);
    const { language = 'JavaScript' } = implementation as { language?: string };
    const written = Object.keys(NODE_ROLES);
    const nodes = /^(python|javascript)$/i.test(language) ? written : [...written].sort();
    deepEqual(Object.keys(nodeRoles), nodes);

    const start = async (name: string) => {
      mkdirSync(join(probe.runFolder, name), { recursive: true });
      const node = new ProbeNode(probe, name);
      await node.init({ nodes });
      return node;
    };
    const [first, second] = [await start('p1'), await start('constructor')];
    const acceptor = await start('A_2');
    deepEqual((await acceptor.ask('deliver', { from: 'p1', message: 'who votes?' })).out, [
      { to: 'p1', message: nodes.filter((node) => node === 'a-1' || node === 'A_2') },
    ]);
    deepEqual(await second.run(write('a', 1), SYNC, { do: 'identify' }), [
      { id: 'constructor', nodes, dir: join(probe.runFolder, 'constructor') },
    ]);
    notDeepEqual(await first.run(RANDOM), await second.run(RANDOM));
    await second.crash();
    await second.init({ nodes });
    deepEqual([await first.run(read('a')), await second.run(read('a'))], [[[null]], [[1]]]);
  },
};

const COUNT: Step = { do: 'count' };

/** For a process that hosts only n1, and resets its globals. */
export const ISOLATED_SCENARIOS: Scenarios = {
  'a crash within a step also undoes syncs in a process of its own': crashWithinStep,
  'a synchronized clock also survives the process': followClock,
  'a drifting clock is also exact in a process of its own': (probe) =>
    keepExactTime(probe, timer('a', 300, NOW)),
  'unsynced writes can also survive the process': keepWrites,
  'settings also reach a process of its own': listSettings,
  async 'hello asks for one process per node'({ hello }) {
    deepEqual(hello.caps, {
      cluster: false,
      crash: true,
      display: true,
      syncs: true,
      clock: true,
      settings: true,
      unsynced: true,
    });
  },
  async 'a restart resets globals, and keeps the disk and the clock'({ n1 }) {
    deepEqual(await n1.run(write('a', 1), SYNC, COUNT, COUNT, write('b', 2), SYNC), [1, 2]);
    await n1.restart();
    deepEqual(await n1.run(COUNT, read('a'), read('b'), timer('a', 50, NOW)), [1, [1], [null]]);
    const time = await n1.fireAll();
    const random = await n1.run(RANDOM);
    await n1.restart();
    deepEqual(await n1.run(NOW), time);
    notDeepEqual(await n1.run(RANDOM), random);
  },
  async 'a new run resets globals and the disk, also after an error'(probe) {
    await rejects(probe.n1.run(write('a', 1), SYNC, COUNT, FAIL), FAILURE);
    await probe.newRun(1, [probe.n1]);
    deepEqual(await probe.n1.run(COUNT, read('a')), [1, [null]]);
  },
  async 'a node can print, and propose a value of its own'(probe) {
    const value = [
      { do: 'print', text: 'printed by n1 → é' },
      { do: 'propose', value: 'x' },
    ];
    deepEqual((await probe.n1.ask('propose', { value })).events, [{ kind: 'propose', value: 'x' }]);
    match(probe.stderr, /printed by n1 → é/);
  },
};
