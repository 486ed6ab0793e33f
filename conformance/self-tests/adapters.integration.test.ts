import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { type DriveOptions, driveCommandLine } from '../../src/drive/drive.js';
import { bundled } from '../../src/testing/bundled.mjs';

const resolvePath = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const subjectCommand = (name: string, ...args: string[]): string[] => [
  process.execPath,
  bundled(`conformance/subjects/${name}.js`),
  ...args,
];

const PYTHON = ['python3', resolvePath('../adapters/python/acceptor.py')];
const JAVASCRIPT = [process.execPath, resolvePath('../adapters/javascript/acceptor.mjs')];
const NPM_PAXOS = [process.execPath, resolvePath('../adapters/npm-paxos/adapter.mjs')];
const isPythonMissing = spawnSync('python3', ['-c', '']).status !== 0;

/** The timeouts are generous because other tests may keep the machine busy. */
const generousOptions: DriveOptions = {
  timeout: 20_000,
  startTimeout: 40_000,
  length: 3,
  walks: { count: 5, length: 24 },
};
/**
 * Test options with two ballots, which are enough to show that an adapter works. The faster
 * in-process tests cover three ballots.
 */
const twoBallotOptions: DriveOptions = { ...generousOptions, length: 2, ballots: 2 };

describe('adapters in other languages', () => {
  test.skipIf(isPythonMissing)(
    'Python (needs python3): conforms, restarts included (sequences of 2, cluster 3x2x2)',
    async () => {
      const report = await driveCommandLine(PYTHON, twoBallotOptions);
      expect(report).toMatchObject({
        verdict: 'conforms',
        implementation: { language: 'Python' },
        bounds: { restarts: 'crash', learnedStates: 5, safeAtAnyLength: true },
      });
      expect(report.rules.filter(({ result }) => result !== 'kept')).toEqual([]);
    },
  );

  test('JavaScript: conforms, with a SIGKILL and a new process for each restart (sequences of 2, cluster 3x2x2)', async () => {
    const report = await driveCommandLine(JAVASCRIPT, twoBallotOptions);
    expect(report).toMatchObject({
      verdict: 'conforms',
      bounds: { restarts: 'kill', restartLength: 3, learnedStates: 5 },
    });
    expect(report.rules.find(({ id }) => id === 'restart-remembers')?.result).toBe('kept');
  });

  test('npm package paxos 15.0.5: conforms; it asserts that no accept comes before the first prepare (cluster 3x3x2)', async () => {
    const report = await driveCommandLine(NPM_PAXOS, { ...generousOptions, length: 2 });
    expect(report).toMatchObject({
      verdict: 'conforms',
      implementation: { name: 'paxos', version: '15.0.5' },
      bounds: { restarts: 'none', learnedStates: 10 },
    });
    expect(report.assumptions.join()).toContain('it asserts: unexpected message to record');
    expect(
      report.rules.filter(({ result }) => result === 'not tested').map(({ id }) => id),
    ).toEqual(['restart-remembers']);
  });
});

describe('test implementations run as adapter processes', () => {
  test('the reference acceptor conforms with its state in a file', async () => {
    expect(await driveCommandLine(subjectCommand('reference'), twoBallotOptions)).toMatchObject({
      verdict: 'conforms',
      bounds: { learnedStates: 5 },
    });
  });

  test("the blog post's acceptor is unsafe (2 deliveries, 17 actions)", async () => {
    const report = await driveCommandLine(subjectCommand('seed'), generousOptions);
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { inputs: ['accept(2, y)', 'accept(1, x)'] },
      consequence: { actions: 17 },
    });
  });

  test('a mutant with pair ballots that loses its promise in a crash is unsafe', async () => {
    const report = await driveCommandLine(
      subjectCommand('mutant', '--id', 'D1', '--ballots', 'pair'),
      {
        ...twoBallotOptions,
        length: 3,
      },
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: {
        rule: 'restart-remembers',
        shownBy: 'promise-kept',
        inputs: ['prepare([1,p2])', 'crash and restart', 'accept([1,p1], x)'],
      },
    });
  });

  test('a nondeterministic adapter is inconclusive, and the report shows both answers', async () => {
    const report = await driveCommandLine(subjectCommand('misbehave', '--as', 'nondeterministic'), {
      ...generousOptions,
      length: 2,
    });
    expect(report.verdict).toBe('inconclusive');
    expect(report.nondeterministic).toBeDefined();
  });
});

describe('transcripts', () => {
  test('are identical for repeated runs, even when processes are killed and restarted', async () => {
    const recordTranscript = async (): Promise<string[]> => {
      const lines: string[] = [];
      await driveCommandLine(JAVASCRIPT, {
        ...generousOptions,
        length: 1,
        restartLength: 2,
        maxStates: 1,
        ballots: 2,
        values: 1,
        transcript: (line) => lines.push(line),
      });
      return lines;
    };
    const firstTranscript = await recordTranscript();
    expect(firstTranscript).toContain('{"killed":true}');
    expect(firstTranscript.join('\n')).toContain('"dir":"DISK/disk-1"');
    expect(await recordTranscript()).toEqual(firstTranscript);
  });
});
