/**
 * Reads which release of its language a project asks for. Only digits and dots are taken from its
 * files, so a result needs no quoting, and a file that cannot be understood declares nothing.
 */

import { findProjectFiles, type ProjectFile } from './project.js';
import { newerOf, olderOf } from './releases.js';

interface Pin {
  readonly release: string;
  /** The path in the repository of the declaring file, if CI's tools can read that file too. */
  readonly file?: string;
}

export interface DeclaredVersions {
  /** The release with which the project is developed. */
  readonly pinned?: Pin | undefined;
  /** The oldest release that can build the project. */
  readonly oldest?: string | undefined;
  /** The newest release that can build it. */
  readonly newest?: string | undefined;
}

/** Each pattern captures the release at the start of a version, and so omits the patch number. */
const PYTHON_RELEASE = /^(?:c?python[-@])?([23]\.\d{1,2})(?!\d)/;
const GO_RELEASE = /^(?:go)?(1\.\d{1,2})(?!\d)/;
const RUST_RELEASE = /^(1\.\d{1,3})(?!\d)/;
const JAVA_RELEASE = /^(?:[a-z]\w*-)*(?:1\.)?([1-9]\d?)(?!\d)/;
const NODE_RELEASE = /^[v^~>= ]*([1-9]\d)(?!\d)/;

/** Returns the first capture of the first pattern that matches the text. */
const capture = (text: string | undefined, ...patterns: RegExp[]): string | undefined =>
  patterns.map((pattern) => pattern.exec(text ?? '')?.[1]).find((found) => found !== undefined);

/** Returns the first result that `read` has for one of the named files, the nearest file first. */
const readFirst = <T>(
  folder: string,
  names: readonly string[],
  read: (file: ProjectFile) => T | undefined,
): T | undefined =>
  findProjectFiles(folder, names)
    .map(read)
    .find((result) => result !== undefined);

const pin = (release: string | undefined, file?: string): Pin | undefined =>
  release === undefined ? undefined : { release, ...(file !== undefined && { file }) };

/** Reads a file such as `.python-version`. The setup actions agree with us on a bare number. */
const pinOfVersionFile = (folder: string, names: string[], release: RegExp): Pin | undefined =>
  readFirst(folder, names, ({ path, text }) =>
    pin(
      capture(capture(text, /^[ \t]*([^#\s]\S*)/m), release),
      /^\d+(?:\.\d+){0,2}\s*$/.test(text) ? path : undefined,
    ),
  );

/** Reads the files of asdf, mise and SDKMAN, which have a line for each tool. */
function pinOfToolList(folder: string, tool: string, release: RegExp): Pin | undefined {
  const line = new RegExp(`^(?:${tool})[ \\t=]+["'[]*(\\S+)`, 'm');
  return readFirst(folder, ['.tool-versions', 'mise.toml', '.mise.toml', '.sdkmanrc'], ({ text }) =>
    pin(capture(capture(text, line), release)),
  );
}

/** Interprets a requirement such as `>=3.10,<3.13`, in the notation of pip or of Poetry. */
function pythonBounds(requirement: string): DeclaredVersions {
  const lower: string[] = [];
  const upper: string[] = [];
  for (const clause of requirement.replaceAll(' ', '').split(',')) {
    const [, operator, minor, patch] =
      /^([<>=~^]*)3\.(\d{1,2})(?!\d)(\.[\d*]+)?/.exec(clause) ?? [];
    if (operator === undefined) continue;
    if (operator.startsWith('<')) {
      // CI installs the latest patch, which such a bound excludes.
      upper.push(`3.${Math.max(Number(minor) - 1, 0)}`);
      continue;
    }
    lower.push(`3.${minor}`);
    const isOpen = /^[>^]/.test(operator) || (operator === '~=' && patch === undefined);
    if (!isOpen) upper.push(`3.${minor}`);
  }
  return {
    oldest: lower.length === 0 ? undefined : lower.reduce(newerOf),
    newest: upper.length === 0 ? undefined : upper.reduce(olderOf),
  };
}

const PYTHON_REQUIREMENTS = [
  /\b(?:requires-python|python_requires) *= *["']?([^"'\n]*)/,
  /^python(?:_version|_full_version)? *= *["']([^"'\n]*)/m,
];

export function declaredPython(folder: string): DeclaredVersions {
  const requirement = readFirst(
    folder,
    ['pyproject.toml', 'setup.cfg', 'setup.py', 'Pipfile'],
    // The python_version under [tool.mypy] is that of the type check.
    ({ text }) => capture(text.replace(/^\[tool\.mypy\][^[]*|#.*/gm, ''), ...PYTHON_REQUIREMENTS),
  );
  return {
    pinned:
      pinOfVersionFile(folder, ['.python-version'], PYTHON_RELEASE) ??
      pinOfToolList(folder, 'python', PYTHON_RELEASE),
    ...pythonBounds(requirement ?? ''),
  };
}

export function declaredGo(folder: string): DeclaredVersions {
  // A workspace's version replaces those of its modules.
  const [module] = ['go.work', 'go.mod'].flatMap((name) => findProjectFiles(folder, [name]));
  const oldest = capture(capture(module?.text, /^go (\S+)/m), GO_RELEASE);
  const toolchain = capture(capture(module?.text, /^toolchain (\S+)/m), GO_RELEASE);
  return {
    pinned:
      pinOfVersionFile(folder, ['.go-version'], GO_RELEASE) ??
      pinOfToolList(folder, 'golang|go', GO_RELEASE) ??
      pin(toolchain ?? oldest, module?.path),
    oldest,
  };
}

/** A channel such as `nightly` has no number, and counts as the `current` release. */
export function declaredRust(folder: string, current: string): DeclaredVersions {
  const toolchain = readFirst(folder, ['rust-toolchain', 'rust-toolchain.toml'], (file) => {
    const channel = capture(file.text, /\bchannel *= *["']([^"'\n]*)/, /^([\w.-]+)\s*$/);
    const isNamed = /^(?:stable|beta|nightly)\b/.test(channel ?? '');
    return pin(isNamed ? current : capture(channel, RUST_RELEASE), file.path);
  });
  return {
    pinned: toolchain ?? pinOfToolList(folder, 'rust', RUST_RELEASE),
    oldest: readFirst(folder, ['Cargo.toml'], ({ text }) =>
      capture(capture(text, /^rust-version *= *["'](.*)/m), RUST_RELEASE),
    ),
  };
}

/** These name the release, from the one that overrides all others to Spring Boot's property. */
const MAVEN_ELEMENTS = [
  'release',
  'maven.compiler.release',
  'target',
  'maven.compiler.target',
  'source',
  'maven.compiler.source',
  'java.version',
];

/** The POMs of the enclosing folders count as the parents. */
function mavenRelease(folder: string): string | undefined {
  const poms = findProjectFiles(folder, ['pom.xml'])
    .map(({ text }) => text.replaceAll(/<!--[^]*?(?:-->|$)/g, ''))
    .join('\n');
  const valuesOf = (element: string): string[] =>
    [...poms.matchAll(new RegExp(`<${RegExp.escape(element)}>([^<]*)<`, 'g'))].map(([, value]) =>
      value!.trim(),
    );
  const expand = (value: string, seen: readonly string[] = []): string => {
    const property = capture(value, /^\$\{(.*)\}$/);
    if (property === undefined || seen.includes(property)) return value;
    return expand(valuesOf(property)[0] ?? '', [...seen, property]);
  };
  return MAVEN_ELEMENTS.flatMap(valuesOf)
    .map((value) => capture(expand(value), /^(?:1\.)?([1-9]\d?)$/))
    .find((release) => release !== undefined);
}

const GRADLE_SETTINGS = [
  /\b(?:JavaLanguageVersion\.of|jvmToolchain)\( *["']?([1-9]\d?)\b/,
  /\brelease(?: *= *|\.set\()([1-9]\d?)\b/,
  /\b(?:target|source)Compatibility[ =]+(?:JavaVersion\.(?:VERSION_|toVersion\())?["']?(?:1[._])?([1-9]\d?)\b/,
];

const gradleRelease = (folder: string): string | undefined =>
  readFirst(folder, ['build.gradle.kts', 'build.gradle'], ({ text }) =>
    capture(text.replaceAll(/\/\/.*/g, ''), ...GRADLE_SETTINGS),
  );

/** A Gradle that is older than the first version runs on no long-term JDK after the second. */
const GRADLE_LIMITS = [
  ['8.5', '17'],
  ['9.1', '21'],
] as const;

function newestJdkOfGradle(folder: string): string | undefined {
  const wrapper = 'gradle/wrapper/gradle-wrapper.properties';
  const gradle = readFirst(folder, [wrapper], ({ text }) => capture(text, /gradle-(\d+\.\d+)/));
  if (gradle === undefined) return undefined;
  return GRADLE_LIMITS.find(([limit]) => newerOf(gradle, limit) !== gradle)?.[1];
}

export function declaredJava(folder: string): DeclaredVersions {
  const oldest = mavenRelease(folder) ?? gradleRelease(folder);
  return {
    pinned:
      pinOfVersionFile(folder, ['.java-version'], JAVA_RELEASE) ??
      pinOfToolList(folder, 'java', JAVA_RELEASE) ??
      // A build's plugins often fail on a JDK that is newer than its own release.
      pin(oldest),
    oldest,
    newest: newestJdkOfGradle(folder),
  };
}

export const declaredNode = (folder: string): DeclaredVersions => ({
  pinned:
    pinOfVersionFile(folder, ['.nvmrc', '.node-version'], NODE_RELEASE) ??
    pinOfToolList(folder, 'nodejs|node', NODE_RELEASE),
  oldest: readFirst(folder, ['package.json'], ({ text }) =>
    capture(capture(text, /"engines"\s*:\s*\{[^}]*"node"\s*:\s*"([^"]*)/), NODE_RELEASE),
  ),
});
