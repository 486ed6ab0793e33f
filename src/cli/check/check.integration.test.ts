import { createHash } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { UsageError } from '../../base/usage-error.js';
import { CLI_MAIN, runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { buildHeader } from '../../testing/traces.js';
import { nodesWith } from '../../trace-generator/headers.js';
import { TraceError } from '../../trace/parse/errors.js';
import { VERSION } from '../terminal/version.js';
import { shrinkCommand } from './shrink.js';

let folder = '';
beforeAll(() => {
  folder = temporaryFolder();
  const header = buildHeader({
    version: '1.0',
    order: 'per-node',
    nodes: [...nodesWith(['acceptor'], ['a1', 'a2', 'a3']), ...nodesWith(['leader'], ['p1', 'p2'])],
    complete: ['prepare', 'promise', 'accept', 'accepted'],
  });
  const logs: Record<string, object[]> = {
    a1: [
      { kind: 'promise', ballot: 1, votes: [] },
      { kind: 'accepted', ballot: 1, value: 'x' },
      { kind: 'promise', ballot: 2, votes: [] },
    ],
    a2: [
      { kind: 'promise', ballot: 1, votes: [] },
      { kind: 'accepted', ballot: 1, value: 'x' },
    ],
    p1: [
      { kind: 'prepare', ballot: 1 },
      { kind: 'accept', ballot: 1, value: 'x' },
    ],
    p2: [{ kind: 'prepare', ballot: 2 }],
  };
  for (const [at, events] of Object.entries(logs)) {
    const text = [header, ...events.map((event, i) => ({ at, i, ...event }))]
      .map((line) => `${JSON.stringify(line)}\n`)
      .join('');
    if (at === 'p1') writeFileSync(join(folder, 'p1.ndjson.gz'), gzipSync(text));
    else writeFileSync(join(folder, `${at}.ndjson`), text);
  }
});

const runCli = (args: readonly string[], input?: string) =>
  runPaxcheck(args, {
    cwd: folder,
    input,
    env: { GITHUB_STEP_SUMMARY: join(folder, 'summary.md') },
  });

/**
 * Returns a function that runs the CLI once and caches the result. Several tests inspect the same
 * output, and each CLI start takes a second.
 */
function cachedRun(args: readonly string[]): () => ReturnType<typeof runCli> {
  let result: ReturnType<typeof runCli> | undefined;
  return () => (result ??= runCli(args));
}

describe('paxcheck check: per-node logs, one of them compressed', () => {
  const runWithTextOutput = cachedRun(['check', '.', '--linearize', 'order.txt']);
  const runWithJsonOutput = cachedRun(['check', '--json', '.']);

  it('locates the violation in its file, and writes the event order', () => {
    const { status, stdout } = runWithTextOutput();
    expect(status).toBe(1);
    expect(stdout).toContain('Cause: a1.ndjson:4 [promise-reports-highest-vote] at a1');
    expect(stdout).toContain('    a1.ndjson:3  a1 voted');
    const orderedCheck = runCli(['check', 'order.txt']);
    expect([orderedCheck.status, orderedCheck.stdout]).toEqual([
      1,
      expect.stringContaining('[promise-reports-highest-vote] at a1'),
    ]);
    rmSync(join(folder, 'order.txt'));
  });

  it('wraps piped output at 80 columns, except for the headline of each trace and finding', () => {
    const { stdout } = runWithTextOutput();
    const [title, ...remainingLines] = stdout.trimEnd().split('\n');
    expect(title).toBe('UNSAFE  a1.ndjson and 3 more files: two values can be chosen');
    for (const line of remainingLines.filter((text) => text.startsWith(' ')))
      expect(line.length).toBeLessThanOrEqual(80);
    expect(stdout).toContain(
      '    a1.ndjson:3  a1 voted for "x" in ballot 1\n  > a1.ndjson:4  a1 promised ballot 2 and reported no vote\n',
    );
  });

  it('names the files in JSON output', () => {
    const { stdout } = runWithJsonOutput();
    expect(JSON.parse(stdout.split('\n')[0]!)).toMatchObject({
      verdict: 'unsafe',
      first: { file: 'a1.ndjson', line: 4, rule: 'promise-reports-highest-vote' },
      files: ['a1.ndjson', 'a2.ndjson', 'p1.ndjson.gz', 'p2.ndjson'],
    });
  });

  it('includes in JSON the hash of each decompressed file and the hash of their list', () => {
    const sha256 = (data: string | Buffer): string =>
      createHash('sha256').update(data).digest('hex');
    const files = ['a1.ndjson', 'a2.ndjson', 'p1.ndjson.gz', 'p2.ndjson'];
    const readDecompressed = (file: string): Buffer =>
      file.endsWith('.gz')
        ? gunzipSync(readFileSync(join(folder, file)))
        : readFileSync(join(folder, file));
    const parts = files
      .map((file) => ({ file, line: 1, sha256: sha256(readDecompressed(file)) }))
      .sort((a, b) => (a.sha256 < b.sha256 ? -1 : 1));
    const combinedHash = sha256(parts.map((part) => `${part.sha256}\n`).join(''));
    const [verdict, summaryLine] = runWithJsonOutput().stdout.split('\n');
    expect(JSON.parse(verdict!)).toMatchObject({ sha256: combinedHash, parts, checker: VERSION });
    expect(JSON.parse(summaryLine!)).toEqual({
      format: 'paxcheck-summary',
      version: 1,
      inputs: {
        read: ['a1.ndjson', 'a2.ndjson', 'p1.ndjson.gz', 'p2.ndjson'].map((file) => ({
          file,
          as: 'trace',
        })),
        skipped: [],
        notes: [],
      },
      checker: VERSION,
      strict: false,
      lines: 1,
      traces: 1,
      of: 1,
      contents: expect.stringMatching(/^[0-9a-f]{64}$/) as unknown,
      verdicts: { conforms: 0, deviates: 0, unsafe: 1, inconclusive: 0 },
      notUnderstood: 0,
      untested: 0,
    });
  });

  it('assigns a whole run to one of two shards, also with threads', () => {
    const shards = [1, 2].map((number) =>
      runCli(['check', '--shard', `${number}/2`, '--threads', '2', '.']),
    );
    expect(shards.map(({ stdout }) => / of 2: (\d) of 1 trace: /.exec(stdout)?.[1]).sort()).toEqual(
      ['0', '1'],
    );
    expect(shards.map(({ status }) => status).sort()).toEqual([0, 1]);
  });

  it('hashes a single trace as its file, and reports an unknown event kind as a JSON error under --strict', () => {
    const text = `${readFileSync(join(folder, 'p2.ndjson'), 'utf8')}{"at":"p2","i":1,"kind":"nap"}`;
    const [verdict] = runCli(['check', '--json', '-'], text).stdout.split('\n');
    expect(JSON.parse(verdict!)).toMatchObject({
      sha256: createHash('sha256').update(text).digest('hex'),
    });
    const [error, summaryLine] = runCli(['check', '--json', '--strict', '-'], text).stdout.split(
      '\n',
    );
    expect(JSON.parse(error!)).toMatchObject({
      format: 'paxcheck-verdict',
      file: '-',
      error: { name: 'TraceWarning', code: 'UNKNOWN_KIND' },
    });
    expect(JSON.parse(summaryLine!)).toMatchObject({
      lines: 1,
      traces: 0,
      of: 1,
      notUnderstood: 1,
      strict: true,
    });
  });

  it('writes GitHub annotations and a job summary', () => {
    const { status, stdout } = runCli(['check', '-f', 'github', '.']);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(/^::error file=a1.ndjson,line=4,title=promise-reports-highest-vote::/),
    ]);
    expect(readFileSync(join(folder, 'summary.md'), 'utf8')).toContain('| a1.ndjson:1 | unsafe |');
  });

  it('writes an HTML report that locates the violation in its file', () => {
    const { status, stdout } = runCli(['check', '-f', 'html', '.']);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(
        /^<!DOCTYPE html>[^]*Cause: a1\.ndjson:4 <code>\[promise-reports-highest-vote\]<\/code> at a1[^]*<\/html>\n$/,
      ),
    ]);
  });

  it('includes an unknown event kind under --strict in the report as an error of the trace', () => {
    const traceWithUnknownKind = readFileSync(join(folder, 'p2.ndjson'), 'utf8').replace(
      '"kind":"prepare"',
      '"kind":"ask"',
    );
    const { status, stdout } = runCli(['check', '--strict', '--json', '-'], traceWithUnknownKind);
    expect([status, JSON.parse(stdout.split('\n')[0]!)]).toMatchObject([
      3,
      { format: 'paxcheck-verdict', line: 2, error: { code: 'UNKNOWN_KIND' } },
    ]);
    expect(runCli(['check', '--strict', '-f', 'html', '-'], traceWithUnknownKind)).toMatchObject({
      status: 3,
      stdout: expect.stringContaining('UNKNOWN_KIND') as unknown,
    });
  });

  it('treats the trace as complete under --strict, even if the header does not say so', () => {
    const header = readFileSync(join(folder, 'p2.ndjson'), 'utf8')
      .split('\n')[0]!
      .replace('"per-node"', '"total"')
      .replace(/"complete":\[[^\]]*\]/, '"complete":[]');
    const text = `${header}\n{"at":"a1","kind":"accepted","ballot":1,"value":"x"}\n`;
    expect(runCli(['check', '--json', '-'], text).stdout).toContain('"verdict":"inconclusive"');
    expect(runCli(['check', '--json', '--strict', '-'], text).stdout).toContain(
      '"rule":"vote-has-proposal"',
    );
  });

  it("reports inconclusive and names the missing log if a leader's file is absent", () => {
    const { status, stdout } = runCli(['check', 'a1.ndjson', 'a2.ndjson', 'p2.ndjson']);
    expect([status, stdout.replace(/\s+/g, ' ')]).toEqual([
      2,
      expect.stringContaining('supply the log file of p1'),
    ]);
  });

  it('does not check the run and exits with 3 if one of its files cannot be parsed', () => {
    writeFileSync(
      join(folder, 'cut.txt'),
      readFileSync(join(folder, 'a2.ndjson')).subarray(0, -20),
    );
    const { status, stdout, stderr } = runCli([
      'check',
      'a1.ndjson',
      'cut.txt',
      'p1.ndjson.gz',
      'p2.ndjson',
    ]);
    rmSync(join(folder, 'cut.txt'));
    expect([status, stdout]).toEqual([
      3,
      expect.stringContaining('0 traces: 1 file not understood'),
    ]);
    expect(stderr).toContain('TRACE_CUT');
    expect(stderr).toContain('The per-node traces were not checked');
  });

  it('rejects a copy of a node’s trace, and --linearize without per-node logs', () => {
    const copy = readFileSync(join(folder, 'a1.ndjson'), 'utf8');
    expect(runCli(['check', 'a1.ndjson', '-'], copy)).toMatchObject({
      status: 3,
      stderr: expect.stringContaining('INDEX_TWICE') as unknown,
    });
    const { stdout } = runCli(['shrink', 'a1.ndjson']);
    expect(runCli(['check', '-', '--linearize', 'x'], stdout)).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('There is nothing to linearize') as unknown,
    });
  });
});

describe('a Jepsen history on standard input', () => {
  it.each([
    ['EDN', '{:type :invoke :f :write :value 1 :process 0}'],
    ['an EDN vector', '[{:type :invoke :f :write :value 1 :process 0}]'],
    ['JSON', '{"type":"invoke","f":"write","value":1,"process":0}'],
  ])('is refused with the cause, in %s', (_format, history) => {
    const { status, stderr } = runCli(['check', '-'], `${history}\n`);
    expect(status).not.toBe(0);
    expect(stderr).toContain('save a history to a file');
  });
});

describe('paxcheck shrink', () => {
  it.each([
    ['rule-quorums-intersect-broken', false],
    ['rule-quorums-intersect-broken-multi', false],
    ['fast-quorums-intersect-broken-per-node', false],
    ['whole-log-configurations-intersect-broken', true],
    ['mutant-A2', true],
  ])('is suggested for %s only if it works', (name, canShrink) => {
    const file = resolve(`traces/rejected/${name}.ndjson`);
    expect(runCli(['shrink', file]).status === 0).toBe(canShrink);
    expect(runCli(['check', file]).stdout.includes('Minimize:')).toBe(canShrink);
  });

  it.each([
    ['linux', 'npm start -- shrink --strict '],
    // PowerShell would drop a bare separator, and npm would take the option for its own.
    ['win32', 'npm start "--" shrink --strict '],
  ])('is suggested after npm start on %s as %s', (platform, command) => {
    const setPlatform = `Object.defineProperty(process, 'platform', { value: '${platform}' })`;
    const { stdout } = runPaxcheck(['check', '--strict', 'traces/rejected/mutant-A2.ndjson'], {
      nodeArgs: ['--import', `data:text/javascript,${setPlatform}`, CLI_MAIN],
      env: { npm_lifecycle_event: 'start', npm_package_name: 'paxcheck', INIT_CWD: resolve() },
    });
    expect(stdout).toContain(command);
  });

  it('writes a trace that violates the same rule, and reports how many events remain', () => {
    const { status, stdout, stderr } = runCli(['shrink', '.']);
    expect(status).toBe(0);
    expect(stderr).toMatch(
      /^Kept \d of 8 events\. a1.ndjson:4 violates promise-reports-highest-vote/m,
    );
    expect(runCli(['check', '-'], stdout)).toMatchObject({ status: 1 });
  });

  it('fails with a clear error if there is no violation or nothing to read', async () => {
    expect(runCli(['shrink', 'p2.ndjson'])).toMatchObject({
      status: 64,
      stdout: '',
      stderr: expect.stringContaining('There is nothing to shrink') as unknown,
    });
    // Run the remaining cases in this process for speed. The case that starts the CLI already
    // covers the exit code.
    const shrink = (file: string, ...options: string[]): Promise<unknown> =>
      shrinkCommand().parseAsync([join(folder, file), ...options], { from: 'user' });
    await expect(shrink('a1.ndjson', '--line', '7')).rejects.toThrow(
      /^No trace in the input has its header on line 7\.$/,
    );
    await expect(shrink('none.ndjson')).rejects.toBeInstanceOf(TraceError);
    await expect(
      shrink('a1.ndjson', '--output', join(folder, 'no', 'such', 'folder')),
    ).rejects.toBeInstanceOf(UsageError);
  });
});
