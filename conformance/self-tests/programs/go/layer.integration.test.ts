// What a Go program sees of its simulated world. One build of subjects/probe serves all tests.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { type Faults, Network } from './network.js';
import { BUILD_MS, Project, canBuild } from './project.js';

const MINUTE_MS = 60_000;

/** Each conversation of subjects/probe, with the results of its client and its server. */
const CONVERSATIONS = [
  ['order', 'ok', 'abcd'],
  ['large', '1000000', 'true'],
  ['half-close', 're: hello', 'ok'],
  ['server-first', 'welcome', 'ok'],
  ['raw-read', 'welcome, then 0', 'ok'],
  ['deadline', 'timeout, late', 'ok'],
  ['close-while-reading', 'closed', 'end'],
  ['close-with-unread-bytes', 'reset', 'ok'],
  ['write-after-peer-closed', 'end, ok, broken pipe', 'ok'],
  ['closed-listener', 'refused', 'ok'],
  ['port-in-use', 'ok', 'in use'],
  ['http', '/prepare ballot 1, /prepare ballot 2', 'ok'],
  ['rpc', 'HELLO', 'ok'],
];

const loseAll: Faults = () => [];

function loseEveryThird(): Faults {
  let count = 0;
  return (inFlight) => inFlight.filter(() => ++count % 3 !== 0);
}

describe.skipIf(!canBuild)('a Go program', { timeout: MINUTE_MS }, () => {
  let project: Project;
  let probe: string;

  beforeAll(async () => {
    project = new Project('probe');
    probe = await project.build('probe.go', '.');
  }, BUILD_MS);

  async function converse(name: string, faults?: Faults): Promise<string[]> {
    const network = await Network.start(probe);
    if (faults) network.faults = faults;
    await network.n2.type(`serve ${name}`);
    await network.n1.type(`call ${name}`);
    await network.wait(MINUTE_MS);
    return [...network.n1.lines, ...network.n2.lines];
  }

  async function connectToEcho(delay = '0s'): Promise<Network> {
    const network = await Network.start(probe);
    await network.n2.type(`echo-after ${delay}`);
    expect(await network.n1.type('dial n2:8500')).toEqual(['ok']);
    return network;
  }

  describe('with sockets', () => {
    let plainProbe: string;

    beforeAll(() => {
      plainProbe = join(temporaryFolder(), 'probe');
      execFileSync('go', ['build', '-buildvcs=false', '-o', plainProbe], { cwd: project.folder });
    }, BUILD_MS);

    test.each(CONVERSATIONS)('behaves as on loopback: %s', async (name, client, server) => {
      const expected = [`client: ${client}`, `server: ${server}`];
      const real = execFileSync(plainProbe, [name], { encoding: 'utf8', timeout: MINUTE_MS });
      expect(real.trim().split('\n')).toEqual(expected);
      expect(await converse(name)).toEqual(expected);
    });

    test.each<[string, () => Faults]>([
      ['repeated and reversed', () => (inFlight) => [...inFlight, ...inFlight].reverse()],
      ['lost', loseEveryThird],
    ])('reads each byte once and in order if messages are %s', async (_, createFaults) => {
      expect(await converse('order', createFaults())).toContain('server: abcd');
      expect(await converse('large', createFaults())).toContain('server: true');
    });

    test('reads in order if a later write overtakes an earlier one', async () => {
      const network = await connectToEcho();
      network.faults = loseAll;
      await network.n1.type('ask first', 'ask second');
      network.faults = (inFlight) => inFlight;
      for (const envelope of network.sent.slice(-2).reverse()) network.send(envelope);
      await network.wait(0);
      expect(network.n2.lines).toEqual(['got first', 'got second']);
    });

    test('waits for a slow reply', async () => {
      const network = await connectToEcho('10m');
      await network.n1.type('ask hello');
      await network.wait(11 * MINUTE_MS);
      expect(network.n1.lines).toEqual(['ok', 're: hello']);
    });

    test('loses its connection to a peer that restarts', async () => {
      const { n1, n2 } = await connectToEcho();
      await n2.restart();
      await n2.type('echo-after 0s');
      expect(await n1.type('ask hello')).toEqual(['reset']);
      expect(await n1.type('dial n2:8500', 'ask again')).toEqual(['ok', 're: again']);
    });

    test('does not get the same bytes again after a restart', async () => {
      const network = await connectToEcho();
      await network.n1.type('ask hello');
      await network.n2.restart();
      await network.n2.type('echo-after 0s');
      for (const envelope of network.sent.slice()) network.send(envelope);
      await network.wait(MINUTE_MS);
      expect(network.n2.lines).toEqual(['got hello']);
    });

    test('gets errors from a silent peer', async () => {
      const network = await connectToEcho();
      network.faults = loseAll;
      for (const line of ['ask hello', 'dial n2:8500']) {
        await network.n1.type(line);
        await network.wait(MINUTE_MS);
      }
      expect(network.n1.lines).toEqual(['ok', 'reset', 'refused']);
    });

    test('is refused at once by a peer that has been silent, until that answers', async () => {
      const network = await Network.start(probe);
      const { n1, n2 } = network;
      await n2.type('echo-after 0s');
      network.faults = loseAll;
      await n1.type('dial n2:8500');
      await network.wait(MINUTE_MS);
      await n1.type('dial n2:8500');
      await network.wait(5);
      expect(n1.lines).toEqual(['refused', 'refused']);
      expect(n1.stderr).toContain('n2 has not answered 3 attempts');
      network.faults = (inFlight) => inFlight;
      expect(await n1.type('dial n2:8500', 'ask hello')).toEqual(['ok', 're: hello']);
    });

    test('takes few steps to redial without a pause', async () => {
      const network = await Network.start(probe);
      network.faults = loseAll;
      await network.n1.type('redial n2:8500');
      await network.wait(MINUTE_MS);
      expect(network.sent.length).toBeLessThan(100);
    });

    test('reaches a port that the system has chosen, and a Unix socket', async () => {
      const { n1, n2 } = await Network.start(probe);
      const [address] = await n2.type('listen tcp :0', 'listen unix n2:8500');
      expect(await n1.type(`dial ${address}`, 'dial-unix n2:8500')).toEqual(['ok', 'ok']);
    });

    test('closes its connections when it exits', async () => {
      const { n1, n2 } = await connectToEcho('1h');
      await n1.type('ask hello');
      await n2.type('exit');
      expect(n1.lines).toEqual(['ok', 'end']);
    });

    describe('that lead to itself', () => {
      const DELAYED = { chosen: { 'messages to itself': 'late' } };
      const DELAYED_IN_OLD_SCHEDULE = { chosen: { 'messages to itself': 'delayed' } };

      test.each([
        ['by default', undefined, false],
        ['in a run that delays them', DELAYED, true],
        ['in a schedule of 0.10.0 that delays them', DELAYED_IN_OLD_SCHEDULE, true],
      ])('gets its answer %s', async (_, settings, usesNetwork) => {
        const { n1, sent } = await Network.start(probe, 1, settings);
        const lines = await n1.type('echo-after 0s', 'dial n1:8500', 'ask hello');
        expect([lines.at(-1), sent.length > 0]).toEqual(['re: hello', usesNetwork]);
      });

      test("shares no HTTP connection with the adapter's requests", async () => {
        const { n1, sent } = await Network.start(probe, 1, DELAYED);
        await n1.type('serve-http :8500', 'client http');
        expect(sent).toEqual([]);
        expect(await n1.type('get http://n1:8500')).toEqual(['200']);
        expect(sent.splice(0)).not.toEqual([]);
        await n1.type('client http');
        expect(sent).toEqual([]);
      });

      test('shares one in a schedule of 0.10.0, which has no step for the call', async () => {
        const { n1, sent } = await Network.start(probe, 1, DELAYED_IN_OLD_SCHEDULE);
        const lines = await n1.type('serve-http :8500', 'client http', 'get http://n1:8500');
        expect([lines, sent]).toEqual([['200'], []]);
      });

      test('dials its own listener at once, although messages are delayed', async () => {
        const network = await Network.start(probe, 1, DELAYED);
        network.faults = loseAll;
        expect(await network.n1.type('echo-after 0s', 'dial n1:8500')).toEqual(['ok']);
      });

      test('is refused at a port of its own where nothing listens', async () => {
        const { n1 } = await Network.start(probe, 1, DELAYED);
        expect(await n1.type('dial n1:8500')).toEqual(['refused']);
      });

      test('never counts as dead', async () => {
        const network = await Network.start(probe, 1, DELAYED);
        network.faults = loseAll;
        await network.n1.type('echo-after 0s', 'dial n1:8500', 'ask hello');
        await network.wait(MINUTE_MS);
        network.faults = (inFlight) => inFlight;
        await network.wait(MINUTE_MS);
        expect(network.n1.lines).toEqual(['ok', 'got hello', 're: hello']);
      });

      test('gets no data that it sent before a restart', async () => {
        const network = await Network.start(probe, 1, DELAYED);
        const { n1, sent } = network;
        network.faults = loseAll;
        await n1.type('echo-after 0s', 'dial n1:8500', 'ask old');
        await n1.restart(DELAYED);
        await n1.type('echo-after 0s');
        network.faults = (inFlight) => inFlight;
        for (const envelope of sent.slice()) network.send(envelope);
        await network.wait(MINUTE_MS);
        await n1.type('dial n1:8500', 'ask new');
        expect(n1.lines).toEqual(['ok', 'ok', 'got new', 're: new']);
      });

      test('gets a delayed datagram', async () => {
        const { n2, sent } = await Network.start(probe, 1, DELAYED);
        expect(await n2.type('answer-datagram', 'send-datagram hello')).toEqual(['re: hello']);
        expect(sent).toHaveLength(2);
      });

      test.each(['tcp', 'http'])("is reached at once by its client's %s", async (client) => {
        const { n1, sent } = await Network.start(probe, 1, DELAYED);
        expect(await n1.type('echo-after 0s', `client ${client}`)).toContainEqual(
          expect.stringMatching(/^got GET/),
        );
        expect(sent).toEqual([]);
      });
    });

    test('answers the sender of a datagram', async () => {
      const { n1, n2 } = await Network.start(probe);
      await n2.type('answer-datagram');
      expect(await n1.type('send-datagram hello')).toEqual(['re: hello']);
    });

    test('opens no real socket', async () => {
      let connections = 0;
      const address = join(temporaryFolder(), 'socket');
      const server = createServer(() => connections++).listen(address);
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      const { n1, n2 } = await connectToEcho();
      for (const node of [n1, n2]) expect(await node.type('count-real-sockets')).toEqual(['0']);
      await expect(n1.type(`dial-unix ${address}`)).rejects.toThrow(
        `limit: n1 uses the address ${address}, and the adapter does not say whose it is`,
      );
      expect(connections).toBe(0);
    });

    test.each([
      ['http', { type: 'prepare', text: 'POST /prepare ballot 1' }],
      ['rpc', { type: 'Echo.Shout', text: 'Echo.Shout "hello"' }],
      ['rpc', { type: 'Echo.Shout reply', text: 'Echo.Shout reply "HELLO"' }],
    ])('has its %s messages shown as text', async (name, shown) => {
      const { n1, n2, sent } = await Network.start(probe);
      await n2.type(`serve ${name}`);
      await n1.type(`call ${name}`);
      expect(sent.map(({ message }) => message)).toContainEqual(expect.objectContaining(shown));
    });

    test('has the values of its gob messages shown', async () => {
      const { n1, sent } = await connectToEcho('1h');
      await n1.type('send-gob');
      expect(sent.at(-1)!.message).toMatchObject({
        type: 'Message promise',
        text: 'Message{Kind:"promise" OK:false Votes:[7:[{Ballot:-300} {Ballot:0}]] Command:Vote{Ballot:2} Weight:0.5}',
      });
    });
  });

  describe('with files', () => {
    test('reads its configuration', async () => {
      const { n1 } = await Network.start(probe);
      const paths = ['config.txt', join(project.folder, 'config.txt')];
      for (const path of paths) expect(await n1.type(`read ${path}`)).toEqual(['from the user']);
    });

    test('keeps a write outside its folder to itself, also after a restart', async () => {
      const { n1, n2 } = await Network.start(probe);
      const folder = temporaryFolder();
      const path = join(folder, 'state');
      await n1.type(`write ${path}`);
      await n1.restart();
      expect(await n1.type(`read ${path}`)).toEqual(['from the node']);
      expect(await n2.type(`read ${path}`)).toEqual(['missing']);
      expect(readdirSync(folder)).toEqual([]);
    });

    test.each([
      ['write', 'from the node'],
      ['remove', 'missing'],
      ['remove-all', 'missing'],
      ['truncate', ''],
      ['rename', 'missing'],
    ])("leaves the user's file as it is: %s", async (action, seenAfterwards) => {
      const { n1 } = await Network.start(probe);
      const folder = temporaryFolder();
      const path = join(folder, 'file');
      writeFileSync(path, 'precious');
      expect(await n1.type(`${action} ${path}`, `read ${path}`)).toEqual(['ok', seenAfterwards]);
      expect(readdirSync(folder)).toEqual(['file']);
      expect(readFileSync(path, 'utf8')).toBe('precious');
    });

    test("leaves the user's folder as it is", async () => {
      const { n1 } = await Network.start(probe);
      await n1.type(`remove-all ${project.folder}`, 'write ../escaped');
      expect(readdirSync(project.folder)).toContain('config.txt');
      expect(existsSync(join(n1.folder, '../escaped'))).toBe(false);
    });

    const applyTo = (path: string, actions: string): string[] =>
      actions.split(' ').map((action) => `${action} ${path}`);

    test.each([
      'read write',
      'read remove',
      'chmod read write',
      'append read',
      'open',
      'open-or-create',
    ])('is warned of state from a real run: %s', async (actions) => {
      const { n1 } = await Network.start(probe);
      await expect(n1.type(...applyTo('config.txt', actions))).rejects.toThrow(
        /^limit: n1 reads and changes .*config.txt.* node.Copy\("config.txt"\)/,
      );
    });

    test('is not warned of a file that it overwrites unread, or that is empty', async () => {
      writeFileSync(join(project.folder, 'lock'), '');
      const { n1 } = await Network.start(probe);
      const actions = [...applyTo('config.txt', 'create open'), 'open lock'];
      expect(await n1.type(...actions)).toEqual(['ok', 'ok', 'ok']);
    });

    test('may change what its adapter copies, and keeps that after a restart', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type(...applyTo('copied.txt', 'read open write'));
      await n1.restart();
      await n1.type('read copied.txt');
      expect(n1.lines).toEqual(['from the user', 'ok', 'ok', 'from the node']);
    });

    test("finds a file in its package's folder, or else in the project's", async () => {
      const nested = join(project.folder, 'nested');
      cpSync(join(import.meta.dirname, 'subjects/probe'), nested, { recursive: true });
      for (const name of ['go.mod', 'copied.txt']) rmSync(join(nested, name));
      writeFileSync(join(nested, 'config.txt'), 'from the package');
      const { n1 } = await Network.start(await project.build('probe.go', 'nested'));
      const paths = ['config.txt', '../config.txt', join(project.folder, 'config.txt'), 'go.mod'];
      await n1.type(...paths.map((path) => `read ${path}`));
      expect(n1.lines.slice(0, 4)).toEqual([
        'from the package',
        'from the user',
        'from the user',
        'module probe',
      ]);
    });

    test('locks a folder of the project without blocking other nodes', async () => {
      mkdirSync(join(project.folder, 'data'));
      const { n1, n2 } = await Network.start(probe);
      for (const node of [n1, n2]) expect(await node.type('lock data')).toEqual(['ok']);
    });

    test("dates a write to an open file by the node's clock", async () => {
      const network = await Network.start(probe);
      await network.n1.type('age-after-write state');
      await network.wait(2 * MINUTE_MS);
      expect(network.n1.lines).toEqual(['1s']);
    });

    test('loses its buffers in a crash', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('write-buffered state');
      await n1.restart();
      expect(await n1.type('read state')).toEqual(['flushed']);
    });
  });

  describe('as a process', () => {
    test('starts with fresh package variables', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('count', 'count');
      await n1.restart();
      await n1.type('count');
      expect(n1.lines).toEqual(['1', '2', '1']);
    });

    test('starts again after it has exited', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('exit');
      await n1.restart();
      expect(await n1.type('count')).toEqual(['1']);
    });

    test('has an id above all real ones, which ends with a crash', async () => {
      const { n1 } = await Network.start(probe);
      const [id] = await n1.type('id');
      expect(Number(id)).toBeGreaterThan(2 ** 22);
      expect(await n1.type(`exists ${id}`)).toEqual(['true']);
      await n1.restart();
      expect(await n1.type(`exists ${id}`)).toEqual(['false']);
    });

    test('reads a later time on each occasion, also after a restart', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('now', 'now');
      await n1.restart();
      await n1.type('now');
      const [first, second, third] = n1.lines.map(Number);
      expect(second).toBeGreaterThan(first!);
      expect(third).toBeGreaterThan(second!);
    });

    test('asks for the same tick however often it reads the clock', async () => {
      const { n1, n2 } = await Network.start(probe);
      await n1.type('await-second 0');
      await n2.type('await-second 5000');
      expect(n1.timers.get('clock:tick')).toBeGreaterThanOrEqual(1000);
      expect(n2.timers).toEqual(n1.timers);
    });

    test('draws random numbers from the seed', async () => {
      const draw = async (seed: number) => (await Network.start(probe, seed)).n1.type('draw');
      expect(await draw(1)).toEqual(await draw(1));
      expect(await draw(1)).not.toEqual(await draw(2));
    });

    test.each(['hash a', 'draw-from /dev/urandom', 'draw-from /dev/random'])(
      'repeats with the seed: %s',
      async (action) => {
        const drawTwice = async (seed: number) =>
          (await Network.start(probe, seed)).n1.type(action, action);
        const first = await drawTwice(1);
        expect(await drawTwice(1)).toEqual(first);
        expect(new Set([...first, ...(await drawTwice(2))]).size).toBe(4);
      },
    );

    test('hashes in a replay, which names its settings, as in the search', async () => {
      const hash = async (settings: object) =>
        (await Network.start(probe, 1, settings)).n1.type(
          'echo-after 0s',
          'hash-after-dial n1:8500',
        );
      const searched = await Promise.all([0, 1, 2, 3].map((seed) => hash({ seed })));
      for (const choice of ['immediate', 'late'])
        expect(searched).toContainEqual(await hash({ chosen: { 'messages to itself': choice } }));
    });

    test.each([
      ['/dev/null', ['ok']],
      ['/dev/stdout', ['logged', 'ok']],
      ['/dev/fd/2', ['logged', 'ok']],
      ['/proc/self/fd/1', ['logged', 'ok']],
    ])('stores nothing by a log to %s', async (device, lines) => {
      const { n1 } = await Network.start(probe);
      expect(await n1.type(`log-to ${device}`)).toEqual(lines);
      expect(await n1.type(`chmod ${device}`)).toEqual(['ok']);
      const entries = readdirSync(n1.folder, { recursive: true, withFileTypes: true });
      const files = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
      expect(files).toEqual(['copied.txt']);
    });

    test("has a dialer's local port and Control function obeyed", async () => {
      const { n1 } = await connectToEcho();
      expect(await n1.type('dial-from 9001', 'dial-with-veto 127.0.0.1:8500')).toEqual([
        '9001',
        'dial tcp 127.0.0.1:8500: no tcp4',
      ]);
    });

    test('may hold a mutex while it waits', async () => {
      const network = await Network.start(probe);
      expect(await network.n1.type('hold-mutex a', 'hold-mutex b')).toEqual(['a enters']);
      await network.wait(2 * MINUTE_MS);
      expect(network.n1.lines).toEqual(['a enters', 'b enters']);
    });

    test('asks no name server for other records than addresses, as gRPC would', async () => {
      const { n1 } = await Network.start(probe);
      expect(await n1.type('lacks-txt-record _grpc_config.n2')).toEqual(['true']);
    });

    test('has its logs read', async () => {
      const { n1 } = await Network.start(probe);
      expect(await n1.type('log this')).toEqual(['logged this', 'printed this']);
    });

    test.each([
      ['panic planted', 'panic: planted'],
      ['fatal no quorum', 'fatal: .*status 1 after printing: .*no quorum'],
      ['signal-self 6', 'fatal: the program has sent itself SIGABRT'],
      ['signal-self 11', 'fatal: the program has sent itself SIGSEGV'],
    ])('ends, and has its traceback reported once: %s', async (line, cause) => {
      const network = await connectToEcho('1h');
      const { n1, n2 } = network;
      await n1.type('ask hello');
      await n2.type(line);
      expect(n2.uncaught.take()).toEqual([
        expect.stringMatching(new RegExp(`^${cause}.*actions\\.go:\\d+`, 's')),
      ]);
      expect(n1.lines).toEqual(['ok', 'end']);
      expect(await n2.type('count')).toEqual([]);
      await n2.restart();
      expect(await n2.type('count')).toEqual(['1']);
    });

    test('has a runtime panic in an HTTP handler reported, and its server lives on', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('panic-in-handler');
      expect(n1.uncaught.take()).toEqual([
        expect.stringMatching(/^panic: assignment to entry in nil map.*actions\.go:\d+/s),
      ]);
      expect(await n1.type('get http://localhost:8600/status')).toEqual(['200']);
    });

    test('is not blamed for stopping itself with SIGTERM', async () => {
      const { n1 } = await Network.start(probe);
      await n1.type('signal-self 15');
      expect(await n1.type('count')).toEqual([]);
      expect(n1.uncaught.take()).toEqual([]);
    });

    test('has its own panic in an HTTP handler reported', async () => {
      const { n1, n2 } = await Network.start(probe);
      await n2.type('listen tcp :8500');
      await n1.type('panic-in-proxy n2:8500');
      expect(n1.uncaught.take()).toEqual([
        expect.stringMatching(/^panic: two values are chosen.*actions\.go:\d+/s),
      ]);
    });

    test('may panic in an HTTP handler with the error of a lost call', async () => {
      const { n1 } = await Network.start(probe);
      const printed = await n1.type('panic-in-proxy n2:8500');
      expect(printed.join('\n')).toMatch(/no quorum: .*connection refused/);
      expect(n1.uncaught.take()).toEqual([]);
    });

    test.each([
      ['', { crash: true, mayStoreNothing: true }],
      ['Recovers', { crash: true, mayStoreNothing: false }],
      ['StoresNothing', { crash: false, mayStoreNothing: false }],
    ])('with the field "%s" says %j', (field, caps) => {
      const env = { ...process.env, PROBE_RESTARTS: field };
      const hello = execFileSync(probe, { input: '{"command":"hello"}', encoding: 'utf8', env });
      expect(JSON.parse(hello)).toMatchObject({ caps });
    });

    test.each([
      ['subprocess', 'starts another program'],
      ['tls', 'uses TLS'],
      ['raw-socket', 'opens a socket without package net'],
      ['symlink config.txt', 'makes a symbolic link'],
      ['udp-twice', 'binds two addresses to the UDP port 8500'],
      ['spin', 'runs for over a second without blocking'],
    ])('stops at a limit of the host, with its line: %s', async (line, advice) => {
      const { n1 } = await connectToEcho();
      await expect(n1.type(line)).rejects.toThrow(
        new RegExp(`^limit: n1 ${advice}.*actions\\.go:\\d+`, 's'),
      );
    });
  });

  describe('with requests', () => {
    /** The probe prints the name, and the second in which it has got the request. */
    async function request(network: Network, name: string, ms = 0): Promise<string[]> {
      const { n1 } = network;
      const printed = n1.lines.length;
      await n1.type({ decide: 'note decide', slow: 'slow' }[name] ?? `undecided note ${name}`);
      await network.wait(ms);
      return n1.lines.slice(printed).filter((line) => line !== 'tick');
    }

    async function startWith(line: string): Promise<Network> {
      const network = await Network.start(probe);
      await network.n1.type(line);
      await request(network, 'a');
      return network;
    }

    test.each([
      ['no timer', 'count'],
      ['only a distant timer', 'hold-mutex a'],
    ])('gets the next at once if it has %s', async (_, line) => {
      expect(await request(await startWith(line), 'b')).toEqual(['b at 0']);
    });

    test('gets only the latest of those that wait', async () => {
      const network = await startWith('tick');
      expect(await request(network, 'b')).toEqual([]);
      expect(await request(network, 'c', MINUTE_MS)).toEqual(['c at 5']);
    });

    test('is left alone while timers keep it busy, twice as long each time', async () => {
      const network = await startWith('tick');
      expect(await request(network, 'b', 6000)).toEqual(['b at 5']);
      expect(await request(network, 'c', 10_000)).toEqual(['c at 15']);
      expect(await request(network, 'd', 20_000)).toEqual(['d at 35']);
    });

    test('is left alone between one call and the next, where it has no timer yet', async () => {
      const network = await connectToEcho('300ms');
      await network.n1.type('undecided keep-asking hello');
      expect(await request(network, 'b', 3000)).toEqual([]);
      await network.wait(3000);
      expect(network.n1.lines).toEqual(['ok', 'b at 0']);
    });

    test.each([
      ['decide', 5],
      ['slow', 6],
    ])('needs no patience after "%s", which also resets it', async (name, second) => {
      const network = await startWith('tick');
      expect(await request(network, name, second * 1000)).toEqual([`${name} at 5`]);
      expect(await request(network, 'b')).toEqual([`b at ${second}`]);
      expect(await request(network, 'c', 10_000)).toEqual([`c at ${second + 5}`]);
    });

    test('is shown where a request blocks the others', async () => {
      const network = await Network.start(probe);
      await network.n1.type('never-return');
      await network.wait(MINUTE_MS);
      expect(await network.n1.type('count')).toEqual([]);
      expect(network.n1.stderr).toMatch(/OnRequest has not returned from:\n.*probe\.go:\d+/);
    });
  });
});
