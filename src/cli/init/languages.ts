/** The languages that there is something to start from in: what tells a project in one, which files it gets, and how they are run. */
import { join } from 'node:path';
import { hasAny, hasFile, packagesOf, testFolder, textIn } from './project.js';

export const KINDS = ['logs', 'acceptor'] as const;
export type Kind = (typeof KINDS)[number];

export interface Starter {
  /** What is written: where from, in our folder `conformance`, and where to, in the project. */
  readonly files: readonly (readonly [from: string, to: string])[];
  /** Changes the text for this project. */
  readonly fit?: (text: string) => string;
  /** Commands of a shell, in the folder of the project; `paxcheck` stands for what starts us. */
  readonly run: readonly string[];
}

export interface Language {
  readonly isIn: (folder: string) => boolean;
  /** Less sure: asked only where no language is in the folder. */
  readonly mayBeIn?: (folder: string) => boolean;
  /** Undefined: there is none. */
  readonly logs?: (folder: string) => Starter;
  readonly acceptor: Starter;
}

const adapter = (file: string, to: string, ...run: string[]): Starter => ({
  files: [[`adapters/${file}`, to]],
  run,
});

/** A logger and its test, side by side where the tests are. */
function besideTests(
  folder: string,
  isTest: RegExp,
  from: string,
  [logger, test]: readonly [string, string],
  run: string,
  fit?: Starter['fit'],
): Starter {
  const to = (file: string): string => join(testFolder(folder, isTest), file).replaceAll('\\', '/');
  return {
    files: [logger, test].map((file) => [`starters/${from}/${file}`, to(file)] as const),
    run: [`${run} ${to(test)}`],
    ...(fit !== undefined && { fit }),
  };
}

/** The same files from the folder of the starter on. */
const asTheyLie = (from: string, files: readonly string[], ...run: string[]): Starter => ({
  files: files.map((file) => [`starters/${from}/${file}`, file] as const),
  run,
});

const SCRIPT_TEST = /\.(test|spec)\.[cm]?[jt]sx?$/;

function typescript(folder: string): Starter {
  const packages = packagesOf(folder);
  const files = ['paxos-trace.ts', 'paxos-trace.test.ts'] as const;
  if (packages.has('vitest') || !packages.has('jest')) {
    const starter = besideTests(folder, SCRIPT_TEST, 'typescript', files, 'npx vitest run');
    return packages.has('vitest')
      ? starter
      : { ...starter, run: ['npm install --save-dev vitest', ...starter.run] };
  }
  // Jest finds the test, too, and what compiles for it looks for no .ts where .js is written.
  return besideTests(folder, SCRIPT_TEST, 'typescript', files, 'npx jest', (text) =>
    text.replace("'vitest'", "'@jest/globals'").replaceAll("'./paxos-trace.js'", "'./paxos-trace'"),
  );
}

function javaTest(folder: string): string {
  const tool =
    [
      ['mvnw', './mvnw'],
      ['pom.xml', 'mvn'],
      ['gradlew', './gradlew'],
    ].find(([file]) => hasAny(folder, [file!]))?.[1] ?? 'gradle';
  return tool.endsWith('mvn') || tool.endsWith('mvnw')
    ? `${tool} test -Dtest=PaxosTraceTest`
    : `${tool} test --tests PaxosTraceTest`;
}

const hasTypeScript = (folder: string): boolean =>
  hasAny(folder, ['package.json']) &&
  (hasAny(folder, ['tsconfig.json']) ||
    ['vitest', 'typescript'].some((name) => packagesOf(folder).has(name)));

export const LANGUAGES: Readonly<Record<string, Language>> = {
  python: {
    isIn: (folder) =>
      hasAny(folder, [
        'pyproject.toml',
        'setup.py',
        'setup.cfg',
        'requirements.txt',
        'pytest.ini',
        'tox.ini',
        'Pipfile',
      ]),
    mayBeIn: (folder) => hasFile(folder, /\.py$/),
    logs: (folder) =>
      besideTests(
        folder,
        /(^|[/\\])test_[^/\\]*\.py$|_test\.py$/,
        'python',
        ['paxos_trace.py', 'test_paxos_trace.py'],
        'pytest',
      ),
    acceptor: adapter(
      'python/acceptor.py',
      'paxcheck/acceptor.py',
      'paxcheck drive -- python3 paxcheck/acceptor.py',
    ),
  },
  go: {
    isIn: (folder) => hasAny(folder, ['go.mod']),
    logs: () =>
      asTheyLie('go', ['paxostrace/trace.go', 'paxostrace/trace_test.go'], 'go test ./paxostrace'),
    acceptor: adapter(
      'go/acceptor.go',
      'paxcheck/acceptor.go',
      'go build -o paxcheck/acceptor ./paxcheck',
      'paxcheck drive -- paxcheck/acceptor',
    ),
  },
  rust: {
    // A workspace alone has no tests.
    isIn: (folder) => /^\s*\[package\]/m.test(textIn(folder, 'Cargo.toml') ?? ''),
    logs: () =>
      asTheyLie(
        'rust',
        ['src/paxos_trace.rs', 'tests/paxos_trace.rs'],
        'cargo test --test paxos_trace',
      ),
    acceptor: adapter(
      'rust/acceptor.rs',
      'examples/acceptor.rs',
      'cargo build --example acceptor',
      'paxcheck drive -- target/debug/examples/acceptor',
    ),
  },
  java: {
    isIn: (folder) =>
      hasAny(folder, ['build.gradle', 'build.gradle.kts']) ||
      /^(?![^]*<packaging>\s*pom\s*<)[^]/.test(textIn(folder, 'pom.xml') ?? ''),
    logs: (folder) =>
      asTheyLie(
        'java',
        [
          'src/main/java/paxostrace/PaxosTrace.java',
          'src/test/java/paxostrace/PaxosTraceTest.java',
        ],
        javaTest(folder),
      ),
    acceptor: adapter(
      'java/Acceptor.java',
      'paxcheck/Acceptor.java',
      'javac -d paxcheck paxcheck/Acceptor.java',
      'paxcheck drive -- java -cp paxcheck Acceptor',
    ),
  },
  typescript: {
    isIn: hasTypeScript,
    logs: typescript,
    acceptor: adapter(
      'typescript/acceptor.ts',
      'paxcheck/acceptor.mts',
      'paxcheck drive -- node paxcheck/acceptor.mts',
    ),
  },
  javascript: {
    isIn: (folder) => hasAny(folder, ['package.json']),
    logs: (folder) =>
      besideTests(
        folder,
        SCRIPT_TEST,
        'javascript',
        ['paxos-trace.mjs', 'paxos-trace-test.mjs'],
        'node --test',
      ),
    acceptor: adapter(
      'javascript/acceptor.mjs',
      'paxcheck/acceptor.mjs',
      'paxcheck drive -- node paxcheck/acceptor.mjs',
    ),
  },
  c: {
    isIn: (folder) => hasAny(folder, ['CMakeLists.txt']),
    acceptor: adapter(
      'c/acceptor.c',
      'paxcheck/acceptor.c',
      'cc -O2 -o paxcheck/acceptor paxcheck/acceptor.c',
      'paxcheck drive -- paxcheck/acceptor',
    ),
  },
};

/** Those that there is a starter of this kind for. */
export const languagesFor = (kind: Kind): string[] =>
  Object.keys(LANGUAGES).filter((name) => LANGUAGES[name]![kind] !== undefined);

/** The languages of a project. `npm install` leaves a package.json in any folder: it says nothing where another language is. */
export function languagesIn(folder: string, kind: Kind): string[] {
  const found = languagesFor(kind).filter((name) => LANGUAGES[name]!.isIn(folder));
  if (found.length === 0)
    return languagesFor(kind).filter((name) => LANGUAGES[name]!.mayBeIn?.(folder) === true);
  return found.length > 1 ? found.filter((name) => name !== 'javascript') : found;
}
