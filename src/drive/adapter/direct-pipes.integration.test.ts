import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { NodeAnswer } from '../../trace/wire/wire.js';
import { AdapterProcess } from './driver.js';

/** Sends each message back, after running the shell code in $0 if the message starts with "now". */
const ECHO_SCRIPT = String.raw`
read -r line
echo '{"id":1,"version":1,"implementation":{"name":"echo"},"roles":["node"]}'
id=1
while read -r line; do
  id=$((id + 1))
  case $line in *'"message":"now'*) eval "$0" ;; esac
  printf '{"id":%s,"out":[{"to":"n2","message":%s}]}\n' $id "$line"
done`;

type Deliver = (message: string) => NodeAnswer | Promise<NodeAnswer>;

/** With direct pipes, `work` starts when answers arrive without the event loop. */
async function withEcho(
  { isDirect, code = '', timeout = 60_000 }: { isDirect: boolean; code?: string; timeout?: number },
  work: (deliver: Deliver) => Promise<void>,
): Promise<void> {
  const options = { answering: 'node', timeout, startTimeout: 60_000 } as const;
  const adapter = new AdapterProcess(['sh', '-c', ECHO_SCRIPT, code], options, isDirect);
  const deliver: Deliver = (message) =>
    adapter.callNode('n1', { command: 'deliver', message, from: 'n2' });
  try {
    await adapter.start();
    if (isDirect)
      for (let answer = deliver(''); answer instanceof Promise; answer = deliver('')) await answer;
    await work(deliver);
  } finally {
    await adapter.close();
  }
}

async function expectEcho(deliver: Deliver, message: string): Promise<void> {
  const command = { command: 'deliver', message, from: 'n2', node: 'n1' };
  expect(await deliver(message)).toMatchObject({ out: [{ to: 'n2', message: command }] });
}

describe.runIf(process.platform === 'linux').each([
  ['direct pipes', true],
  ["Node's pipes", false],
])('an adapter behind %s', (_name, isDirect) => {
  test('exchanges any text, also if it is larger than a pipe', () =>
    withEcho({ isDirect }, async (deliver) => {
      for (const message of ['ÿ\u2028😀', '€'.repeat(1200), '€'.repeat(30_000), 'x'])
        await expectEcho(deliver, message);
    }));

  test.each([
    ['answers late', 'sleep 0.1'],
    ['pauses within a line', 'printf " "; sleep 0.1'],
    ['fills the pipe of stderr', 'head -c 500000 /dev/zero >&2'],
  ])('is understood if it %s', (_, code) =>
    withEcho({ isDirect, code }, async (deliver) => {
      for (const message of ['now', 'later']) await expectEcho(deliver, message);
    }),
  );

  test.each([
    ['exit 3', /exited with code 3/],
    ['exec sleep 60 >&-', /closed its output/],
    ['echo hello', /not JSON: "hello"/],
    [String.raw`sleep 0.1; printf '\377'`, /not UTF-8/],
    ['cat /dev/zero', /more than 1048576 bytes/],
    ['id=0', /with id 0/],
  ])('fails with its stderr after `%s`', (fault, message) =>
    // Node's pipes may report stdout before stderr if both have data.
    withEcho(
      { isDirect, code: `echo reason >&2; ${isDirect ? '' : 'sleep 0.2;'} ${fault}` },
      (deliver) =>
        expect(deliver('now')).rejects.toMatchObject({
          message: expect.stringMatching(message),
          stderr: ['reason'],
        }),
    ),
  );

  test('times out if it hangs', () =>
    withEcho({ isDirect, code: 'sleep 60', timeout: 1000 }, (deliver) =>
      expect(deliver('now')).rejects.toThrow(/did not answer deliver within 1 s$/),
    ));

  test('fails if it closes its input', () =>
    withEcho({ isDirect, code: 'exec <&-; trap "sleep 60" EXIT' }, async (deliver) => {
      await deliver('now');
      await expect(deliver('later')).rejects.toThrow(/closed its input/);
    }));

  test('lets paxcheck handle a signal while it answers without a pause', () =>
    withEcho({ isDirect }, async (deliver) => {
      const signals: string[] = [];
      process.once('SIGUSR2', (signal) => signals.push(signal));
      process.kill(process.pid, 'SIGUSR2');
      for (let count = 0; count < 10_000 && signals.length === 0; count++) await deliver('');
      expect(signals).toEqual(['SIGUSR2']);
    }));

  test('leaves no file open, even if it cannot be started', async () => {
    const openFileCount = (): number => readdirSync('/proc/self/fd').length;
    const countBefore = openFileCount();
    await withEcho({ isDirect }, (deliver) => expectEcho(deliver, 'x'));
    for (const program of ['', './no-such-program']) {
      const adapter = new AdapterProcess([program], {}, isDirect);
      await expect(adapter.start()).rejects.toMatchObject({ code: 'ADAPTER_NOT_FOUND' });
      await adapter.close();
    }
    await expect.poll(openFileCount, { timeout: 20_000 }).toBeLessThanOrEqual(countBefore);
  });
});
