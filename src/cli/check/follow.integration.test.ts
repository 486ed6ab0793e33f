import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tempVariableName } from '../../base/shell.js';
import { startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { logEntries, ruleEntries } from '../../trace-generator/rule-entries.js';
import { writeTrace } from '../../trace/write.js';

const folder = temporaryFolder();

const corpusTraceText = (id: string): string => {
  const [header, ...events] = [...ruleEntries(), ...logEntries()].find(
    (entry) => entry.id === id,
  )!.lines;
  return writeTrace(header, events);
};

interface RunningCheck {
  /** Resolves once standard output contains the text. */
  readonly waitForOutput: (text: string) => Promise<string>;
  readonly end: (signal?: NodeJS.Signals) => Promise<{ code: number | null; stdout: string }>;
  readonly write: (text: string) => void;
}

function startCheck(args: readonly string[]): RunningCheck {
  const child = startPaxcheck(['check', ...args], {
    cwd: folder,
    env: { INIT_CWD: folder, NO_COLOR: '1', [tempVariableName()]: folder },
  });
  let stdout = '';
  let notifyOutput: () => void = () => undefined;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    notifyOutput();
  });
  const exitCodePromise = new Promise<number | null>((resolve) => child.on('close', resolve));
  return {
    write: (text) => void child.stdin.write(text),
    async waitForOutput(text) {
      while (!stdout.includes(text)) await new Promise<void>((resolve) => (notifyOutput = resolve));
      return stdout;
    },
    async end(signal) {
      if (signal === undefined) child.stdin.end();
      else child.kill(signal);
      return { code: await exitCodePromise, stdout };
    },
  };
}

describe('checking a log that is still being written', () => {
  it.each(['rule-promise-kept-broken', 'rule-promise-covers-slots-broken'])(
    '%s: reports the violation while following, waits for incomplete lines, and stops on Ctrl-C',
    { tags: 'needs-signals' },
    async (id) => {
      const file = join(folder, `${id}.ndjson`);
      const text = corpusTraceText(id);
      const splitOffset = text.length - 20;
      writeFileSync(file, text.slice(0, 100));
      const runningCheck = startCheck(['--follow', '--json', file]);
      appendFileSync(file, text.slice(100, splitOffset));
      appendFileSync(file, text.slice(splitOffset));
      await runningCheck.waitForOutput('"verdict":"unsafe"');
      appendFileSync(file, '{"at":"a1","ki');
      const { code, stdout } = await runningCheck.end('SIGINT');
      expect(code).toBe(1);
      const lastVerdict = JSON.parse(stdout.trim().split('\n').at(-1)!) as {
        verdict: string;
        first: { rule: string };
      };
      expect([lastVerdict.verdict, lastVerdict.first.rule]).toEqual([
        'unsafe',
        /^rule-(.*)-broken$/.exec(id)![1],
      ]);
    },
  );

  it.each([
    [['--map', 'ceph'], 'named'],
    [[], 'recognised'],
  ])(
    'rereads mapped log files when any of them grows (%j)',
    { tags: 'needs-signals' },
    async (mapArguments, subfolder) => {
      mkdirSync(join(folder, subfolder));
      const logs = ['mon.a.log', 'mon.b.log', 'mon.c.log'].map((name) =>
        join(folder, subfolder, name),
      );
      const appendLogLines = (nodeIndex: number, ...lines: readonly string[]): void =>
        appendFileSync(
          logs[nodeIndex]!,
          lines
            .map(
              (line) =>
                `10 mon.${'abc'[nodeIndex]!}@${nodeIndex}(leader).paxos(paxos updating c 1..5) ${line}\n`,
            )
            .join(''),
        );
      appendLogLines(0, 'collect with pn 100', 'begin for 6 297 bytes');
      appendLogLines(1, 'accepting value for 6 pn 100');
      appendLogLines(2, 'collect with pn 202');
      const runningCheck = startCheck(['--follow', ...mapArguments, '--json', ...logs]);
      appendLogLines(0, 'commit 6');
      appendLogLines(2, 'begin for 6 300 bytes', 'commit 6');
      appendLogLines(1, 'accepting value for 6 pn 202');
      await runningCheck.waitForOutput('"verdict":"unsafe"');
      const { code, stdout } = await runningCheck.end(
        mapArguments.length > 0 ? 'SIGTERM' : 'SIGINT',
      );
      expect([code, JSON.parse(stdout.trim().split('\n').at(-1)!)]).toEqual([
        1,
        expect.objectContaining({ verdict: 'unsafe' }),
      ]);
    },
  );

  it('notices a log file that grows inside a folder', { tags: 'needs-signals' }, async () => {
    const logs = join(folder, 'growing');
    mkdirSync(logs);
    const commit = (node: string, rank: number, slot: number): void => {
      const prefix = `10 mon.${node}@${rank}(leader).paxos(paxos updating c 1..5)`;
      const lines = [
        `collect with pn ${100 * slot + rank}`,
        `begin for ${slot} ${300 + rank} bytes`,
        `commit ${slot}`,
      ];
      appendFileSync(
        join(logs, `mon.${node}.log`),
        lines.map((line) => `${prefix} ${line}\n`).join(''),
      );
    };
    commit('a', 0, 6);
    commit('b', 1, 6);
    const runningCheck = startCheck(['--follow', '--map', 'ceph', '--json', logs]);
    await runningCheck.waitForOutput('"verdict":"unsafe"');
    commit('a', 0, 7);
    commit('b', 1, 7);
    await runningCheck.waitForOutput('"slot":7');
    expect((await runningCheck.end('SIGINT')).code).toBe(1);
  });

  it('checks a piped Multi-Paxos trace that needs two passes, and leaves no temporary files', async () => {
    const runningCheck = startCheck(['-']);
    runningCheck.write(corpusTraceText('rule-promise-covers-slots-broken'));
    const { code, stdout } = await runningCheck.end();
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining('[promise-covers-slots] at a2 in slot 1'),
    ]);
    expect(readdirSync(folder).filter((name) => name.startsWith('paxcheck-'))).toEqual([]);
  });
});
