// Which failures are the program's own, which a lost call explains, and which are limits of the layer.

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { canRunPrograms, isPythonBefore, lines } from './layer.js';
import { LoneNode } from './lone-node.js';

const nodeWith = (...main: string[]): LoneNode => new LoneNode({ main: lines(...main) });

const ECHO = 'for line in sys.stdin: print(line.strip())';
const TYPE_REQUESTS = 'node.on_request = node.run("main.py").type';
const SEND = 'socket.socket(type=socket.SOCK_DGRAM).sendto(b"prepare", ("localhost", 8000))';
const TIME_OUT = 'threading.Event().wait(1)';
const LOSE_CALL = 'raise ConnectionResetError("gone")';

const inMainThread = (line: string): string => lines('def work():', `    ${line}`, 'work()');

const inThread = (line: string): string =>
  lines('def work():', `    ${line}`, 'threading.Thread(target=work).start()', ECHO);

const inTask = (line: string): string =>
  lines(
    'async def work():',
    `    ${line}`,
    'async def main():',
    '    task = asyncio.create_task(work())',
    '    await asyncio.Event().wait()',
    'threading.Thread(target=asyncio.run, args=[main()]).start()',
    ECHO,
  );

const inHandler = (line: string): string =>
  lines(
    'import socketserver',
    'def work(*arguments):',
    `    ${line}`,
    'server = socketserver.TCPServer(("", 8000), work)',
    'client = socket.create_connection(("localhost", 8000))',
    'threading.Thread(target=server.serve_forever).start()',
    ECHO,
  );

describe.runIf(canRunPrograms)('a Python program', () => {
  describe.each([
    ['main thread', inMainThread, []],
    ['thread', inThread, ['alive']],
    ['task', inTask, ['alive']],
    ["server's handler", inHandler, ['alive']],
  ])('with a dying %s', (_, wrap, laterOutput) => {
    test('has its traceback reported once, and the run goes on', async () => {
      const node = new LoneNode({ main: wrap('{}["ballot"]'), start: TYPE_REQUESTS });
      await node.start();
      const uncaught = node.uncaught.take();
      expect(uncaught).toEqual([
        expect.stringMatching(/^KeyError: 'ballot'.*main\.py", line \d+, in work/s),
      ]);
      expect(uncaught[0]).not.toMatch(/paxos_program|paxos_host|launch\.py/);
      expect(await node.request('alive')).toEqual(laterOutput);
    });

    test('only prints its traceback if a lost call explains it', async () => {
      const printed = await nodeWith(wrap(`${TIME_OUT}; ${LOSE_CALL}`)).start();
      expect(lines(...printed)).toMatch(/in work.*ConnectionResetError: gone/s);
    });

    test('is not excused by a missing file, although that is an OSError too', async () => {
      const node = nodeWith(wrap(`${TIME_OUT}; open("peers.txt")`));
      await node.start();
      expect(node.uncaught.take()).toEqual([expect.stringMatching(/^FileNotFoundError/)]);
    });
  });

  test("is excused by an HTTP error, although that has a file's name too", async () => {
    const fail = 'raise HTTPError("http://peer/", 500, "no quorum", {}, open(__file__))';
    const node = nodeWith('from urllib.error import HTTPError', inThread(`time.sleep(1); ${fail}`));
    expect(lines(...(await node.start()))).toContain('HTTP Error 500');
    expect(node.uncaught.take()).toEqual([]);
  });

  test('cannot connect to a broadcast address, and does not send from one', async () => {
    const node = nodeWith(
      'print(socket.socket().connect_ex(("255.255.255.255", 8000)) == __import__("errno").ENETUNREACH)',
      'sock = socket.socket(type=socket.SOCK_DGRAM)',
      'sock.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)',
      'sock.bind(("255.255.255.255", 8000))',
      'sock.sendto(b"hello", ("255.255.255.255", 8000))',
      'print(sock.recvfrom(9)[1][0].endswith(".255"))',
    );
    expect(await node.start()).toEqual(['True', 'False']);
  });

  test.each([
    ['has only slept', 'time.sleep(1)', 1],
    ['has slept after a message', `${SEND}; time.sleep(1)`, 0],
    ['has been refused', 'time.sleep(1); socket.socket().connect_ex(("localhost", 8000))', 0],
  ])('that %s reports its own error in a request accordingly', async (_, earlier, count) => {
    const node = new LoneNode({
      main: lines('class NoQuorum(Exception): pass', earlier, 'raise NoQuorum()'),
      start: 'node.on_request = lambda value: node.run("main.py")',
    });
    await node.start();
    await node.request('x');
    expect(node.uncaught.take()).toHaveLength(count);
  });

  test('cannot sync a file that it has closed', async () => {
    const main = ['with open("state", "w") as file: number = file.fileno()', 'os.fsync(number)'];
    const node = nodeWith(...main);
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringContaining('Bad file descriptor')]);
  });

  test('cannot have lost a call before its first input', async () => {
    const node = nodeWith(LOSE_CALL);
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringMatching(/^ConnectionResetError/)]);
  });

  test('outlives its main thread until its other threads have ended, except daemons', async () => {
    const node = new LoneNode({
      main: lines(
        'def say(seconds): time.sleep(seconds); print("after", seconds)',
        'threading.Thread(target=say, args=[2]).start()',
        'for seconds in 1, 3: threading.Thread(target=say, args=[seconds], daemon=True).start()',
        '{}["ballot"]',
      ),
      start: lines('node.run("main.py").wait()', 'print("ended")'),
    });
    expect((await node.start()).slice(-3)).toEqual(['after 1', 'after 2', 'ended']);
    expect(node.uncaught.take()).toHaveLength(1);
  });

  test('whose `start` fails after a restart gets no requests until the next', async () => {
    const node = new LoneNode({
      start: lines(
        'if os.path.exists("state"): os.remove("state"); raise ValueError("cannot recover")',
        'open("state", "w").close()',
        'node.on_request = print',
      ),
    });
    await node.start();
    await node.restart();
    expect(node.uncaught.take()).toEqual([
      expect.stringMatching(/^ValueError: cannot recover.*adapter\.py", line \d+, in start/s),
    ]);
    expect(await node.request('x')).toEqual([]);
    await node.restart();
    expect(await node.request('y')).toEqual(['y']);
  });

  describe('that exits', () => {
    test.each([
      ['sys.exit(3)', ['3']],
      ['os._exit(3)', ['3']],
      ['sys.exit("no peers")', ["'no peers'"]],
      ['sys.exit(0)', []],
    ])('with %s is reported for %j', async (line, statuses) => {
      const node = nodeWith(line);
      await node.start();
      expect(node.uncaught.take()).toEqual(
        statuses.map((status) =>
          expect.stringMatching(
            new RegExp(`\`main.py\` exited with ${status}.*main\\.py", line 2`, 's'),
          ),
        ),
      );
    });

    test("is not reported if it is a request's script", async () => {
      const node = new LoneNode({
        main: 'sys.exit(3)',
        start: 'node.on_request = lambda value: node.run("main.py")',
      });
      await node.start();
      expect(await node.request('x')).toEqual([expect.stringContaining('exited with 3')]);
    });
  });

  describe.each(['uvloop', 'zmq'])('that imports %s', (name) => {
    const handling = (handler: string): string =>
      lines(`try: import ${name}`, `except ImportError as error: ${handler}`);

    test('may do without it', async () => {
      expect(await nodeWith(handling('print(error.name)')).start()).toEqual([name]);
    });

    test.each([
      ['does not catch the error', `import ${name}`],
      ['exits in its handler', handling('sys.exit("install it")')],
      ['raises another error in its handler', handling('raise RuntimeError("install it")')],
    ])('ends with advice if it %s', async (_, main) => {
      const result = nodeWith(main).start();
      await expect(result).rejects.toThrow(
        `a limit: The host cannot control ${name}, whose networking is written in C`,
      );
      await expect(result).rejects.toThrow('main.py", line 2');
    });
  });

  test.each([
    ['async = True', /Python 3\.6 or earlier.*replace the old name/] as const,
    ...(isPythonBefore(3, 12)
      ? []
      : ([
          ['from collections import Callable', /virtual environment of Python 3\.9,/],
          ['asyncio.coroutine', /virtual environment of Python 3\.10,/],
          ['import asyncore', /virtual environment of Python 3\.11,/],
        ] as const)),
  ])('names the last Python that runs: %s', async (main, advice) => {
    await expect(nodeWith(main).start()).rejects.toThrow(advice);
  });

  describe('for Python 2', () => {
    test.each([
      'print "promise"',
      // Since Python 3.14, this names two classes of exceptions.
      ...(isPythonBefore(3, 14) ? ['try: pass\nexcept OSError, error: pass'] : []),
      'raise ValueError, "no quorum"',
      'import Queue',
      'xrange(3)',
      '{}.iteritems()',
    ])('is named: %s', async (main) => {
      await expect(nodeWith(main).start()).rejects.toThrow(
        /a limit: The host cannot control Python 2.*main\.py", line \d/s,
      );
    });

    test.each([
      ['print("promise"', 'SyntaxError'],
      ['import ballots', 'ModuleNotFoundError'],
      ['{}.ballots()', 'AttributeError'],
      ['{}.thread', 'AttributeError'],
      ['Queue()', 'NameError'],
      ['raise ValueError("bad name \'thread\'")', 'ValueError'],
    ])('is not suspected behind an ordinary mistake: %s', async (main, error) => {
      const node = nodeWith(main);
      await node.start();
      expect(node.uncaught.take()).toEqual([expect.stringMatching(`^${error}`)]);
    });
  });

  describe('with a long step', () => {
    const LIBC = 'import ctypes; libc = ctypes.CDLL(None)';

    test('reaches no limit while it merely gets no processor time', async () => {
      const node = new LoneNode({
        main: lines(
          LIBC,
          'print(libc.getpid())',
          'input()',
          'for _ in range(20): libc.usleep(100_000)',
          'print("done")',
        ),
        start: TYPE_REQUESTS,
      });
      const processId = Number(await node.start());
      expect(processId).toBeGreaterThan(1);
      const starve = async (): Promise<void> => {
        await sleep(800);
        process.kill(processId, 'SIGSTOP');
        await sleep(2000);
        process.kill(processId, 'SIGCONT');
      };
      const [printed] = await Promise.all([node.request('x'), starve()]);
      expect(printed).toEqual(['done']);
    });

    test('ends with advice if it blocks in C code for good', async () => {
      await expect(nodeWith(LIBC, 'libc.sleep(30)').start()).rejects.toThrow(
        /a limit: .*blocks in C code.*main\.py", line 3/s,
      );
    });
  });
});
