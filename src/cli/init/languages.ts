/**
 * The languages for which `paxcheck init` has a starter (a set of template files). For each
 * language: how to detect a project, which files to copy, and how to run them.
 */
import { join } from 'node:path';
import {
  hasAnyFile,
  hasFile,
  hasTestScript,
  dependenciesOf,
  testFolder,
  readProjectFile,
} from './project.js';

export const STARTER_KINDS = ['logs', 'acceptor'] as const;
export type StarterKind = (typeof STARTER_KINDS)[number];

export interface Starter {
  /**
   * The files to copy: each source path under paxcheck's `conformance` folder, and its target path
   * in the project.
   */
  readonly files: readonly (readonly [from: string, to: string])[];
  /** Adapts a file's text to the project. */
  readonly adaptText?: (text: string) => string;
  /**
   * Shell commands to run in the project folder. `paxcheck` is a placeholder for the actual
   * invocation.
   */
  readonly run: readonly string[];
  /** Shell commands that run all of the project's tests in CI. Adapters have none. */
  readonly allTests?: readonly string[];
}

export interface Language {
  readonly isUsedIn: (folder: string) => boolean;
  /**
   * A less reliable way to detect that a project uses this language. It is tried only if `isUsedIn`
   * matches no language, or only a package.json that installs nothing but paxcheck.
   */
  readonly mayBeUsedIn?: (folder: string) => boolean;
  /**
   * Returns the template files for trace logging in this language. The property is absent if the
   * language has no such template.
   */
  readonly logs?: (folder: string) => Starter;
  readonly acceptor: Starter;
}

const adapterStarter = (file: string, targetPath: string, ...run: string[]): Starter => ({
  files: [[`adapters/${file}`, targetPath]],
  run,
});

/** Returns the path of `file` in the project's test folder. */
const inTestFolder = (folder: string, testFilePattern: RegExp, file: string): string =>
  join(testFolder(folder, testFilePattern), file).replaceAll('\\', '/');

function pythonStarter(folder: string): Starter {
  const pathOf = (file: string): string =>
    inTestFolder(folder, /(^|[/\\])test_[^/\\]*\.py$|_test\.py$/, file);
  const testPath = pathOf('test_paxos_trace.py');
  return {
    files: [
      ['starters/python/paxos_trace.py', pathOf('paxos_trace.py')],
      // The template is not named test_*.py, so that pytest never collects it from node_modules.
      ['starters/python/sample.py', testPath],
    ],
    run: [`pytest ${testPath}`],
    allTests: ['python3 -m pytest'],
  };
}

const SCRIPT_TEST_PATTERN = /\.(test|spec)\.[cm]?[jt]sx?$/;

/** Returns the starter for JavaScript or TypeScript. `runner` is the command that runs test files. */
function scriptStarter(
  folder: string,
  starterName: string,
  [logger, test]: readonly [string, string],
  runner: string,
): Starter {
  const pathOf = (file: string): string => inTestFolder(folder, SCRIPT_TEST_PATTERN, file);
  return {
    files: [logger, test].map((file) => [`starters/${starterName}/${file}`, pathOf(file)] as const),
    run: [`${runner} ${pathOf(test)}`],
    allTests: [hasTestScript(folder) ? 'npm test' : runner],
  };
}

/**
 * Returns a starter (a set of template files) whose files have the same relative paths in the
 * project as in the template folder.
 */
const starterWithSameLayout = (
  starterName: string,
  files: readonly string[],
  sampleTest: string,
  allTests: string,
): Starter => ({
  files: files.map((file) => [`starters/${starterName}/${file}`, file] as const),
  run: [sampleTest],
  allTests: [allTests],
});

function typescriptStarter(folder: string): Starter {
  const packages = dependenciesOf(folder);
  const files = ['paxos-trace.ts', 'paxos-trace.test.ts'] as const;
  if (packages.has('vitest') || !packages.has('jest')) {
    const starter = scriptStarter(folder, 'typescript', files, 'npx vitest run');
    return packages.has('vitest')
      ? starter
      : { ...starter, run: ['npm install --save-dev vitest', ...starter.run] };
  }
  // Adapt the Vitest template for Jest. Jest's compilers do not resolve a .js import to a .ts file,
  // so the extension is dropped.
  return {
    ...scriptStarter(folder, 'typescript', files, 'npx jest'),
    adaptText: (text) =>
      text
        .replace("'vitest'", "'@jest/globals'")
        .replaceAll("'./paxos-trace.js'", "'./paxos-trace'"),
  };
}

function javaStarter(folder: string): Starter {
  const tool =
    [
      ['mvnw', './mvnw'],
      ['pom.xml', 'mvn'],
      ['gradlew', './gradlew'],
    ].find(([file]) => hasAnyFile(folder, [file!]))?.[1] ?? 'gradle';
  const testFilter = tool.includes('mvn') ? '-Dtest=PaxosTraceTest' : '--tests PaxosTraceTest';
  return starterWithSameLayout(
    'java',
    ['src/main/java/paxostrace/PaxosTrace.java', 'src/test/java/paxostrace/PaxosTraceTest.java'],
    `${tool} test ${testFilter}`,
    `${tool} test`,
  );
}

const hasTypeScript = (folder: string): boolean =>
  hasAnyFile(folder, ['package.json']) &&
  (hasAnyFile(folder, ['tsconfig.json']) ||
    ['vitest', 'typescript'].some((name) => dependenciesOf(folder).has(name)));

export const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    isUsedIn: (folder) =>
      hasAnyFile(folder, [
        'pyproject.toml',
        'setup.py',
        'setup.cfg',
        'requirements.txt',
        'pytest.ini',
        'tox.ini',
        'Pipfile',
      ]),
    mayBeUsedIn: (folder) => hasFile(folder, /\.py$/),
    logs: pythonStarter,
    acceptor: adapterStarter(
      'python/acceptor.py',
      'paxcheck/acceptor.py',
      'paxcheck drive -- python3 paxcheck/acceptor.py',
    ),
  },
  go: {
    isUsedIn: (folder) => hasAnyFile(folder, ['go.mod']),
    logs: () =>
      starterWithSameLayout(
        'go',
        ['paxostrace/trace.go', 'paxostrace/trace_test.go'],
        'go test ./paxostrace',
        // A cached test result would write no trace.
        'go test -count=1 ./...',
      ),
    acceptor: adapterStarter(
      'go/acceptor.go',
      'paxcheck/acceptor.go',
      'go build -o paxcheck/acceptor ./paxcheck',
      'paxcheck drive -- paxcheck/acceptor',
    ),
  },
  rust: {
    // A Cargo workspace without a package has no tests.
    isUsedIn: (folder) => /^\s*\[package\]/m.test(readProjectFile(folder, 'Cargo.toml') ?? ''),
    logs: () =>
      starterWithSameLayout(
        'rust',
        ['src/paxos_trace.rs', 'tests/paxos_trace.rs'],
        'cargo test --test paxos_trace',
        'cargo test',
      ),
    acceptor: adapterStarter(
      'rust/acceptor.rs',
      'examples/acceptor.rs',
      'cargo build --example acceptor',
      'paxcheck drive -- target/debug/examples/acceptor',
    ),
  },
  java: {
    isUsedIn: (folder) =>
      hasAnyFile(folder, ['build.gradle', 'build.gradle.kts']) ||
      /^(?![^]*<packaging>\s*pom\s*<)[^]/.test(readProjectFile(folder, 'pom.xml') ?? ''),
    logs: javaStarter,
    acceptor: adapterStarter(
      'java/Acceptor.java',
      'paxcheck/Acceptor.java',
      'javac -d paxcheck paxcheck/Acceptor.java',
      'paxcheck drive -- java -cp paxcheck Acceptor',
    ),
  },
  typescript: {
    isUsedIn: hasTypeScript,
    logs: typescriptStarter,
    acceptor: adapterStarter(
      'typescript/acceptor.ts',
      'paxcheck/acceptor.mts',
      'paxcheck drive -- node paxcheck/acceptor.mts',
    ),
  },
  javascript: {
    isUsedIn: (folder) => hasAnyFile(folder, ['package.json']),
    logs: (folder) =>
      scriptStarter(
        folder,
        'javascript',
        ['paxos-trace.mjs', 'paxos-trace-test.mjs'],
        'node --test',
      ),
    acceptor: adapterStarter(
      'javascript/acceptor.mjs',
      'paxcheck/acceptor.mjs',
      'paxcheck drive -- node paxcheck/acceptor.mjs',
    ),
  },
  c: {
    isUsedIn: (folder) => hasAnyFile(folder, ['CMakeLists.txt']),
    acceptor: adapterStarter(
      'c/acceptor.c',
      'paxcheck/acceptor.c',
      'cc -O2 -o paxcheck/acceptor paxcheck/acceptor.c',
      'paxcheck drive -- paxcheck/acceptor',
    ),
  },
};

/** Returns the languages that have template files of the given kind (`logs` or `acceptor`). */
export const languagesFor = (kind: StarterKind): string[] =>
  Object.keys(LANGUAGES).filter((name) => LANGUAGES[name]![kind] !== undefined);

/**
 * Detects a project's languages. JavaScript is ignored if there is another language, because `npm
 * install` creates a package.json in any folder.
 */
export function detectLanguages(folder: string, kind: StarterKind): string[] {
  const detectedLanguages = languagesFor(kind).filter((name) => LANGUAGES[name]!.isUsedIn(folder));
  const installsOnlyPaxcheck =
    detectedLanguages.join() === 'javascript' &&
    [...dependenciesOf(folder).keys()].join() === 'paxcheck' &&
    !hasTestScript(folder);
  if (detectedLanguages.length === 0 || installsOnlyPaxcheck) {
    const guesses = languagesFor(kind).filter(
      (name) => LANGUAGES[name]!.mayBeUsedIn?.(folder) === true,
    );
    if (guesses.length > 0) return guesses;
  }
  return detectedLanguages.length > 1
    ? detectedLanguages.filter((name) => name !== 'javascript')
    : detectedLanguages;
}
