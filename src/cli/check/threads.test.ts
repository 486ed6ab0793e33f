import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { bytesOf, storedTraces } from '../../corpus/stored-node.js';
import { jsonReporter } from '../../report/formats/check-lines.js';
import type { TraceSourceFile } from '../../trace/files/files.js';
import type { Outcome, Task } from './files.js';
import { checkFile } from './files.js';
import type { Source } from './sources.js';
import { sourcesAt } from './discovery.js';
import { planThreads, sharedFile } from './sources.js';
import { checkInThreads, checkShared } from './threads.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'check-threads-test-'));
  for (const [index, stored] of storedTraces()
    .filter(({ file }) => file.startsWith('accepted/'))
    .slice(0, 20)
    .entries())
    writeFileSync(join(folder, `${index}.ndjson`), bytesOf(stored));
  writeFileSync(join(folder, '11.ndjson'), 'nonsense\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

const task: Task = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

async function* here(source: Source): AsyncGenerator<Outcome> {
  if (!('kind' in source))
    yield* checkFile(
      source,
      task,
      jsonReporter(() => undefined),
    );
  else if (source.kind === 'misread') yield source;
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** A thread that does with the file numbers that it is given as this says. */
function workerThat(does: string): URL {
  const path = join(folder, `worker-${does.length}.mjs`);
  writeFileSync(
    path,
    `import { parentPort } from 'node:worker_threads';\nparentPort.on('message', ({ id, file }) => { if (file.endsWith('/7.ndjson')) { ${does} } else parentPort.postMessage([{ id, outcomes: [], isLast: true }]); });\n`,
  );
  return pathToFileURL(path);
}

describe('threads', () => {
  test('tell what one thread tells, in the order of the files, whatever of them can be read (20 files, 2 threads; 1 and 3 with the slow tests)', async () => {
    const paths = [
      join(folder, '3.ndjson'),
      join(folder, 'missing.ndjson'),
      folder,
      join(folder, '3.ndjson'),
    ];
    const expected: Outcome[] = [];
    for await (const source of sourcesAt(paths)) expected.push(...(await all(here(source))));
    expect(expected.filter(({ kind }) => kind === 'misread')).toHaveLength(2);
    expect(expected.filter(({ kind }) => kind === 'judged')).toHaveLength(21);
    for (const threads of SLOW ? [1, 3] : [2])
      expect(await all(checkInThreads(sourcesAt(paths), task, threads, here))).toEqual(expected);
  });

  test.each([
    ['throws', 'throw new Error("out of luck")', 'out of luck'],
    ['ends', 'process.exit(9)', 'it ended with code 9'],
  ])(
    'a thread that %s is an error with the name of its file, and no thread goes on',
    async (_name, does, reason) => {
      const checked = all(checkInThreads(sourcesAt([folder]), task, 2, here, workerThat(does)));
      // What it was done with it may not have told yet.
      await expect(checked).rejects.toThrow(
        /a thread failed while it checked .*\d\.ndjson, or a file after it/,
      );
      await expect(checked).rejects.toThrow(reason);
    },
  );

  test.runIf(SLOW)('nobody has to take all that is told', async () => {
    for await (const outcome of checkInThreads(sourcesAt([folder]), task, 2, here)) {
      expect(outcome.kind).toBe('judged');
      break;
    }
  });

  describe('that share the traces of one file', () => {
    const texts = (): string[] =>
      storedTraces()
        .filter(({ file }) => file.endsWith('.ndjson') && !file.includes('per-node'))
        .slice(0, 12)
        .map((stored) => new TextDecoder().decode(bytesOf(stored)).replace(/\n?$/, '\n'));
    const CUT = '{"at":"a1","kind":"promise"\n';

    test.each(
      [
        [
          'a line in the middle is not understood',
          (all: string[]) => [
            ...all.slice(0, 11),
            all[11]!.replace('\n', `\n${CUT}`),
            ...all.slice(12),
          ],
        ],
        [
          'a header in the middle is not understood',
          (all: string[]) => [
            ...all.slice(0, 10),
            '{"format":"paxos-trace","version":"7.0"}\n',
            ...all.slice(10),
          ],
        ],
        ['its last line is cut', (all: string[]) => [all.join('').slice(0, -20)]],
        ['all of it can be read', (all: string[]) => all],
        ['nothing comes before the first header', (all: string[]) => [CUT, ...all]],
        ['it is empty', () => ['']],
      ].slice(0, SLOW ? 6 : 1) as [string, (all: string[]) => string[]][],
    )(
      'tell what one thread tells, in the order of the file: %s (12 traces, 3 threads)',
      async (_, change) => {
        const file = join(folder, 'many.txt');
        writeFileSync(file, change(texts()).join(''));
        const [source] = await all(sourcesAt([file]));
        const expected = await all(here(source!));
        expect(expected.length).toBeGreaterThan(0);
        expect(await all(checkShared(source as TraceSourceFile, task, 3))).toEqual(expected);
      },
    );

    test('do so for a file of several traces, if there is enough to do, and for no other', async () => {
      const [several, single] = [join(folder, 'several.txt'), join(folder, 'single.txt')];
      writeFileSync(several, texts().slice(0, 2).join(''));
      writeFileSync(single, texts()[0]!);
      const shares = async (paths: readonly string[], minBytes?: number): Promise<boolean> =>
        (await sharedFile(sourcesAt(paths), minBytes)).file !== null;
      expect([
        await shares([several], 0),
        await shares([single], 0),
        await shares([several]),
        await shares([several, several], 0),
        await shares([join(folder, 'missing')], 0),
      ]).toEqual([true, false, false, false, false]);
      expect(await all((await sharedFile(sourcesAt([several, single]), 0)).sources)).toHaveLength(
        2,
      );
    });
  });

  test('as many as pay: one for one file or few, more for many; no file is lost over that', async () => {
    const times = (count: number): string[] =>
      Array.from({ length: count }, () => join(folder, '3.ndjson'));
    expect((await planThreads(sourcesAt(times(1)), 8)).threads).toBe(1);
    expect((await planThreads(sourcesAt([folder]), 8)).threads).toBe(1);
    const { threads, sources } = await planThreads(sourcesAt(times(950)), 4);
    expect([threads, (await all(sources)).length]).toEqual([4, 950]);
    const large = join(folder, 'large.txt');
    writeFileSync(large, '');
    truncateSync(large, 30_000_000);
    expect((await planThreads(sourcesAt([large]), 8)).threads).toBe(1);
    expect((await planThreads(sourcesAt([large, large, large]), 8)).threads).toBe(3);
  });
});
