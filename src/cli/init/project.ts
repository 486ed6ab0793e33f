/** Inspects the user's project: its files and dependencies, its test folder and its CI service. */
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';

/** Returns the text of a file in the folder, or undefined if it does not exist. */
export function readProjectFile(folder: string, file: string): string | undefined {
  const path = join(folder, file);
  return statSync(path, { throwIfNoEntry: false })?.isFile()
    ? readFileSync(path, 'utf8')
    : undefined;
}

export const hasAnyFile = (folder: string, files: readonly string[]): boolean =>
  files.some((file) => existsSync(join(folder, file)));

/**
 * Returns true if the name of a file in the folder, or in one of its direct subfolders, matches the
 * pattern.
 */
export function hasFile(folder: string, namePattern: RegExp): boolean {
  const entries = readdirSync(folder, { withFileTypes: true });
  const subfolders = entries.filter(
    (entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules',
  );
  return [
    entries,
    ...subfolders.map((entry) => readdirSync(join(folder, entry.name), { withFileTypes: true })),
  ].some((files) => files.some((file) => file.isFile() && namePattern.test(file.name)));
}

interface PackageJson {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly scripts?: { readonly test?: string };
}

function readPackageJson(folder: string): PackageJson {
  try {
    return (
      (JSON.parse(readProjectFile(folder, 'package.json') ?? '{}') as PackageJson | null) ?? {}
    );
  } catch {
    // Ignore an invalid package.json; npm will report it.
    return {};
  }
}

/** Returns the version or source of each dependency and devDependency in package.json. */
export function dependenciesOf(folder: string): ReadonlyMap<string, string> {
  const { dependencies, devDependencies } = readPackageJson(folder);
  return new Map(Object.entries({ ...dependencies, ...devDependencies }));
}

export const npmInstallCommand = (folder: string): string =>
  hasAnyFile(folder, ['package-lock.json']) ? 'npm ci' : 'npm install';

/** Returns true if package.json has a test script other than the placeholder of `npm init`. */
export function hasTestScript(folder: string): boolean {
  const script = readPackageJson(folder).scripts?.test;
  return typeof script === 'string' && !script.includes('no test specified');
}

/**
 * Returns the subfolder that holds the project's tests, or '' for the project folder itself. A new
 * test must go there, because the test runner may not look anywhere else.
 */
export function testFolder(folder: string, testFilePattern: RegExp): string {
  const folders = ['tests', 'test', 'src'].filter((name) =>
    statSync(join(folder, name), { throwIfNoEntry: false })?.isDirectory(),
  );
  const folderWithTests = folders.find((name) =>
    readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' }).some((path) =>
      testFilePattern.test(path),
    ),
  );
  return folderWithTests ?? folders.find((name) => name !== 'src') ?? '';
}

/** Returns the root of the enclosing git repository and the folder's path relative to it. */
export function repositoryOf(folder: string): { root: string; relativePath: string } {
  const names: string[] = [];
  for (let root = resolve(folder); ; root = dirname(root)) {
    if (existsSync(join(root, '.git'))) return { root, relativePath: posix.join(...names) };
    if (dirname(root) === root) return { root: resolve(folder), relativePath: '.' };
    names.unshift(root.slice(dirname(root).length).replace(/^[/\\]/, ''));
  }
}

export const CI_SERVICES = ['github', 'gitlab'] as const;
export type CiService = (typeof CI_SERVICES)[number];

/** Detects the repository's CI service, or returns undefined. */
export function detectCiService(root: string): CiService | undefined {
  if (hasAnyFile(root, ['.gitlab-ci.yml'])) return 'gitlab';
  if (hasAnyFile(root, ['.github'])) return 'github';
  const gitConfig = readProjectFile(root, '.git/config') ?? '';
  return CI_SERVICES.find((name) => gitConfig.includes(`${name}.`));
}
