/** Clusters of processes: an adapter for each node, or one for all; nothing of them is left, however they end. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { bundled } from '../../../.ci/bundled.mjs';
import { driveClusterCommand } from './drive.js';
import { describeClusterReport } from './report-text.js';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const temp = mkdtempSync(join(tmpdir(), 'cluster-test-'));
afterAll(() => rmSync(temp, { recursive: true }));

const JAVASCRIPT = [process.execPath, path('../../../conformance/adapters/javascript/node.mjs')];
const patient = { timeout: 20_000, startTimeout: 40_000 };

/** A node that does this when a client asks it; before that it behaves. */
function misbehaving(name: string, asked: string): string {
  const file = join(temp, `${name}.mjs`);
  writeFileSync(
    file,
    `
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
const say = (answer) => console.log(JSON.stringify(answer));
for await (const line of createInterface({ input: process.stdin })) {
  const { id, command } = JSON.parse(line);
  if (command === 'hello') say({ id, version: 1, implementation: { name: 'n' }, roles: ['node'], caps: { restart: true } });
  else if (command === 'init') say({ id, ok: true });
  else if (command === 'propose') { ${asked} }
  else say({ id, out: [] });
}
`,
  );
  return file;
}

/** The processes that have this text in their command line. */
const processesWith = (text: string): string[] =>
  readdirSync('/proc').filter((pid) => {
    if (!/^\d+$/.test(pid) || pid === String(process.pid)) return false;
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(text);
    } catch {
      return false;
    }
  });

async function until(condition: () => boolean): Promise<void> {
  const end = Date.now() + 120_000;
  while (!condition() && Date.now() < end) await new Promise((resolve) => setTimeout(resolve, 20));
  expect(condition()).toBe(true);
}

/** The command, as somebody runs it, with its own folder for what is temporary. */
async function paxcheck(...args: string[]): Promise<{
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly left: readonly string[];
}> {
  const folder = mkdtempSync(join(temp, 'run-'));
  const kit = spawn(
    process.execPath,
    [bundled('src/cli/main.js'), 'drive', '--role', 'cluster', ...args],
    { env: { ...process.env, TMPDIR: folder }, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  let [stdout, stderr] = ['', ''];
  kit.stdout.on('data', (chunk: Buffer) => (stdout += chunk.toString()));
  kit.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const status = await new Promise<number | null>((resolve) => kit.once('close', resolve));
  return {
    status,
    stdout,
    stderr,
    left: readdirSync(folder).filter((name) => name.startsWith('paxcheck-')),
  };
}

describe('cluster of processes', () => {
  test('JavaScript, a process for each node, crashes by SIGKILL: conforms; with the slow tests twice, and the same gives the same conversation', async () => {
    const run = async (): Promise<string[]> => {
      const lines: string[] = [];
      const report = await driveClusterCommand(JAVASCRIPT, {
        ...patient,
        schedules: 8,
        runs: 3,
        crashes: 1,
        seed: 3,
        transcript: (line) => lines.push(line),
      });
      expect(report).toMatchObject({
        verdict: 'conforms',
        tested: true,
        implementation: { name: 'node.mjs' },
        bounds: { restarts: 'kill', systematic: { schedules: 8 } },
      });
      return lines;
    };
    const once = await run();
    expect(once.filter((line) => line.includes('"killed":true')).length).toBeGreaterThan(0);
    expect(once.join('\n')).toContain('"dir":"DISK/disk-1/n1"');
    if (process.env.PAXCHECK_SLOW) expect(await run()).toEqual(once);
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'few processes may be ended: the rest of the schedules has no crashes, and the report says so',
    async () => {
      const report = await driveClusterCommand(JAVASCRIPT, {
        ...patient,
        schedules: 200,
        runs: 10,
        kills: 4,
      });
      expect(report).toMatchObject({
        verdict: 'conforms',
        bounds: { systematic: { schedules: 200 } },
      });
      expect(describeClusterReport(report).join('\n')).toContain(
        `crashes: ${report.bounds.kills} in all.`,
      );
      const all = await driveClusterCommand(JAVASCRIPT, {
        ...patient,
        schedules: 4,
        runs: 0,
        kills: 1000,
      });
      expect(all.bounds).not.toHaveProperty('kills');
    },
  );

  test.runIf(process.env.PAXCHECK_SLOW)(
    'one process for all nodes, with a bug: unsafe; what is saved is run again',
    async () => {
      const subject = [
        '--',
        process.execPath,
        bundled('conformance/subjects/node.js'),
        '--as',
        'own-value',
      ];
      const [schedule, trace] = [join(temp, 'schedule.json'), join(temp, 'trace.ndjson')];
      const limits = ['--timeout', '20', '--start-timeout', '40'];
      const found = await paxcheck(
        '--json',
        ...limits,
        '--schedules',
        '10',
        '--runs',
        '0',
        '--save',
        schedule,
        '--save-trace',
        trace,
        ...subject,
      );
      expect(found).toMatchObject({ status: 1, left: [] });
      const report = JSON.parse(found.stdout);
      expect(report).toMatchObject({
        format: 'paxcheck-drive',
        version: 1,
        role: 'cluster',
        verdict: 'unsafe',
        findings: [{ rule: 'accept-takes-highest-vote' }],
      });
      const again = await paxcheck('--json', ...limits, '--replay', schedule, ...subject);
      expect(again.status).toBe(1);
      expect(JSON.parse(again.stdout).findings[0]).toMatchObject({
        rule: 'accept-takes-highest-vote',
        line: report.findings[0].line,
        events: report.findings[0].events,
      });
      expect(readFileSync(trace, 'utf8').split('\n')[0]).toContain('"format":"paxos-trace"');
      expect(readFileSync(trace, 'utf8').trimEnd().split('\n')).toHaveLength(
        (report.findings[0].events as unknown[]).length + 1,
      );
    },
  );

  const WAYS: [name: string, asked: string, options: string[], code: string][] = [
    [
      'hang',
      'process.on("SIGTERM", () => {}); await new Promise(() => setInterval(() => {}, 1000));',
      ['--timeout', '0.5'],
      'ADAPTER_TIMEOUT',
    ],
    ['exit', 'process.exit(3);', ['--timeout', '20'], 'ADAPTER_EXITED'],
    [
      'fork',
      'spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)", import.meta.url], { stdio: "inherit" }); say({ id, error: { message: "enough" } });',
      ['--timeout', '20'],
      'ADAPTER_ERROR',
    ],
    [
      'flood',
      'for (;;) await new Promise((resolve) => process.stdout.write("x".repeat(65536), resolve));',
      ['--timeout', '20'],
      'ADAPTER_FLOOD',
    ],
  ];
  test.concurrent.each(process.env.PAXCHECK_SLOW ? WAYS : WAYS.slice(2, 3))(
    '%s: exit code 4, and of five nodes no process and no folder is left',
    async (name, asked, options, code) => {
      const file = misbehaving(name, asked);
      const { status, stderr, left } = await paxcheck(
        '--nodes',
        '5',
        '--start-timeout',
        '40',
        ...options,
        '--',
        process.execPath,
        file,
      );
      expect({ status, left }).toEqual({ status: 4, left: [] });
      expect(stderr).toContain(code);
      await until(() => processesWith(file).length === 0);
    },
  );
});
