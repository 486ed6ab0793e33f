// The lines that Python's layer lists in a failure's final replay.

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { formatCommand } from '../../../../src/base/shell.js';
import { prepareProgram } from '../../../../src/cli/drive/program/program.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { writeFiles } from '../lone-program.js';
import { traceRequest } from '../traced.js';
import { canRunPrograms, isPythonBefore } from './layer.js';

const ADAPTER = `
from paxos_program import serve_program
def start(node):
    import node as program
    node.spawn(program.serve, 8000 + node.index)
    node.on_request = lambda value: program.ask()
serve_program({}, start, node_of=lambda host, port: port - 8000)
`;

const UDP = `
import logging, socket
def send(data):
    socket.socket(type=socket.SOCK_DGRAM).sendto(data, ("localhost", 8001))  # helper
def ask():
    send(b"prepare")  # caller
def serve(port):
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("localhost", port))
    print("got", server.recv(99).decode())  # print
    logging.warning("late")  # log
`;

const ASYNCIO = `
import asyncio
async def answer(reader, writer):
    writer.write(await reader.readline())  # reply
async def listen(port):
    await (await asyncio.start_server(answer, "localhost", port)).serve_forever()
async def call():
    reader, writer = await asyncio.open_connection("localhost", 8001)
    writer.write(b"pre")  # first write
    writer.write(b"pare\\n")
    await reader.readline()
def serve(port): asyncio.run(listen(port))
def ask(): asyncio.run(call())  # run
`;

const XMLRPC = `
from xmlrpc.client import ServerProxy
from xmlrpc.server import SimpleXMLRPCRequestHandler, SimpleXMLRPCServer
class Quiet(SimpleXMLRPCRequestHandler):
    def log_message(self, *arguments): pass
def prepare(ballot):
    if ballot > 1:
        return True  # promise
    return False
def serve(port):
    server = SimpleXMLRPCServer(("localhost", port), Quiet)
    server.register_function(prepare)
    server.serve_forever()  # loop
def ask():
    ServerProxy("http://localhost:8001").prepare(2)  # call
`;

const HANDOVERS = `
import asyncio, queue, socket, threading
from concurrent.futures import ThreadPoolExecutor
def serve(port): pass
def send(*_):
    socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("localhost", 8001))  # send
async def drain(items):
    send(await items.get())  # drain
async def fill():
    items = asyncio.Queue()
    await items.put(1)  # async put
    await asyncio.create_task(drain(items))
def ask():
    thread = threading.Thread(target=send)
    thread.start()  # start
    thread.join()
    pool = ThreadPoolExecutor(1)
    pool.submit(int).result()
    pool.submit(send).result()  # submit
    asyncio.run(fill())  # run
    for items in (queue.Queue(), queue.SimpleQueue()):
        items.put(1)  # put
        items.put(2)
        items.put(3)
        send(items.get())  # get
        send(items.get(), items.get())  # batch
`;

describe.skipIf(!canRunPrograms)("a Python program's lines", () => {
  test.each([
    [
      'datagrams and prints',
      UDP,
      ['helper < caller', 'got prepare: print', 'WARNING:root:late: log'],
    ],
    ['asyncio', ASYNCIO, ['first write < run', 'reply']],
    [
      'threads, executors and queues',
      HANDOVERS,
      [
        'start',
        'submit',
        'drain < async put < run',
        'get < put',
        'batch',
        'get < put',
        'batch',
      ].map((callers) => `send < ${callers}`),
    ],
    ["a library's reply", XMLRPC, ['call', isPythonBefore(3, 12) ? 'loop' : 'promise < loop']],
  ])('are listed for %s', async (_, source, expected) => {
    const folder = temporaryFolder();
    writeFiles(folder, { 'adapter.py': ADAPTER, 'node.py': source });
    const { command } = await prepareProgram(join(folder, 'adapter.py'));
    expect(await traceRequest(`exec ${formatCommand(command)}`, source, 'x')).toEqual(expected);
  });

  test.each([
    ['a sleep', 'time.sleep(1)  # set'],
    ['a wait', 'threading.Event().wait(1)  # set'],
    ['a timer', 'threading.Timer(1, int).start()  # set'],
    [
      "a task's sleep",
      'async def nap():\n        await asyncio.sleep(1)  # set\n    asyncio.run(nap())',
    ],
    [
      "an event loop's earliest timer",
      'loop = asyncio.new_event_loop(); loop.call_later(2, int)\n    loop.call_later(1, int)  # set\n    loop.run_forever()',
    ],
  ])('begin with the one that has set %s', async (_, body) => {
    const folder = temporaryFolder();
    const source = `import asyncio, threading, time\ndef serve(port): pass\ndef ask():\n    ${body}\n`;
    writeFiles(folder, { 'adapter.py': ADAPTER, 'node.py': source });
    const { command } = await prepareProgram(join(folder, 'adapter.py'));
    expect(await traceRequest(`exec ${formatCommand(command)}`, source, 'timer')).toEqual([
      expect.stringMatching(/^set\b/),
    ]);
  });
});
