import { linkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import { traceSources } from '../../inputs/discovery.js';
import type { CheckSource } from '../../inputs/sources.js';
import { jsonReporter } from '../../report/formats/check-json.js';
import { bytesOf, storedTraces } from '../../testing/stored.nodejs.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import { type FileOutcome, type CheckTask, checkFile } from './check-file.js';
import { planThreads, findShareableFile, wereFilesSlow } from './thread-plan.js';
import { checkInThreads, checkSharedFile } from './threads.js';

let folder = '';
beforeAll(() => {
  folder = temporaryFolder();
  for (const [index, storedTrace] of storedTraces()
    .filter(({ file }) => file.startsWith('accepted/'))
    .slice(0, 20)
    .entries())
    writeFileSync(join(folder, `${index}.ndjson`), bytesOf(storedTrace));
  writeFileSync(join(folder, '11.ndjson'), 'nonsense\n');
});

const task: CheckTask = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

async function* checkLocally(source: CheckSource): AsyncGenerator<FileOutcome> {
  if (!('kind' in source))
    yield* checkFile(
      source,
      task,
      jsonReporter(() => undefined),
    );
  else if (source.kind === 'misread') yield source;
}

async function collectAll<T>(items: AsyncIterable<T>): Promise<T[]> {
  const collectedItems: T[] = [];
  for await (const item of items) collectedItems.push(item);
  return collectedItems;
}

/**
 * Writes a worker script that runs `statement` when it receives 7.ndjson, and answers other jobs
 * with no outcomes.
 */
function writeWorkerScript(statement: string): URL {
  const path = join(folder, `worker-${statement.length}.mjs`);
  writeFileSync(
    path,
    `import { parentPort } from 'node:worker_threads';\nparentPort.on('message', ({ id, ` +
      `file }) => { if (file.endsWith('/7.ndjson')) { ${statement} } else ` +
      'parentPort.postMessage([{ id, outcomes: [], isLast: true }]); });\n',
  );
  return pathToFileURL(path);
}

describe('checking files in threads', () => {
  test(
    'yields the same outcomes in the same order as one thread, despite ' +
      'unreadable files (20 files, 1 to 3 threads)',
    async () => {
      const paths = [
        join(folder, '3.ndjson'),
        join(folder, 'missing.ndjson'),
        folder,
        join(folder, '3.ndjson'),
      ];
      const expected: FileOutcome[] = [];
      for await (const source of traceSources(paths))
        expected.push(...(await collectAll(checkLocally(source))));
      expect(expected.filter(({ kind }) => kind === 'misread')).toHaveLength(2);
      // One of the 20 files is nonsense, and a file is read once however often it is named.
      expect(expected.filter(({ kind }) => kind === 'judged')).toHaveLength(19);
      for (const threads of [1, 3])
        expect(
          await collectAll(checkInThreads(traceSources(paths), task, threads, checkLocally)),
        ).toEqual(expected);
    },
  );

  test.each([
    ['throws', 'throw new Error("out of luck")', 'out of luck'],
    ['ends', 'process.exit(9)', 'the thread exited with code 9'],
  ])('a worker that %s causes an error that names its file', async (_name, statement, reason) => {
    const pendingOutcomes = collectAll(
      checkInThreads(traceSources([folder]), task, 2, checkLocally, writeWorkerScript(statement)),
    );
    // The worker may fail before it has sent the outcomes of earlier files, so the error may name
    // an earlier file than 7.ndjson.
    await expect(pendingOutcomes).rejects.toThrow(
      /A worker thread failed while checking .*\d\.ndjson or a later file/,
    );
    await expect(pendingOutcomes).rejects.toThrow(reason);
  });

  test('lets the consumer stop iterating early', async () => {
    for await (const outcome of checkInThreads(traceSources([folder]), task, 2, checkLocally)) {
      expect(outcome.kind).toBe('judged');
      break;
    }
  });

  describe('sharing the traces of one file', () => {
    const texts = (): string[] =>
      storedTraces()
        .filter(({ file }) => file.endsWith('.ndjson') && !file.includes('per-node'))
        .slice(0, 12)
        .map((storedTrace) => new TextDecoder().decode(bytesOf(storedTrace)).replace(/\n?$/, '\n'));
    const TRUNCATED_LINE = '{"at":"a1","kind":"promise"\n';

    test.each(
      [
        [
          'a line in the middle is not understood',
          (traceTexts: string[]) => [
            ...traceTexts.slice(0, 11),
            traceTexts[11]!.replace('\n', `\n${TRUNCATED_LINE}`),
            ...traceTexts.slice(12),
          ],
        ],
        [
          'a header in the middle is not understood',
          (traceTexts: string[]) => [
            ...traceTexts.slice(0, 10),
            '{"format":"paxos-trace","version":"7.0"}\n',
            ...traceTexts.slice(10),
          ],
        ],
        ['its last line is cut', (traceTexts: string[]) => [traceTexts.join('').slice(0, -20)]],
        ['all of it can be read', (traceTexts: string[]) => traceTexts],
        [
          'nothing comes before the first header',
          (traceTexts: string[]) => [TRUNCATED_LINE, ...traceTexts],
        ],
        ['it is empty', () => ['']],
      ].slice(0, 6) as [string, (traceTexts: string[]) => string[]][],
    )(
      'yields the same outcomes in the same order as one thread: %s (12 traces, 3 threads)',
      async (_, transform) => {
        const file = join(folder, 'many.txt');
        writeFileSync(file, transform(texts()).join(''));
        const [source] = await collectAll(traceSources([file]));
        const expected = await collectAll(checkLocally(source!));
        expect(expected.length).toBeGreaterThan(0);
        expect(await collectAll(checkSharedFile(source as TraceSourceFile, task, 3))).toEqual(
          expected,
        );
      },
    );

    test('is used only for a single large file with several traces', async () => {
      const [multiTraceFile, singleTraceFile] = [
        join(folder, 'several.txt'),
        join(folder, 'single.txt'),
      ];
      writeFileSync(multiTraceFile, texts().slice(0, 2).join(''));
      writeFileSync(singleTraceFile, texts()[0]!);
      const isShared = async (paths: readonly string[], minBytes?: number): Promise<boolean> =>
        (await findShareableFile(traceSources(paths), minBytes)).file !== null;
      expect([
        await isShared([multiTraceFile], 0),
        await isShared([singleTraceFile], 0),
        await isShared([multiTraceFile]),
        await isShared([multiTraceFile, singleTraceFile], 0),
        await isShared([join(folder, 'missing')], 0),
      ]).toEqual([true, false, false, false, false]);
      expect(
        await collectAll(
          (await findShareableFile(traceSources([multiTraceFile, singleTraceFile]), 0)).sources,
        ),
      ).toHaveLength(2);
    });
  });

  test('chooses the thread count from the amount of work, without losing a source', async () => {
    const copiesOf = (file: string, count: number): string[] =>
      Array.from({ length: count }, () => {
        const copy = join(temporaryFolder(), 'trace.ndjson');
        linkSync(file, copy);
        return copy;
      });
    const smallFile = join(folder, '3.ndjson');
    expect((await planThreads(traceSources([smallFile]), 'quick', 8)).threads).toBe(1);
    expect((await planThreads(traceSources([folder]), 'quick', 8)).threads).toBe(1);
    const suite = copiesOf(smallFile, 950);
    expect((await planThreads(traceSources(suite), 'quick', 4)).threads).toBe(1);
    expect([wereFilesSlow(950, 3000), wereFilesSlow(50, 3000)]).toEqual([false, true]);
    const { threads, sources } = await planThreads(traceSources(suite), 'slow', 4);
    expect([threads, (await collectAll(sources)).length]).toEqual([4, 950]);
    const largeFile = join(folder, 'large.txt');
    writeFileSync(largeFile, '');
    truncateSync(largeFile, 30_000_000);
    expect((await planThreads(traceSources([largeFile]), 'quick', 8)).threads).toBe(1);
    expect((await planThreads(traceSources(copiesOf(largeFile, 3)), 'quick', 8)).threads).toBe(3);
  });
});
