import {
  chmodSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { MAX_ENTRIES, buildOrRestore } from './java-cache.js';

/** Says where the class for `source` came from, and checks its content. */
async function obtain(cache: string, source = 'a', duringBuild = (): unknown => undefined) {
  const output = join(temporaryFolder(), 'classes');
  let origin = 'restored';
  async function build(): Promise<void> {
    origin = 'built';
    mkdirSync(join(output, 'app'), { recursive: true });
    await setImmediate();
    duringBuild();
    writeFileSync(join(output, 'app/Main.class'), `compiled ${source}`);
  }
  await buildOrRestore(output, () => source, build, cache);
  expect(readFileSync(join(output, 'app/Main.class'), 'utf8')).toBe(`compiled ${source}`);
  return origin;
}

const entriesOf = (folder: string): string[] =>
  readdirSync(folder).map((name) => join(folder, name));

/** Unlike a folder without permissions, this also stops root. */
function unwritableFolder(): string {
  const file = join(temporaryFolder(), 'file');
  writeFileSync(file, '');
  return join(file, 'cache');
}

describe.skipIf(process.platform === 'win32')('the cache of compiled classes', () => {
  test('builds once for each input', async () => {
    const cache = join(temporaryFolder(), 'new/cache');
    const origins = [];
    for (const source of 'abab') origins.push(await obtain(cache, source));
    expect(origins).toEqual(['built', 'built', 'restored', 'restored']);
  });

  test('builds each time if its folder cannot be written', async () => {
    const cache = unwritableFolder();
    expect([await obtain(cache), await obtain(cache)]).toEqual(['built', 'built']);
  });

  test('keeps one entry of two first builds at once', async () => {
    const cache = temporaryFolder();
    expect(await Promise.all([obtain(cache), obtain(cache)])).toEqual(['built', 'built']);
    expect(entriesOf(cache)).toHaveLength(1);
    expect(await obtain(cache)).toBe('restored');
  });

  test('keeps nothing of an interrupted build', async () => {
    const cache = temporaryFolder();
    const interrupt = () => expect.unreachable('interrupted');
    await expect(obtain(cache, 'a', interrupt)).rejects.toThrow('interrupted');
    expect(entriesOf(cache)).toEqual([]);
  });

  test('keeps nothing if a source changes during the build', async () => {
    const cache = temporaryFolder();
    let source = 'a';
    const edit = () => Promise.resolve(void (source = 'b'));
    await buildOrRestore(temporaryFolder(), () => source, edit, cache);
    expect(entriesOf(cache)).toEqual([]);
  });

  const alter = (entry: string) =>
    writeFileSync(entry, readFileSync(entry, 'latin1').replace('compiled', 'tampered'), 'latin1');

  test.each<[string, (entry: string) => void]>([
    ['is empty', (entry) => truncateSync(entry)],
    ['is cut short', (entry) => truncateSync(entry, 40)],
    ['has other bytes', alter],
    ['its group can write', (entry) => chmodSync(entry, 0o620)],
    ['anyone can write', (entry) => chmodSync(entry, 0o602)],
  ])('replaces an entry that %s', async (_, damage) => {
    const cache = temporaryFolder();
    await obtain(cache);
    damage(entriesOf(cache)[0]!);
    expect([await obtain(cache), await obtain(cache)]).toEqual(['built', 'restored']);
  });

  test("ignores another user's entry", async () => {
    const cache = temporaryFolder();
    await obtain(cache);
    const otherUser = process.geteuid!() + 1;
    const spy = vi.spyOn(process, 'geteuid').mockReturnValue(otherUser);
    onTestFinished(() => spy.mockRestore());
    expect(await obtain(cache)).toBe('built');
  });

  test("ignores an entry under another's name", async () => {
    const [cache, other] = [temporaryFolder(), temporaryFolder()];
    await Promise.all([obtain(cache, 'a'), obtain(other, 'b')]);
    renameSync(entriesOf(other)[0]!, entriesOf(cache)[0]!);
    expect(await obtain(cache, 'a')).toBe('built');
  });

  test('removes unfinished entries, and those that were used least recently', async () => {
    const cache = temporaryFolder();
    await obtain(cache, 'used');
    await obtain(cache, 'unused');
    writeFileSync(join(cache, 'unfinished'), '');
    for (const entry of entriesOf(cache)) utimesSync(entry, 1, 1);
    await obtain(cache, 'used');
    for (let count = 1; count < MAX_ENTRIES; count++) await obtain(cache, String(count));
    expect(entriesOf(cache)).toHaveLength(MAX_ENTRIES);
    expect(readdirSync(cache)).not.toContain('unfinished');
    expect(await obtain(cache, 'used')).toBe('restored');
    expect(await obtain(cache, 'unused')).toBe('built');
  });
});
