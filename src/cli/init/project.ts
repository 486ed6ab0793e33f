/** Inspects the user's project: its files and dependencies, its test folder and its CI service. */

import { existsSync, readFileSync, readdirSync, statSync, type Dirent } from 'node:fs';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { isMacMetadata } from '../../base/mac-metadata.js';

/** Returns the text of a file in the folder, or undefined if it is missing or unreadable. */
export function readProjectFile(folder: string, file: string): string | undefined {
  const path = join(folder, file);
  try {
    return statSync(path).isFile() ? readFileSync(path, 'utf8') : undefined;
  } catch {
    // The project's own tools will report a file that they need.
    return undefined;
  }
}

export const hasAnyFile = (folder: string, files: readonly string[]): boolean =>
  files.some((file) => existsSync(join(folder, file)));

export const mentions = (folder: string, files: readonly string[], word: string): boolean =>
  files.some((file) => readProjectFile(folder, file)?.includes(word));

/** These folders hold dependencies or build output. */
const FOREIGN_FOLDER =
  /^(\..*|__pycache__|node_modules|vendor|third[-_]party|site-packages|build|dist|target)$/;
const MAX_LISTED_FOLDERS = 2000;

function readFolder(path: string): Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true }).filter(({ name }) => !isMacMetadata(name));
  } catch {
    // An unreadable folder says nothing about the project's language.
    return [];
  }
}

/** Returns the paths of the project's own files, those nearest to its folder first. */
export function listProjectFiles(folder: string): string[] {
  const files: string[] = [];
  const folders = [folder];
  for (const parent of folders)
    for (const entry of readFolder(parent)) {
      const path = join(parent, entry.name);
      if (!entry.isDirectory()) files.push(path);
      else if (!FOREIGN_FOLDER.test(entry.name) && folders.length < MAX_LISTED_FOLDERS)
        folders.push(path);
    }
  return files;
}

/** Returns the nearest folder, from this one upwards, that contains the file. */
function enclosingFolderWith(file: string, folder: string): string | undefined {
  const path = resolve(folder);
  if (existsSync(join(path, file))) return path;
  return dirname(path) === path ? undefined : enclosingFolderWith(file, dirname(path));
}

/** Returns the root of the Go module that the folder belongs to, or undefined. */
export const goModuleOf = (folder: string): string | undefined =>
  enclosingFolderWith('go.mod', folder);

/** Returns the path from one folder to another, with forward slashes on every platform. */
export const posixPathBetween = (from: string, to: string): string =>
  posix.join(...relative(from, to).split(sep));

interface PackageJson {
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly packageManager?: unknown;
  readonly scripts?: { readonly test?: string; readonly build?: string };
}

export function readPackageJson(folder: string): PackageJson {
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
  const root = enclosingFolderWith('.git', folder) ?? resolve(folder);
  return { root, relativePath: posixPathBetween(root, folder) };
}

export interface ProjectFile {
  /** The file's path, relative to the root of the repository. */
  readonly path: string;
  readonly text: string;
}

/** Returns the named files of the folder, then those of each enclosing folder in its repository. */
export function findProjectFiles(folder: string, names: readonly string[]): ProjectFile[] {
  const { root, relativePath } = repositoryOf(folder);
  const own = names.flatMap((name) => {
    const text = readProjectFile(folder, name);
    return text === undefined ? [] : [{ path: posix.join(relativePath, name), text }];
  });
  const path = resolve(folder);
  return path === root ? own : [...own, ...findProjectFiles(dirname(path), names)];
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
