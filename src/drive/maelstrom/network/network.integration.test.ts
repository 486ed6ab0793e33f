import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import type { DriverError } from '../../adapter/error.js';
import { createNetwork } from './network.js';
import { STDERR_MARK } from './stderr-file.js';
import { SCRIPTED_NODE } from './testing/scripted-node.js';
import type { MessageBody, MessageEvent, NetworkOptions } from './types.js';

const PATIENCE_MS = 20_000;
const NODE_COMMAND = [process.execPath, '-e', SCRIPTED_NODE];
/** The shell stays as the node's parent, because another command follows. */
const WRAPPED_COMMAND = ['sh', '-c', '"$@"; exit', 'sh', ...NODE_COMMAND];
const ANSWER_INIT = `read line; echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'`;

const line = (src: string, dest: string, body: string): string =>
  `{"src":"${src}","dest":"${dest}","body":${body}}\n`;

function open(options: Partial<NetworkOptions> = {}) {
  const events: MessageEvent[] = [];
  const network = createNetwork({
    command: NODE_COMMAND,
    nodeCount: 2,
    seed: 1,
    initTimeoutMs: PATIENCE_MS,
    onMessage: (event) => events.push(event),
    ...options,
  });
  onTestFinished(() => network.close());
  const ask = async (node: string, body: MessageBody) =>
    (await network.call('c1', node, body, PATIENCE_MS))!.body;
  return {
    network,
    ask,
    print: (node: string, text: string) => ask(node, { type: 'print', text }),
    /** Returns the lines that the node read since the last call, without their ids. */
    received: async (node: string) =>
      ((await ask(node, { type: 'received' })).lines as string[]).map(
        (text) => `${text.replace(/^\{"id":\d+,/, '{')}\n`,
      ),
    fatesOf: (type: string) =>
      events.filter(({ message }) => message.body.type === type).map(({ fate }) => fate),
  };
}

async function start(options: Partial<NetworkOptions> = {}) {
  const cluster = open(options);
  await cluster.network.start();
  for (const node of cluster.network.nodeIds) await cluster.received(node);
  return cluster;
}

async function failureOf(script: string, options: Partial<NetworkOptions> = {}) {
  const { network } = open({ command: ['sh', '-c', script], nodeCount: 1, ...options });
  await network.start().catch(() => undefined);
  return network.failed;
}

/** Returns the first letter of the process's state, or '' if it has ended. */
function stateOf(pid: number): string {
  const { stdout } = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' });
  return stdout.trim().slice(0, 1).replace('Z', '');
}

const expectStates = (pids: readonly number[], state: string): Promise<void> =>
  vi.waitFor(() => expect(pids.map(stateOf)).toEqual(pids.map(() => state)), PATIENCE_MS);

describe('routing', () => {
  it('sends init first, with msg_id 1 and an id in the envelope', async () => {
    const { network, ask } = open();
    await network.start();
    const [init] = (await ask('n1', { type: 'received' })).lines as string[];
    expect(JSON.parse(init!)).toEqual({
      id: expect.any(Number),
      src: 'c0',
      dest: 'n1',
      body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n0', 'n1'] },
    });
  });

  /** Starts a shell node, and sends it a client's request while it initializes. */
  async function stderrAfterEarlyRequest(script: string, initTimeoutMs: number): Promise<string[]> {
    const { network } = open({ command: ['sh', '-c', script], nodeCount: 1, initTimeoutMs });
    const started = network.start().catch(() => undefined);
    void network.call('c1', 'n0', { type: 'early' }, PATIENCE_MS);
    await started;
    return [...(await network.failed).stderr];
  }
  const LOG_NEXT_LINE = 'read line; echo "$line" >&2';

  it(
    'delivers service replies during init, and other messages after init_ok',
    { tags: 'needs-unix-tools' },
    async () => {
      const askService = `echo '{"src":"n0","dest":"lin-tso","body":{"type":"ts"}}'`;
      const script = ANSWER_INIT.replace(';', () => `; ${askService}; ${LOG_NEXT_LINE};`);
      expect(await stderrAfterEarlyRequest(`${script}; ${LOG_NEXT_LINE}`, PATIENCE_MS)).toEqual([
        expect.stringContaining('ts_ok'),
        expect.stringContaining('early'),
      ]);
    },
  );

  it(
    'delivers other messages after half the timeout to a node that awaits them in init',
    { tags: 'needs-unix-tools' },
    async () => {
      expect(await stderrAfterEarlyRequest(`read init; ${LOG_NEXT_LINE}`, 4000)).toEqual([
        expect.stringContaining('early'),
      ]);
    },
  );

  it('relays bodies unchanged despite blank lines, CRLF and split characters', async () => {
    const { ask, print, received } = await start();
    const body = '{"type":"x", "n":18446744073709551615,"f":1.0,"s":"é😀\\u0041"}';
    const text = line('n0', 'n1', body);
    await print('n0', `\n \r\n{"body": ${body}, "id": 7, "dest": "n1",\r"src": "n0"}\r\n`);
    await ask('n0', { type: 'printSplit', text, at: Buffer.from(text).indexOf('😀') + 2 });
    expect(await received('n1')).toEqual([text, text]);
  });

  it('cuts links by the sending process, but never to itself, a client or a service', async () => {
    const { print, received, fatesOf } = await start({
      linkPolicy: ({ from }) => (from === 'n0' ? 'drop' : 0),
    });
    const [toSelf, fromN1] = [line('n0', 'n0', '{"type":"x"}'), line('n0', 'n0', '{"type":"y"}')];
    await print('n0', line('c1', 'n1', '{"type":"forwarded"}') + toSelf);
    await print('n0', line('n0', 'lin-tso', '{"type":"ts","msg_id":5}'));
    await print('n1', fromN1);
    expect(fatesOf('forwarded')).toEqual(['dropped']);
    expect(await received('n1')).toEqual([]);
    expect(await received('n0')).toEqual([
      toSelf,
      line('lin-tso', 'n0', '{"type":"ts_ok","ts":0,"in_reply_to":5}'),
      fromN1,
    ]);
  });

  it('accepts the first reply from any node, and reports what nobody awaits', async () => {
    const { network, print, fatesOf } = await start();
    expect(await network.call('c2', 'n0', { type: 'ignored' }, 1)).toBeUndefined();
    const call = network.call('c2', 'n0', { type: 'ignored' }, PATIENCE_MS);
    const reply = (id: number, value: number): string =>
      line('n1', 'c2', `{"type":"r","in_reply_to":${id},"value":${value}}`);
    await print('n1', reply(1, 10) + reply(2, 20) + reply(2, 30));
    expect((await call)?.body.value).toBe(20);
    expect(fatesOf('r')).toEqual(['unexpected-reply', 'delivered', 'unexpected-reply']);
    await print('n0', line('n0', 'n9', '{"type":"x"}') + line('n0', 'lin-kv', '{"type":"x"}'));
    expect(fatesOf('x')).toEqual(['unknown-destination', 'unsupported']);
  });

  it('duplicates, delays and holds messages', async () => {
    const { network, print, received, fatesOf } = await start({
      linkPolicy: ({ body }) => (body.type === 'twice' ? [0, 5] : 'hold'),
    });
    const [twice, first, second] = ['twice', 'first', 'second'].map((type) =>
      line('n0', 'n1', `{"type":"${type}"}`),
    );
    await print('n0', `${first}${second}${twice}`);
    await vi.waitFor(() => expect(fatesOf('twice')).toHaveLength(2), PATIENCE_MS);
    expect(network.releaseHeld('newest-first')).toBe(2);
    expect(await received('n1')).toEqual([twice, twice, second, first]);
    expect(fatesOf('first')).toEqual(['held', 'delivered']);
  });

  it('loses messages instead of queueing without bound', { tags: 'needs-signals' }, async () => {
    const { network, print, received, fatesOf } = await start({
      linkPolicy: ({ body }) => (body.type === 'held' ? 'hold' : 0),
      limits: { unreadBytes: 1_000_000, inFlightBytes: 250_000 },
    });
    const big = (type: string): string =>
      line('n0', 'n1', JSON.stringify({ type, padding: 'x'.repeat(100_000) }));
    await print('n0', big('held').repeat(4));
    expect(fatesOf('held')).toEqual(['held', 'held', 'held', 'overflow']);
    network.pause('n1');
    await print('n0', big('queued').repeat(40));
    expect(fatesOf('queued').at(-1)).toBe('overflow');
    const queuedCount = fatesOf('queued').filter((fate) => fate === 'delivered').length;
    network.resume('n1');
    await vi.waitFor(async () => {
      expect(await network.call('c2', 'n1', { type: 'print', text: '' }, 200)).toBeDefined();
    }, PATIENCE_MS);
    expect(await received('n1')).toHaveLength(queuedCount);
  });

  it('loses the messages of a killed node and initializes it again', async () => {
    const { network, print, received, fatesOf } = await start();
    await network.kill('n1');
    await print('n0', line('n0', 'n1', '{"type":"x"}'));
    await network.restart('n1');
    expect(fatesOf('x')).toEqual(['node-down']);
    expect(await received('n1')).toEqual([expect.stringContaining('"type":"init"')]);
    await network.close();
    expect(network.failure).toBeUndefined();
  });

  it.runIf(process.platform === 'linux')('fails if a crash cannot reach a node', async () => {
    const command = ['env', '-i', 'setsid', '--wait', 'sh', '-c', `${ANSWER_INIT}; cat`];
    const { network } = open({ command, nodeCount: 1 });
    await network.start();
    await network.kill('n0');
    expect(network.failure?.message).toContain('is still running');
  });
});

describe('failing nodes', () => {
  const MESSAGE = '{"src":"n0","dest":"n0","body":{}}';
  const SERVICE_WRITE = '{"src":"n0","dest":"lin-kv","body":{"type":"write","key":&}}';
  const limits = {
    lineBytes: 100_000,
    outputLinesPerPeriod: 5000,
    outputBytesPerPeriod: 2 ** 20,
    floodPeriodMs: 60_000,
    serviceBytes: 10_000,
  };

  it.each<[string, DriverError['code'], string]>([
    ['exit 0', 'ADAPTER_EXITED', 'exited with code 0'],
    [`${ANSWER_INIT}; sleep 60 & exit 3`, 'ADAPTER_EXITED', 'exited with code 3'],
    [`${ANSWER_INIT}; kill -9 $$`, 'ADAPTER_EXITED', 'was killed by SIGKILL'],
    ['exec >&-', 'ADAPTER_EXITED', 'closed its stdout'],
    [ANSWER_INIT.replace('init_ok', 'error'), 'ADAPTER_INVALID_ANSWER', 'instead of init_ok'],
    [`${ANSWER_INIT}; printf 'hi\\033\\n'`, 'ADAPTER_GARBAGE', '(it is not JSON): hi\\u001b'],
    [`yes '${MESSAGE}'`, 'ADAPTER_FLOOD', 'more than 5,000 lines within 60 s'],
    ["yes ''", 'ADAPTER_FLOOD', 'flooded its stdout'],
    ['cat /dev/zero', 'ADAPTER_FLOOD', 'a line of more than 100,000 bytes'],
    ['yes why >&2', 'ADAPTER_FLOOD', 'stderr: it wrote more than 5,000 lines'],
    ["yes why | tr -d '\\n' >&2", 'ADAPTER_FLOOD', '100,000 bytes to stderr'],
    ['yes "why $(printf %01000d 0)" >&2', 'ADAPTER_FLOOD', 'stderr: it wrote more than 1 MiB'],
    [`seq 100 | sed 's/.*/${SERVICE_WRITE}/'`, 'ADAPTER_FLOOD', 'store more than 10,000 bytes'],
  ])(
    'stops `%s` with %s and its stderr',
    { tags: 'needs-unix-tools' },
    async (script, code, text) => {
      const error = await failureOf(`echo why >&2; ${script}; sleep 60`, { limits });
      expect(error.message).toContain(text);
      expect(error.message).toMatch(/^Node n0 /);
      expect(error.code).toBe(code);
      expect(error.stderr.join('\n')).toContain('why');
    },
  );

  it('stops a node that never answers init', { tags: 'needs-unix-tools' }, async () => {
    expect(await failureOf('sleep 60', { initTimeoutMs: 50 })).toMatchObject({
      code: 'ADAPTER_TIMEOUT',
      message: 'Node n0 did not answer init within 0.05 s',
    });
  });

  it.each([[['./no-such-node']], [['']], [[tmpdir()]]])('cannot start %j', async (command) => {
    await expect(open({ command }).network.start()).rejects.toMatchObject({
      code: 'ADAPTER_NOT_FOUND',
    });
  });

  it('ends pending calls when a node fails', async () => {
    const { network } = await start({ nodeCount: 1 });
    expect(await network.call('c1', 'n0', { type: 'print', text: '[]\n' }, 1e6)).toBeUndefined();
    expect(network.failure?.code).toBe('ADAPTER_GARBAGE');
  });

  it(
    'saves stderr, including a last line without a newline',
    { tags: 'needs-unix-tools' },
    async () => {
      const stderrFolder = temporaryFolder();
      const lines: string[] = [];
      const { network } = open({
        command: ['sh', '-c', `printf 'one\\ntwo' >&2; ${ANSWER_INIT}; sleep 60`],
        nodeCount: 1,
        stderrFolder,
        onStderrLine: (node, text) => lines.push(`${node} ${text}`),
      });
      await network.start();
      await network.close();
      expect(lines).toEqual([`n0 ${STDERR_MARK}`, 'n0 one', 'n0 two']);
      expect(readFileSync(join(stderrFolder, 'n0.log'), 'utf8')).toBe(`${STDERR_MARK}\none\ntwo\n`);
    },
  );

  it(
    "keeps a user's file that has appeared in place of a node's stderr",
    { tags: 'needs-unix-tools' },
    async () => {
      const stderrFolder = temporaryFolder();
      writeFileSync(join(stderrFolder, 'n0.log'), 'mine');
      const { network } = open({
        command: ['sh', '-c', `echo one >&2; ${ANSWER_INIT}; sleep 60`],
        nodeCount: 1,
        stderrFolder,
        guardWrite: (_, write) => expect(write).toThrow('would replace'),
      });
      await network.start();
      await network.close();
      expect(readFileSync(join(stderrFolder, 'n0.log'), 'utf8')).toBe('mine');
    },
  );
});

describe.runIf(process.platform === 'linux')('ending processes', () => {
  it('pauses a node behind a wrapper, and ends all its descendants', async () => {
    const { network, ask } = await start({ command: WRAPPED_COMMAND, nodeCount: 1 });
    const pids = (await ask('n0', { type: 'spawnChildren' })).pids as number[];
    network.pause('n0');
    await expectStates(pids.slice(0, 2), 'T');
    await network.close();
    await expectStates(pids, '');
  });

  it.each(['SIGINT', 'SIGTERM'] as const)('ends paused nodes on %s', async (signal) => {
    const program = `
      import { createNetwork } from './src/drive/maelstrom/network/network.ts';
      const command = ${JSON.stringify(WRAPPED_COMMAND)};
      const network = createNetwork({ command, nodeCount: 1, seed: 1 });
      await network.start();
      const reply = await network.call('c1', 'n0', { type: 'spawnChildren' }, ${PATIENCE_MS});
      network.pause('n0');
      console.log(JSON.stringify(reply.body.pids));`;
    const driver = spawn(
      process.execPath,
      ['--import', './src/cli/loader/register.mjs', '--input-type=module', '-e', program],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    );
    onTestFinished(() => void driver.kill());
    const pids = JSON.parse(String(await once(driver.stdout, 'data'))) as number[];
    driver.kill(signal);
    expect(await once(driver, 'exit')).toEqual([null, signal]);
    await expectStates(pids, '');
  });
});
