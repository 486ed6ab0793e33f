/** What a folder of somebody else's tells of itself: its language, where its tests are, who runs them. */
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';

/** The text of a file of the folder; undefined if there is none. */
export function textIn(folder: string, file: string): string | undefined {
  const path = join(folder, file);
  return statSync(path, { throwIfNoEntry: false })?.isFile()
    ? readFileSync(path, 'utf8')
    : undefined;
}

export const hasAny = (folder: string, files: readonly string[]): boolean =>
  files.some((file) => existsSync(join(folder, file)));

/** Whether a file of such a name is in the folder, or in one right below it. */
export function hasFile(folder: string, name: RegExp): boolean {
  const entries = readdirSync(folder, { withFileTypes: true });
  const below = entries.filter(
    (entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules',
  );
  return [
    entries,
    ...below.map((entry) => readdirSync(join(folder, entry.name), { withFileTypes: true })),
  ].some((files) => files.some((file) => file.isFile() && name.test(file.name)));
}

/** The names of the packages that package.json asks for. */
export function packagesOf(folder: string): ReadonlySet<string> {
  const names = new Set<string>();
  try {
    const { dependencies, devDependencies } = JSON.parse(
      textIn(folder, 'package.json') ?? '{}',
    ) as { dependencies?: object; devDependencies?: object };
    for (const name of Object.keys({ ...dependencies, ...devDependencies })) names.add(name);
  } catch {
    // npm will say what is wrong with it.
  }
  return names;
}

/** Where the tests are that match: what runs them may look nowhere else. With slashes, '' for the folder itself. */
export function testFolder(folder: string, isTest: RegExp): string {
  const folders = ['tests', 'test', 'src'].filter((name) =>
    statSync(join(folder, name), { throwIfNoEntry: false })?.isDirectory(),
  );
  const withTests = folders.find((name) =>
    readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' }).some((path) =>
      isTest.test(path),
    ),
  );
  return withTests ?? folders.find((name) => name !== 'src') ?? '';
}

/** The folder above with the repository, and the way from there to this one. */
export function repositoryOf(folder: string): { root: string; below: string } {
  const names: string[] = [];
  for (let root = resolve(folder); ; root = dirname(root)) {
    if (existsSync(join(root, '.git'))) return { root, below: posix.join(...names) };
    if (dirname(root) === root) return { root: resolve(folder), below: '.' };
    names.unshift(root.slice(dirname(root).length).replace(/^[/\\]/, ''));
  }
}

export const SERVICES = ['github', 'gitlab'] as const;
export type Service = (typeof SERVICES)[number];

/** Who runs the tests of a repository; undefined if nothing there tells. */
export function serviceOf(root: string): Service | undefined {
  if (hasAny(root, ['.gitlab-ci.yml'])) return 'gitlab';
  if (hasAny(root, ['.github'])) return 'github';
  const remotes = textIn(root, '.git/config') ?? '';
  return SERVICES.find((name) => remotes.includes(`${name}.`));
}
