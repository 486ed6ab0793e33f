/**
 * Tests clusters of real processes, with one process per node or one process for all nodes. Also
 * tests that no process or folder is left behind, however a run ends.
 */

import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { tempVariableName } from '../../../base/shell.js';
import { bundled } from '../../../testing/bundled.mjs';
import { resultOf, startPaxcheck } from '../../../testing/cli.js';
import { processesWith } from '../../../testing/processes.js';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { driveClusterCommand } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';

const resolvePath = (relativePath: string): string =>
  fileURLToPath(new URL(relativePath, import.meta.url));
const tempDir = temporaryFolder();

const JAVASCRIPT_ADAPTER = [
  process.execPath,
  resolvePath('../../../../conformance/adapters/javascript/node.mjs'),
];
const longTimeouts = { timeout: 20_000, startTimeout: 40_000 };

/**
 * Writes a node adapter that runs `faultCode` on its first client request, and returns its path.
 */
function writeFaultyAdapter(name: string, faultCode: string): string {
  const file = join(tempDir, `${name}.mjs`);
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
  else if (command === 'propose') { ${faultCode} }
  else say({ id, out: [] });
}
`,
  );
  return file;
}

async function waitUntil(condition: () => boolean): Promise<void> {
  const deadlineMs = Date.now() + 120_000;
  while (!condition() && Date.now() < deadlineMs)
    await new Promise((resolve) => setTimeout(resolve, 20));
  expect(condition()).toBe(true);
}

/** Runs `paxcheck drive --role cluster` as a user would, with its own temporary folder. */
async function runDriveCommand(...args: string[]) {
  const folder = temporaryFolder();
  const driveProcess = startPaxcheck(['drive', '--role', 'cluster', ...args], {
    env: { [tempVariableName()]: folder },
  });
  return {
    ...(await resultOf(driveProcess)),
    leftoverFolders: readdirSync(folder).filter((name) => name.startsWith('paxcheck-')),
  };
}

describe('clusters of processes', () => {
  test(
    'the JavaScript adapter conforms with SIGKILL crashes, and ' +
      'slow runs check that its transcript repeats',
    async () => {
      const run = async (): Promise<string[]> => {
        const lines: string[] = [];
        const report = await driveClusterCommand(JAVASCRIPT_ADAPTER, {
          ...longTimeouts,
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
      const firstTranscript = await run();
      expect(
        firstTranscript.filter((line) => line.includes('"killed":true')).length,
      ).toBeGreaterThan(0);
      expect(firstTranscript.join('\n')).toContain('"dir":"DISK/disk-1/n1"');
      expect(await run()).toEqual(firstTranscript);
    },
  );

  test('skips schedules with crashes once the kill limit is reached, and reports that', async () => {
    const report = await driveClusterCommand(JAVASCRIPT_ADAPTER, {
      ...longTimeouts,
      schedules: 200,
      runs: 10,
      kills: 4,
    });
    expect(report).toMatchObject({
      verdict: 'conforms',
      bounds: { systematic: { schedules: 200 } },
    });
    expect(describeClusterReport(report).join('\n')).toContain(
      `${report.bounds.kills} process kills in total`,
    );
    const unlimitedReport = await driveClusterCommand(JAVASCRIPT_ADAPTER, {
      ...longTimeouts,
      schedules: 4,
      runs: 0,
      kills: 1000,
    });
    expect(unlimitedReport.bounds).not.toHaveProperty('kills');
  });

  test('finds a bug with one process for all nodes, and replays the saved schedule', async () => {
    const adapterArguments = [
      '--',
      process.execPath,
      bundled('conformance/subjects/node.js'),
      '--as',
      'own-value',
    ];
    const [schedule, trace] = [join(tempDir, 'schedule.json'), join(tempDir, 'trace.ndjson')];
    const limits = ['--timeout', '20', '--start-timeout', '40'];
    const searchResult = await runDriveCommand(
      '--json',
      ...limits,
      '--max-schedules',
      '10',
      '--random-runs',
      '0',
      '--save',
      schedule,
      '--save-trace',
      trace,
      ...adapterArguments,
    );
    expect(searchResult).toMatchObject({ status: 1, leftoverFolders: [] });
    const report = JSON.parse(searchResult.stdout);
    expect(report).toMatchObject({
      format: 'paxcheck-drive',
      version: 1,
      role: 'cluster',
      verdict: 'unsafe',
      findings: [{ rule: 'accept-takes-highest-vote' }],
    });
    const replayResult = await runDriveCommand(
      '--json',
      ...limits,
      '--replay',
      schedule,
      ...adapterArguments,
    );
    expect(replayResult.status).toBe(1);
    expect(JSON.parse(replayResult.stdout).findings[0]).toMatchObject({
      rule: 'accept-takes-highest-vote',
      line: report.findings[0].line,
      events: report.findings[0].events,
    });
    expect(readFileSync(trace, 'utf8').split('\n')[0]).toContain('"format":"paxos-trace"');
    expect(readFileSync(trace, 'utf8').trimEnd().split('\n')).toHaveLength(
      (report.findings[0].events as unknown[]).length + 1,
    );
  });

  const ADAPTER_FAULTS: [name: string, faultCode: string, options: string[], code: string][] = [
    [
      'hang',
      'process.on("SIGTERM", () => {}); await new Promise(() => setInterval(() => {}, 1000));',
      ['--timeout', '0.5'],
      'ADAPTER_TIMEOUT',
    ],
    ['exit', 'process.exit(3);', ['--timeout', '20'], 'ADAPTER_EXITED'],
    [
      'fork',
      'spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)", import.meta.url], { ' +
        'stdio: "inherit" }); say({ id, error: { message: "enough" } });',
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
  test.concurrent.each(ADAPTER_FAULTS)(
    '%s: exits with code 4 and leaves no process or folder of five nodes behind',
    { tags: 'needs-unix-tools' },
    async (name, faultCode, options, code) => {
      const file = writeFaultyAdapter(name, faultCode);
      const { status, stdout, leftoverFolders } = await runDriveCommand(
        '--json',
        '--nodes',
        '5',
        '--start-timeout',
        '40',
        ...options,
        '--',
        process.execPath,
        file,
      );
      expect({ status, left: leftoverFolders }).toEqual({ status: 4, left: [] });
      expect(JSON.parse(stdout).error.code).toBe(code);
      await waitUntil(() => processesWith(file).length === 0);
    },
  );
});
