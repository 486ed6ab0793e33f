// Each excuse for an uncaught error, with a correct program that needs it and a faulty twin.

import { describe, expect, test } from 'vitest';
import { canRunPrograms, lines } from './layer.js';
import { LoneNode } from './lone-node.js';

const TOOLS = `
import json, queue, signal, xmlrpc.client
from concurrent.futures import ThreadPoolExecutor
from errors import Imported
class Own(Exception): pass
class OwnWithCode(Exception): code = 7
class OwnOSError(OSError): pass
class OwnBase(BaseException): pass
class OwnAssertion(AssertionError): pass
class PeerGone(ConnectionError): pass
def throw(error): raise error
def time_out(): threading.Event().wait(1)
def dial(): socket.create_connection(("localhost", 8000))
def read_from_closed():
    near, far = socket.socketpair()
    far.close()
    return near.recv(9)
def elsewhere(work):
    thread = threading.Thread(target=work)
    thread.start()
    thread.join()
def handling(work, error):
    try: work()
    except Exception: raise error
def catch(work):
    try: work()
    except Exception as error: return error
def in_task(work):
    async def run(): work()
    async def main():
        task = asyncio.create_task(run())
        await asyncio.Event().wait()
    asyncio.run(main())
`;

const FILES = { 'errors.py': 'class Imported(Exception): pass' };
/** The node's first step excuses nothing. */
const programOf = (body: string): string => lines(TOOLS, `def work(): time.sleep(1); ${body}`);

async function runInThread(body: string): Promise<{ uncaught: string[]; printed: string }> {
  const main = lines(programOf(body), 'elsewhere(work)');
  const node = new LoneNode({ main, files: FILES });
  const printed = lines(...(await node.start()));
  return { uncaught: node.uncaught.take(), printed };
}

const withLine = (start: string): unknown =>
  expect.stringMatching(new RegExp(`^${start}.*main\\.py", line \\d+`, 's'));

describe.runIf(canRunPrograms)('a thread of a Python program', () => {
  test.each([
    ['Own', 'time_out(); raise Own'],
    ['Own', 'catch(dial); raise Own'],
    ['Imported', 'time_out(); raise Imported'],
    ['OwnWithCode', 'time_out(); raise OwnWithCode'],
    ['OwnOSError', 'time_out(); raise OwnOSError'],
    ['OwnBase', 'time_out(); raise OwnBase'],
    ['OwnAssertion', 'handling(dial, OwnAssertion)'],
    ['Own', 'time_out(); handling(lambda: {}["ballot"], Own)'],
    ['Own', 'time_out(); handling(lambda: open("missing"), Own)'],
    ['Own', 'time_out(); in_task(lambda: throw(Own))'],
    ['PeerGone', 'raise PeerGone'],
    ['KeyError', 'handling(lambda: throw(time_out() or TimeoutError), KeyError)'],
    ['AssertionError', 'handling(lambda: throw(time_out() or TimeoutError), AssertionError)'],
    ['JSONDecodeError', 'elsewhere(time_out); json.loads("")'],
    ['JSONDecodeError', 'elsewhere(read_from_closed); time.sleep(1); json.loads("")'],
    ['JSONDecodeError', 'time_out(); threading.Timer(1, lambda: json.loads("")).start()'],
    [
      'JSONDecodeError',
      'elsewhere(time_out); ThreadPoolExecutor().submit(json.loads, "").result()',
    ],
    ['JSONDecodeError', 'elsewhere(time_out); in_task(lambda: json.loads(""))'],
    ['Empty', 'elsewhere(time_out); queue.Queue().get_nowait()'],
  ])('is blamed for %s after `%s`', async (name, body) => {
    expect((await runInThread(body)).uncaught).toEqual([withLine(`${name}:`)]);
  });

  test.each([
    ['Own', 'handling(dial, Own)'],
    ['Own', 'raise Own from catch(dial)'],
    ['Own', 'handling(lambda: handling(dial, RuntimeError), Own)'],
    ['Own', 'handling(lambda: queue.Queue().get(timeout=1), Own)'],
    ['Own', 'handling(lambda: throw(xmlrpc.client.Fault(1, "no quorum")), Own)'],
    ['PeerGone', 'read_from_closed() or throw(PeerGone)'],
    ['RuntimeError', 'handling(lambda: throw(time_out() or TimeoutError), RuntimeError)'],
    ['JSONDecodeError', 'json.loads(read_from_closed())'],
    [
      'JSONDecodeError',
      'ThreadPoolExecutor().submit(lambda: json.loads(read_from_closed())).result()',
    ],
    ['JSONDecodeError', 'in_task(lambda: json.loads(read_from_closed()))'],
    ['Empty', 'queue.Queue().get(timeout=1)'],
    ['TimeoutError', 'ThreadPoolExecutor().submit(time.sleep, 2).result(1)'],
    ['Fault', 'raise xmlrpc.client.Fault(1, "no quorum")'],
  ])('is excused for %s after `%s`', async (name, body) => {
    const { uncaught, printed } = await runInThread(body);
    expect(uncaught).toEqual([]);
    expect(printed).toContain(`has died of ${name}:`);
  });

  test('is excused for the error of an installed library that has polled in vain', async () => {
    const node = new LoneNode({
      preamble: 'sys.path.append(os.path.dirname(__file__) + "/installed")',
      main: 'import rpc; rpc.call()',
      files: {
        'installed/rpc-1.0.dist-info/METADATA': '',
        'installed/rpc.py': lines(
          'import time',
          'class NoAnswer(Exception): pass',
          'def call(): time.sleep(1); raise NoAnswer',
        ),
      },
    });
    expect(lines(...(await node.start()))).toContain('has died of NoAnswer');
  });

  test.each([
    ['os.abort()', 'os.abort'],
    ['signal.signal(signal.SIGABRT, print); os.abort()', 'os.abort'],
    ['os.kill(os.getpid(), signal.SIGABRT)', 'SIGABRT'],
    ['signal.raise_signal(signal.SIGSEGV)', 'SIGSEGV'],
    ['signal.pthread_kill(threading.get_ident(), signal.SIGILL)', 'SIGILL'],
  ])('is blamed for `%s`, which ends its script', async (call, cause) => {
    const { uncaught, printed } = await runInThread(`time_out(); ${call}; print("goes on")`);
    expect(uncaught).toEqual([withLine(`FatalSignal: [^\\n]*${cause}`)]);
    expect(printed).not.toContain('goes on');
  });

  test.each([
    'os.kill(os.getpid(), signal.SIGTERM)',
    'os.kill(os.getpid(), signal.SIGKILL)',
    'signal.signal(signal.SIGABRT, print); os.kill(os.getpid(), signal.SIGABRT)',
  ])('is not blamed for `%s`', async (call) => {
    expect((await runInThread(call)).uncaught).toEqual([]);
  });

  test('is reported with its line if it aborts outside a script', async () => {
    const node = new LoneNode({ main: 'os.abort()', start: 'import main' });
    await node.start();
    expect(node.uncaught.take().join()).toMatch(/os\.abort\(\).*main\.py", line 2/s);
  });
});

describe.runIf(canRunPrograms).each([
  ['calls the program', 'work()'],
  ['spawns a thread', 'node.spawn(work)'],
  ['runs a script', 'node.run("main.py")'],
])('a request to a Python program that %s', (_, handler) => {
  async function request(body: string): Promise<string[]> {
    const node = new LoneNode({
      main: lines(programOf(body), 'if __name__ == "__main__": work()'),
      start: lines('from main import work', `node.on_request = lambda value: ${handler}`),
      files: FILES,
    });
    await node.start();
    await node.request('x');
    return node.uncaught.take();
  }

  test.each(['elsewhere(time_out); raise Own', 'elsewhere(read_from_closed); json.loads("")'])(
    'merely fails after `%s`',
    async (body) => expect(await request(body)).toEqual([]),
  );

  test.each([
    ['Own', 'raise Own'],
    ['KeyError', 'time_out(); {}["ballot"]'],
    ['OwnAssertion', 'time_out(); raise OwnAssertion'],
    ['Own', 'time_out(); elsewhere(lambda: throw(Own))'],
  ])('is blamed for %s after `%s`', async (name, body) => {
    expect(await request(body)).toEqual([withLine(`${name}:`)]);
  });
});
