import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { type CliResult, runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { expectWholeRunTrace } from '../../testing/trace-schema.js';

const BALLOT = '1700000000000000001';
const PAYLOAD = `[${BALLOT},1.0,-0,1e400]`;

/**
 * Only n1 leads, unless the argument is `all-lead`. A node exits if a message has changed, which it
 * sees in the text of the command.
 */
const NODE = `
  const values = new Map();
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, command, node, value, message } = JSON.parse(line);
    let answer = { ok: true };
    if (command === 'hello')
      answer = { version: 1, implementation: { name: 'wide' }, roles: ['node'], caps: { cluster: true } };
    if (command === 'init') values.delete(node);
    if (command === 'propose') {
      const to = process.argv[1] === 'all-lead' ? node : 'n1';
      answer = { out: [{ to, message: { payload: 'PAYLOAD', value } }] };
    }
    if (command === 'deliver') {
      if (!line.includes('${PAYLOAD}')) process.exit(1);
      if (!values.has(node)) values.set(node, message.value);
      answer = { out: [], events: [{ kind: 'decided', ballot: 'BALLOT', value: values.get(node) }] };
    }
    const json = JSON.stringify({ id, ...answer });
    console.log(json.replace('"PAYLOAD"', '${PAYLOAD}').replace('"BALLOT"', '${BALLOT}'));
  });`;

const SMALL_SEARCH = '--max-schedules 5 --random-runs 10 --shrink-runs 20 --liveness-steps 0';

const cwd = temporaryFolder();

const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
const drive = (options: string, mode = 'all-lead'): CliResult =>
  runPaxcheck(
    ['drive', '--role', 'cluster', ...options.split(' '), '--', process.execPath, '-e', NODE, mode],
    { cwd },
  );

test('delivers the numbers of a message as they were written', () => {
  expect(drive(SMALL_SEARCH, 'one-leads').stdout).toContain('CONFORMS');
});

describe('a failure of nodes with 64-bit numbers', () => {
  beforeAll(() => {
    const { stdout } = drive(
      `${SMALL_SEARCH} --json --shard 1/1 --save schedule --save-trace trace --transcript transcript`,
    );
    writeFileSync(join(cwd, 'report'), stdout);
  });

  test.each(['report', 'schedule', 'transcript'])('has exact messages in its %s', (file) => {
    expect(read(file)).toContain(`"payload":${PAYLOAD}`);
    expect(read(file)).not.toContain('udfff');
  });

  test('keeps its verdict in check and merge', () => {
    expectWholeRunTrace(read('trace'));
    expect(read('trace')).toContain(`"ballot":"${BALLOT}"`);
    expect(runPaxcheck(['check', 'trace'], { cwd }).stdout).toContain('UNSAFE');
    expect(runPaxcheck(['merge', 'report'], { cwd }).stdout).toContain('UNSAFE');
  });

  test.each(['schedule', 'rounded-schedule'])('is replayed from its %s', (file) => {
    writeFileSync(join(cwd, 'rounded-schedule'), JSON.stringify(JSON.parse(read('schedule'))));
    const { stdout } = drive(`--verbose --replay ${file}`);
    expect(stdout).toContain('UNSAFE');
    expect(stdout).toContain(PAYLOAD);
  });
});
