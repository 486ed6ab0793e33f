// What a program and its adapter can rely on. ../probes compares the sockets with real ones.

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { SAMPLE_ADAPTER, canRunPrograms, lines } from './layer.js';
import { LoneNode } from './lone-node.js';

const outputOf = (...main: string[]): Promise<string[]> =>
  new LoneNode({ main: lines(...main) }).start();

describe.runIf(canRunPrograms)('a Python program', () => {
  test('the sample conforms', () => {
    const search = 'drive --strict --nodes 3 --random-runs 5 --max-schedules 0 --program';
    const { stdout } = runPaxcheck([...search.split(' '), SAMPLE_ADAPTER]);
    expect(stdout).toMatch(/^CONFORMS.*^Safety: .*only decisions were compared/ms);
  });

  describe('starts', () => {
    test('a restart resets globals, loses buffers, and runs no clean-up', async () => {
      const node = new LoneNode({
        main: lines(
          'import atexit',
          'log = open("log", "a")',
          'print(hasattr(sys, "mark"), repr(open("log").read()))',
          'sys.mark = True',
          'atexit.register(log.close)',
          'print("kept", end="", file=log, flush=True)',
          'log.write("lost")',
          'try: input()',
          'finally: log.close()',
        ),
      });
      expect(await node.start()).toEqual(["False ''"]);
      expect(await node.restart()).toEqual(["False 'kept'"]);
      expect(await node.start()).toEqual(["False ''"]);
    });

    test('a restarted node gets no TCP data that it sent to itself before', async () => {
      const node = new LoneNode({
        main: lines(
          'listener = socket.create_server(("", 8000))',
          'threading.Thread(target=lambda: print(listener.accept()[0].recv(9))).start()',
          'for line in sys.stdin:',
          '    client = socket.create_connection(("localhost", 8000))',
          '    client.sendall(line.strip().encode())',
        ),
        start: 'node.on_request = node.run("main.py").type',
      });
      await node.start();
      node.loses = ({ text }) => text === 'old';
      expect(await node.request('old', 0)).toEqual([]);
      const late = node.sent.filter(node.loses);
      expect(late).toHaveLength(1);
      expect(await node.restart(late)).toEqual([]);
      expect(await node.request('new')).toEqual(["b'new'"]);
    });

    test('a seed repeats every source of chance, and a restart does not', async () => {
      const node = new LoneNode({
        main: lines(
          'import secrets, uuid',
          'print(random.random(), random.Random().random(), secrets.token_hex(), sep="\\n")',
          'print(os.getpid(), uuid.uuid1(), uuid.uuid4(), sep="\\n")',
          'for name in "uuid6", "uuid7", "uuid8": print(getattr(uuid, name, uuid.uuid4)())',
          'import ssl',
          'print(ssl.RAND_bytes(8), getattr(os, "getrandom", os.urandom)(8), sep="\\n")',
          'print(open("/dev/urandom", "rb").read(8), open("/dev/random", "rb", 0).read(8), sep="\\n")',
          'print(os.read(os.open("/dev/urandom", os.O_RDONLY), 8))',
        ),
      });
      const first = await node.start(1);
      expect(first).toHaveLength(14);
      for (const other of [await node.restart(), await node.start(2)])
        expect(other.filter((line) => first.includes(line))).toEqual([]);
      expect(await node.start(1)).toEqual(first);
    });

    test('every clock follows a sleep', async () => {
      const printed = await outputOf(
        'from datetime import datetime',
        'clocks = [time.time, time.monotonic, lambda: datetime.now().timestamp()]',
        'clocks += [time.process_time, time.thread_time, lambda: os.times().elapsed]',
        'before = [clock() for clock in clocks]',
        'time.sleep(7)',
        'print([round(clock() - start) for clock, start in zip(clocks, before)])',
      );
      expect(printed).toEqual(['[7, 7, 7, 7, 7, 7]']);
    });

    test('every clock moves within a step', async () => {
      const printed = await outputOf(
        'clocks = [time.time, time.monotonic, time.perf_counter, time.perf_counter_ns]',
        'print([clock() < clock() for clock in clocks])',
      );
      expect(printed).toEqual(['[True, True, True, True]']);
    });

    test('a wait is not shorter than its timeout, however often the clock was read', async () => {
      const printed = await outputOf(
        'readings = [time.monotonic() for _ in range(5000)]',
        'time.sleep(1)',
        'print(time.monotonic() - readings[-1] >= 1)',
      );
      expect(printed).toEqual(['True']);
    });

    test('each script has its own arguments and modules', async () => {
      const node = new LoneNode({
        files: { 'state.py': 'seen = []' },
        main: lines('import state', 'state.seen += sys.argv[1:]', 'print(state.seen)'),
        start: lines('node.run("main.py", 1)', 'node.run("-m", "main", 2)'),
      });
      expect(await node.start()).toEqual(["['1']", "['2']"]);
    });
  });

  describe('the adapter', () => {
    test("runs on the package's layer, although an old copy lies beside it", async () => {
      const old = 'raise SystemExit("the old copy")';
      const files = { 'paxos_program/__init__.py': old, 'paxos_host.py': old };
      expect(await new LoneNode({ files, main: 'print("runs")' }).start()).toEqual(['runs']);
    });

    test('imports from its own folder, in which the program works by default', async () => {
      const node = new LoneNode({
        files: { 'helper.py': 'NAME = "peers.txt"', 'peers.txt': 'peers' },
        preamble: 'import helper',
        start: 'print(open(helper.NAME).read())',
      });
      expect(await node.start()).toEqual(['peers']);
    });

    test.each([
      ['{}', { crash: true, mayStoreNothing: true }],
      ['{"caps": {"crash": True}}', { crash: true, mayStoreNothing: false }],
      ['{"caps": {"crash": False}}', { crash: false, mayStoreNothing: false }],
    ])('with the options %s says %j', async (options, caps) => {
      expect(await new LoneNode({ options }).hello()).toMatchObject({ caps });
    });

    test('sees printed and logged lines, and reports each decision once', async () => {
      const node = new LoneNode({
        main: lines(
          'import logging',
          'logging.basicConfig(format="%(message)s")',
          'for line in sys.stdin:',
          '    print(line.strip(), 1)',
          '    logging.warning("%s 2", line.strip())',
        ),
        start: lines(
          'node.on_request = node.run("main.py").type',
          'node.on_print = lambda line: node.decided(line[0], int(line[2]))',
        ),
      });
      await node.start();
      for (const value of ['x', 'x', 'y']) await node.request(value);
      expect(node.events).toMatchObject([
        { kind: 'decided', value: 'x', slot: 1 },
        { kind: 'decided', value: 'x', slot: 2 },
        { kind: 'decided', value: 'y', slot: 1 },
        { kind: 'decided', value: 'y', slot: 2 },
      ]);
    });

    test('reaches global and local variables, and objects', async () => {
      const node = new LoneNode({
        main: lines(
          'class Replica: name = "object"',
          'class Leader(Replica): pass',
          'def main(name="local"):',
          '    leader = Leader()',
          '    leader.peers = []',
          '    input()',
          'name = "global"',
          'main()',
        ),
        start: lines(
          'program = node.run("main.py")',
          'print(program.globals["name"], program.locals("main")["name"])',
          'print(*(replica.name for replica in node.instances("Replica")))',
        ),
      });
      expect(await node.start()).toEqual(['global local', 'object']);
    });

    test('finds no objects of a class that is not defined yet, and says so once', async () => {
      const node = new LoneNode({
        main: lines(
          'time.sleep(1)',
          'time.sleep(1)',
          'class Learner: pass',
          'learner = Learner()',
          'input()',
        ),
        start: lines(
          'node.run("main.py")',
          'node.on_step = lambda: print(len(node.instances("Learner")))',
        ),
      });
      expect(await node.start()).toEqual([
        expect.stringContaining('n1 has not defined a class Learner'),
        '0',
        '0',
        '1',
      ]);
    });

    test('may give a decision as bytes', async () => {
      const node = new LoneNode({
        start: lines('node.report.decided = print', 'node.decided(b"x")', 'node.decided("x")'),
      });
      expect(await node.start()).toEqual(['x None']);
    });

    test('is told the error of a dead thread in the first line', async () => {
      const node = new LoneNode({ start: lines('import pickle', 'node.spawn(pickle.loads, b"")') });
      expect((await node.start())[0]).toMatch(/^A thread has died of EOFError/);
      expect(node.uncaught.take()).toEqual([expect.stringMatching(/^EOFError/)]);
    });

    test('fails the test by a mistake of its own', async () => {
      const node = new LoneNode({ start: 'node.on_step = lambda: {}["chosen"]' });
      await expect(node.start()).rejects.toThrow(/an error: KeyError: 'chosen'/);
    });
  });

  describe('files', () => {
    test.each([
      ['/dev/null', []],
      ['/dev/urandom', []],
      ['/dev/stdout', ['logged']],
      ['/dev/./stderr', ['logged']],
      ['/proc/self/fd/1', ['logged']],
    ])('a log to %s stores nothing, and only a screen shows it', async (device, shown) => {
      const node = new LoneNode({
        main: lines(
          'import logging, pathlib',
          `pathlib.Path("${device}").touch()`,
          `logging.basicConfig(filename="${device}", format="%(message)s")`,
          'logging.error("logged")',
        ),
        start: lines('node.on_print = node.decided', 'node.run("main.py")'),
      });
      expect(await node.start()).toEqual(shown);
      expect(node.events).toEqual(shown.map((value) => ({ kind: 'decided', value })));
      const entries = readdirSync(join(node.folder, 'disk-1'), {
        recursive: true,
        withFileTypes: true,
      });
      expect(entries.filter((entry) => entry.isFile())).toEqual([]);
    });

    test.each([
      ['/dev/null', []],
      ['/dev/stdout', ['logged']],
    ])('a log file that links to %s stores nothing', async (device, shown) => {
      const node = new LoneNode({ main: 'print("logged", file=open("app.log", "a"), flush=True)' });
      symlinkSync(device, join(node.project, 'sink'));
      symlinkSync('sink', join(node.project, 'app.log'));
      expect(await node.start()).toEqual(shown);
      expect(readdirSync(join(node.folder, 'disk-1'), { recursive: true })).not.toContainEqual(
        expect.stringContaining('app.log'),
      );
    });

    const FILES = { 'peers.txt': 'peers', 'data/old.txt': 'old', '../outside.txt': 'outside' };

    function contentsOf({ folder }: LoneNode): object {
      const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
        .map((entry) => [join(entry.parentPath, entry.name), entry.isFile()] as const)
        .filter(([path]) => !/\/(disk-\d|stderr)/.test(path));
      return paths.map(([path, isFile]) => [path, isFile && readFileSync(path, 'utf8')]);
    }

    test('a node reads the project, and its changes are its own', async () => {
      const node = new LoneNode({
        files: FILES,
        main: lines(
          'import pathlib, shelve, shutil, sqlite3',
          'here = pathlib.Path(__file__).parent',
          'outside = here.parent / "outside.txt"',
          'print(open("peers.txt").read(), *sorted(set(os.listdir(here)) & {"data", "moved"}))',
          'if os.path.exists("data"):',
          '    outside.write_text("changed")',
          '    (here.parent / "new").mkdir()',
          '    shutil.copy("peers.txt", here.parent / "new")',
          '    os.rename(here / "data/old.txt", here / "moved")',
          '    shutil.rmtree(here / "data")',
          '    sqlite3.connect(here / "state.db").execute("create table votes (value)")',
          '    shelve.open(str(here / "shelf")).close()',
          'print(outside.read_text(), os.listdir("../new"), (here / "moved").read_text())',
        ),
      });
      const before = contentsOf(node);
      const changed = "changed ['peers.txt'] old";
      expect(await node.start()).toEqual(['peers data', changed]);
      expect(await node.restart()).toEqual(['peers moved', changed]);
      expect(await node.start()).toEqual(['peers data', changed]);
      expect(contentsOf(node)).toEqual(before);
    });

    const UPDATE = lines(
      'text = open("peers.txt").read() if os.path.exists("peers.txt") else "none"',
      'print(text + "!", end="", file=open("peers.txt", "w"), flush=True)',
      'print(text)',
    );

    test.each([
      ['node.hide("*.txt")', 'none'],
      ['node.copy("peers.txt")', 'peers'],
      ['node.write("peers.txt", "given")', 'given'],
    ])('after %s, a node begins with "%s"', async (call, text) => {
      const node = new LoneNode({
        files: FILES,
        main: UPDATE,
        start: `${call}; node.run("main.py")`,
      });
      expect(await node.start()).toEqual([text]);
      expect(await node.restart()).toEqual([`${text}!`]);
    });

    test.each([
      ['an update of an old file', UPDATE, /a limit: .*node\.hide\('peers.txt'\)/],
      [
        'a write that is not redirected',
        'import io; io.FileIO(os.path.dirname(__file__) + "/peers.txt", "w")',
        /a limit: .*this way of changing .*peers.txt/,
      ],
    ])('%s is refused', async (_, main, advice) => {
      const node = new LoneNode({ files: FILES, main });
      const before = contentsOf(node);
      await expect(node.start()).rejects.toThrow(advice);
      expect(contentsOf(node)).toEqual(before);
    });

    test('a module that the adapter imports too early cannot write', async () => {
      const node = new LoneNode({ main: 'open("node.log", "w")', preamble: 'import main' });
      await expect(node.start()).rejects.toThrow(/Import the program's modules inside `start`/);
      expect(existsSync(join(node.project, 'node.log'))).toBe(false);
    });

    test("a decision from a real run's state is refused", async () => {
      const node = new LoneNode({
        files: FILES,
        start: 'node.decided(open("data/old.txt").read())',
      });
      await expect(node.start()).rejects.toThrow(/a limit: .*node\.hide\('data\/old.txt'\)/);
    });
  });

  describe('limits', () => {
    test.each([
      ['import subprocess; subprocess.run(["true"])', 'other processes'],
      ['os.system("true")', 'other processes'],
      ['import multiprocessing; multiprocessing.Process().start()', 'other processes'],
      ['import ssl; ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(socket.socket())', 'TLS'],
      ['import _socket; _socket.socket()', 'a real socket'],
      ['import _socket; _socket.getaddrinfo("127.0.0.1", 1)', 'a real socket'],
      ['import select; select.select([os.pipe()[0]], [], [])', 'waiting for a pipe'],
      ['import signal; signal.alarm(1)', 'alarm signals'],
      ['open("/dev/stdin").readline()', '/dev/stdin'],
      ['socket.socketpair()[0].send(b"!", socket.MSG_OOB)', 'urgent data'],
      ['socket.create_connection(("localhost", 8007))', "the address ('127.0.0.1', 8007)"],
      ['for _ in iter(int, 1): pass', 'a thread that computes'],
    ])('%s ends with advice, although the program catches it', async (line, advice) => {
      const result = outputOf('try:', `    ${line}`, 'except BaseException: pass');
      await expect(result).rejects.toThrow(`a limit: The host cannot control ${advice}`);
      await expect(result).rejects.toThrow('main.py", line 3');
    });

    test
      .runIf(spawnSync('python3', ['-c', 'import concurrent.interpreters']).status === 0)
      .each([
        'from concurrent import interpreters; interpreters.create()',
        'import concurrent.futures as f; f.InterpreterPoolExecutor().submit(int).result()',
      ])('%s ends with advice', async (line) => {
      await expect(outputOf(line)).rejects.toThrow(
        'a limit: The host cannot control other interpreters',
      );
    });

    test('a step that sends too much ends with advice', async () => {
      const result = outputOf(
        'listener = socket.create_server(("", 8000))',
        'socket.create_connection(("localhost", 8000)).sendall(bytes(800_000))',
      );
      await expect(result).rejects.toThrow(/a limit: .*700 kB/);
    });

    test('a loop that polls lets the other threads run', async () => {
      const printed = await outputOf(
        'replies = []',
        'threading.Timer(2, replies.append, ["promise"]).start()',
        'while not replies: pass',
        'print(*replies)',
      );
      expect(printed).toEqual(['promise']);
    });
  });

  describe('addresses', () => {
    const withIps = (...main: string[]): Promise<string[]> =>
      new LoneNode({
        nodeOf: '["192.0.2.1"].index(host)',
        main: lines('inbox, out = (socket.socket(type=socket.SOCK_DGRAM) for _ in "12")', ...main),
      }).start();

    test.each([
      ['192.0.2.1', '192.0.2.1'],
      ['0.0.0.0', '198.18.0.1'],
    ])('a node that binds %s sends from %s, where replies reach it', async (bound, source) => {
      const printed = await withIps(
        `inbox.bind(("${bound}", 5000))`,
        'out.sendto(b"prepare", ("192.0.2.1", 5000))',
        '_, (ip, _) = inbox.recvfrom(9)',
        'out.sendto(b"promise", (ip, 5000))',
        'print(ip, inbox.recv(9))',
      );
      expect(printed).toEqual([`${source} b'promise'`]);
    });

    test("a message to an unknown machine does not reach the sender's own port", async () => {
      const result = withIps('inbox.bind(("", 5000))', 'out.sendto(b"x", ("192.0.2.9", 5000))');
      await expect(result).rejects.toThrow(/a limit: .*192.0.2.9.*`node_of` names none/);
    });

    test('the system chooses no port that is in use', async () => {
      const printed = await outputOf(
        'kept = socket.create_server(("", 0))',
        'for _ in range(1100): socket.create_server(("", 0)).close()',
        'print("bound")',
      );
      expect(printed).toEqual(['bound']);
    });
  });

  describe('messages', () => {
    test.each([
      ['b"PREPARE 3"', 'PREPARE', 'PREPARE 3'],
      [`b'{"n": 3, "type": "accept"}\\n'`, 'accept', '{"n": 3, "type": "accept"}'],
      [
        'bytes(4) + pickle.dumps({"type": "accept", "n": 3, "v": "x", "old": [None, "x"]}, 4)',
        'accept',
        '63 bytes: type accept n 3 v x old None x',
      ],
      [
        'bytes(4) + zlib.compress(pickle.dumps({"type": "vote"}, 2), 3)',
        'vote',
        expect.stringMatching(/bytes: type vote$/),
      ],
      [
        'zlib.compress(b"promise " * 2)',
        'promise',
        expect.stringMatching(/bytes: promise promise$/),
      ],
      ['gzip.compress(b"accept " * 2)', 'accept', expect.stringMatching(/bytes: accept accept$/)],
      ['b"\\x00x^promise"', 'promise', '10 bytes: x^promise'],
      ['b"\\x00\\x07promise\\xff"', 'promise', '10 bytes: promise'],
    ])('%s is shown as text', async (data, type, text) => {
      const node = new LoneNode({
        main: `import gzip, pickle, zlib; socket.socket(type=socket.SOCK_DGRAM).sendto(${data}, ("localhost", 8000))`,
      });
      await node.start();
      expect(node.sent).toMatchObject([{ type, text }]);
    });

    test('xmlrpc is shown by its method, and its server can be shut down', async () => {
      const node = new LoneNode({
        main: lines(
          'import xmlrpc.client, xmlrpc.server',
          'server = xmlrpc.server.SimpleXMLRPCServer(("localhost", 8000), logRequests=False)',
          'server.register_function(lambda ballot: ballot + 1, "prepare")',
          'threading.Thread(target=server.serve_forever).start()',
          'print(xmlrpc.client.ServerProxy("http://localhost:8000").prepare(3))',
          'server.shutdown()',
          'print("stopped")',
        ),
      });
      expect(await node.start()).toEqual(['4', 'stopped']);
      expect(node.sent.filter(({ type }) => !type.startsWith('tcp-'))).toMatchObject([
        { type: 'prepare', text: 'POST /RPC2 prepare 3' },
        { type: 'prepare-reply', text: '200 4' },
      ]);
    });
  });
});
