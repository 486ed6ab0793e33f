import { describe, expect, test } from 'vitest';
import { type Shard, parseShard } from '../../base/shard.js';
import { jsonReporter } from '../../report/formats/check-json.js';
import { bytesOf, storedTraces } from '../../testing/stored.nodejs.js';
import { type FileOutcome, type CheckTask, checkFile } from './check-file.js';
import { parseShardOption } from './shard.js';

const reporter = jsonReporter(() => undefined);

async function collectOutcomes(
  text: string | Uint8Array,
  shard: Shard | null,
  strict = false,
): Promise<FileOutcome[]> {
  const bytes = Buffer.from(text);
  const task: CheckTask = {
    format: 'json',
    strict,
    quiet: false,
    verbose: false,
    colour: false,
    width: 80,
    shard,
  };
  const reopen = async function* () {
    for (let start = 0; start < bytes.length; start += 2 ** 16)
      yield bytes.subarray(start, start + 2 ** 16);
  };
  const outcomes: FileOutcome[] = [];
  for await (const outcome of checkFile(
    { file: 'log.ndjson', input: reopen(), reopen },
    task,
    reporter,
  ))
    outcomes.push(outcome);
  return outcomes;
}

const listShards = (shardCount: number): Shard[] =>
  Array.from({ length: shardCount }, (_, index) => ({ number: index + 1, shardCount }));

const checkedFragments = (outcomes: readonly FileOutcome[]): unknown[] =>
  outcomes.flatMap((outcome) => (outcome.kind === 'judged' ? [outcome.reportFragment] : []));
const inputFailures = (outcomes: readonly FileOutcome[]): FileOutcome[] =>
  outcomes.filter(({ kind }) => kind === 'misread');
const parseTraceHash = (fragment: unknown): string =>
  (JSON.parse(fragment as string) as { sha256: string }).sha256;
/** Returns the sum of the content hashes of all checked traces. */
const hashSumOf = (outcomes: readonly FileOutcome[]): bigint =>
  BigInt.asUintN(
    256,
    checkedFragments(outcomes).reduce(
      (sum: bigint, fragment) => sum + BigInt(`0x${parseTraceHash(fragment)}`),
      0n,
    ),
  );
const fileSummaryOf = (outcomes: readonly FileOutcome[]): FileOutcome =>
  outcomes.find(({ kind }) => kind === 'census')!;

const corpus = storedTraces()
  .filter(({ file }) => file.includes('rule-'))
  .map((storedTrace) => Buffer.from(bytesOf(storedTrace)).toString())
  .filter((text) => text.includes('"order":"total"'))
  .slice(0, 30);
const [firstTrace, secondTrace, thirdTrace] = corpus as [string, string, string];
const PER_NODE_HEADER =
  '{"format":"paxos-trace","version":"1.0","profile":"synod","nodes":[{"id":"a1","roles":["acceptor"]}],' +
  '"quorums":{"kind":"majority"},"ballots":{"kind":"integer"},"order":"per-node",' +
  '"durable":"before-send","source":{"implementation":"by ' +
  'hand"},"complete":[]}\n';

describe('sharding', () => {
  test('parses i/n only for 1 <= i <= n', () => {
    expect([parseShard('1/1'), parseShard('2/4'), parseShard('4/4')]).toEqual([
      { number: 1, shardCount: 1 },
      { number: 2, shardCount: 4 },
      { number: 4, shardCount: 4 },
    ]);
    for (const text of [
      '0/4',
      '5/4',
      'a/b',
      '1/0',
      '',
      '1',
      '1/',
      '/4',
      '-1/4',
      '1.5/4',
      '1/4/4',
      ' 1/4',
      '01/4',
      '1/99999999999',
    ]) {
      expect(parseShard(text)).toBe(null);
      expect(() => parseShardOption(text)).toThrow(
        `--shard must have the form i/n, with i from 1 to n, but is "${text}".`,
      );
    }
  });

  test.each([1, 3, 7])(
    'checks each trace exactly once across %i shards (10 traces, 30 in slow tests)',
    async (shardCount) => {
      const unshardedResults = await collectOutcomes(corpus.join(''), null);
      const shardOutcomes = await Promise.all(
        listShards(shardCount).map((shard) => collectOutcomes(corpus.join(''), shard)),
      );
      expect(checkedFragments(unshardedResults)).toHaveLength(corpus.length);
      expect(shardOutcomes.flatMap(checkedFragments).sort()).toEqual(
        checkedFragments(unshardedResults).sort(),
      );
      for (const outcomes of shardOutcomes)
        expect(fileSummaryOf(outcomes)).toMatchObject({
          kind: 'census',
          traceCount: corpus.length,
          runIds: [],
          hashSum: hashSumOf(unshardedResults),
        });
    },
  );

  test('assigns identical traces to the same shard, whether alone in a file or not', async () => {
    for (const shard of listShards(3)) {
      const separateFileHashes = (
        await Promise.all(corpus.map((text) => collectOutcomes(text, shard)))
      )
        .flatMap(checkedFragments)
        .map(parseTraceHash);
      expect(
        checkedFragments(await collectOutcomes(corpus.join(''), shard)).map(parseTraceHash),
      ).toEqual(separateFileHashes);
    }
  });

  test.each([
    [
      'an event that is none',
      `${firstTrace}${secondTrace}{"at":"nobody","kind":"prepare","ballot":1}\n${thirdTrace}`,
    ],
    ['a line that is no JSON', `${firstTrace}${secondTrace.slice(0, -1)}nonsense\n${thirdTrace}`],
    [
      'a header that lacks everything',
      `${firstTrace}${secondTrace}{"format":"paxos-trace","version":"1.0"}\n${thirdTrace}`,
    ],
    [
      'a header that is no JSON for us',
      `${firstTrace}${secondTrace}{"format":"paxos-trace","a":1,"a":2}\n${thirdTrace}`,
    ],
    ['a cut end', `${firstTrace}${secondTrace}${thirdTrace}`.slice(0, -30)],
  ])(
    'reports %s once across all shards, and still checks the traces before it',
    async (_name, text) => {
      const unshardedResults = await collectOutcomes(text, null);
      expect(inputFailures(unshardedResults)).toHaveLength(1);
      for (const shardCount of [1, 2, 5]) {
        const shardOutcomes = await Promise.all(
          listShards(shardCount).map((shard) => collectOutcomes(text, shard)),
        );
        expect(shardOutcomes.flatMap(inputFailures)).toEqual(inputFailures(unshardedResults));
        expect(shardOutcomes.flatMap(checkedFragments).sort()).toEqual(
          checkedFragments(unshardedResults).sort(),
        );
      }
    },
  );

  test.each([
    ['nothing', ''],
    ['no header', '{"at":"a1"}\n'],
    ['a part of a run without an id', `${PER_NODE_HEADER}nonsense\n`],
  ])(
    'reports a file with %s in every shard, because it cannot be assigned to one',
    async (_name, text) => {
      const [unshardedResults, ...shardOutcomes] = await Promise.all(
        [null, ...listShards(3)].map(async (shard) =>
          inputFailures(await collectOutcomes(text, shard)),
        ),
      );
      expect(unshardedResults).toHaveLength(1);
      expect(shardOutcomes).toEqual([unshardedResults, unshardedResults, unshardedResults]);
    },
  );

  test('assigns per-node logs with the same ID to one shard, and those without an ID to every shard', async () => {
    const headerWithId = (note: string): string =>
      PER_NODE_HEADER.replace('"complete"', `"id":"run","note":"${note}","complete"`);
    const logsPerShard = await Promise.all(
      listShards(5).map(
        async (shard) =>
          (
            await collectOutcomes(
              ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'].map(headerWithId).join(''),
              shard,
            )
          ).filter(({ kind }) => kind === 'part').length,
      ),
    );
    expect(logsPerShard.sort()).toEqual([0, 0, 0, 0, 8]);
    const logsPerShardWithoutId = await Promise.all(
      listShards(5).map(
        async (shard) =>
          (await collectOutcomes(PER_NODE_HEADER, shard)).filter(({ kind }) => kind === 'part')
            .length,
      ),
    );
    expect(logsPerShardWithoutId).toEqual([1, 1, 1, 1, 1]);
  });

  test('shards an input that is too large to buffer in the same way (18 MB)', async () => {
    const padding = `{"at":"a1","kind":"x-pad","pad":"${'a'.repeat(1_000_000)}"}\n`.repeat(18);
    const text = `${firstTrace.replace(/,"events":\d+/, '')}${padding}${secondTrace}${thirdTrace}`;
    const shardOutcomes = await Promise.all(
      listShards(2).map((shard) => collectOutcomes(text, shard)),
    );
    const unshardedOutcomes = await collectOutcomes(text, null);
    const unshardedResults = checkedFragments(unshardedOutcomes);
    expect(unshardedResults).toHaveLength(3);
    expect(shardOutcomes.flatMap(checkedFragments).sort()).toEqual(unshardedResults.sort());
    expect(shardOutcomes.map(fileSummaryOf)).toMatchObject([
      { kind: 'census', traceCount: 3, runIds: [], hashSum: hashSumOf(unshardedOutcomes) },
      { kind: 'census', traceCount: 3, runIds: [], hashSum: hashSumOf(unshardedOutcomes) },
    ]);
  });
});
