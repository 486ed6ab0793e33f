import { readFileSync } from 'node:fs';
import { describe, expect, it, test } from 'vitest';
import { checkAll } from '../library/check.js';
import { sampleOf } from '../testing/sample.js';
import { readTraces } from '../trace/trace.js';
import { builtInMap, detectMap } from './built-in-maps.js';
import { distinguishingNames } from './file-names.js';
import { builtInMapNames } from './map-folder.js';
import { asTraceFile, mapLogs, type LogFile } from './map.js';

/**
 * Returns the log files of one sample run. In the samples file, each log starts with a line `===
 * run/file`. The logs are synthetic but use the real system's wording.
 */
function logsOf(system: string, run: string): Map<string, string> {
  const text = readFileSync(new URL(`samples/${system}.txt`, import.meta.url), 'utf8');
  const files = text
    .split(/^=== /m)
    .slice(1)
    .map(
      (part) => [part.slice(0, part.indexOf('\n')), part.slice(part.indexOf('\n') + 1)] as const,
    );
  return new Map(files.filter(([name]) => name.startsWith(`${run}/`)));
}

async function* openLogs(files: ReadonlyMap<string, string>): AsyncGenerator<LogFile> {
  const names = distinguishingNames([...files.keys()]);
  for (const [index, [file, text]] of [...files].entries())
    yield { file, name: names[index]!, input: yieldOne(Buffer.from(text)) };
}

async function* yieldOne<T>(item: T): AsyncGenerator<T> {
  yield await Promise.resolve(item);
}

async function collectAll<T>(items: AsyncIterable<T>): Promise<T[]> {
  const collectedItems: T[] = [];
  for await (const item of items) collectedItems.push(item);
  return collectedItems;
}

async function verdictOf(system: string, run: string): Promise<string> {
  const map = builtInMap(system)!;
  const mappingResult = await mapLogs(map, openLogs(logsOf(system, run)));
  expect([...mappingResult.missingCaptureCounts]).toEqual([]);
  const traces = await collectAll(readTraces(asTraceFile(mappingResult, map), system));
  return (await checkAll(traces)).map(({ verdict }) => verdict).join();
}

describe('built-in maps', () => {
  test.each(sampleOf(4, builtInMapNames()))(
    '%s describes its purpose and its blind spots',
    (name) => {
      const { source } = builtInMap(name)!;
      expect(source).toMatchObject({
        name,
        about: expect.stringMatching(/\w/),
        blind: expect.arrayContaining([expect.any(String)]),
      });
    },
  );

  test.each(sampleOf(4, builtInMapNames()))(
    '%s has a row in the manual, labelled if experimental',
    (name) => {
      const page = new URL('../../docs/reference/built-in-maps.md', import.meta.url);
      const firstCells = readFileSync(page, 'utf8').match(/^\|[^|]*/gm)!;
      const cell = firstCells.find((text) => text.includes(`\`${name}\``));
      expect(cell?.includes('experimental')).toBe(builtInMap(name)!.source.experimental === true);
    },
  );

  describe.each(['corfu', 'etcd-raft', 'hashicorp-raft', 'phxpaxos', 'sanlock', 'scylla'])(
    '%s',
    (system) => {
      it('is detected automatically', async () => {
        for (const [file, text] of logsOf(system, 'healthy'))
          expect((await detectMap(file, Buffer.from(text)))?.name).toBe(system);
      });

      test.each(
        sampleOf(1, [
          ['healthy', 'conforms'],
          ['broken', 'unsafe'],
        ]),
      )('the %s run gets the verdict %s', async (run, verdict) =>
        expect(await verdictOf(system, run)).toBe(verdict),
      );
    },
  );
});

test('distinguishes log files with the same name by their folders', () => {
  expect(distinguishingNames(['a/n1.log', 'b/n2.log'])).toEqual(['n1.log', 'n2.log']);
  expect(distinguishingNames(['x/host1/var/s.log', 'x/host2/var/s.log', 'n.log'])).toEqual([
    'host1/var/s.log',
    'host2/var/s.log',
    'n.log',
  ]);
});
