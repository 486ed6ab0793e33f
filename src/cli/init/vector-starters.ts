/** The vector runner of each language: where its files go, what it depends on, and how to run it. */

import { packageManagerOf } from './package-manager.js';
import { dependenciesOf, mentions, testFolder } from './project.js';
import {
  PYTEST_SETTINGS_FILES,
  PYTHON_TEST_PATTERN,
  SCRIPT_TEST_PATTERN,
  adaptForJest,
  addVitest,
  inTestFolder,
  installPytest,
  installSerdeJson,
  isMaven,
  javaBuildTool,
  javaTestCommand,
  type Starter,
} from './starter.js';

export interface VectorStarter extends Starter {
  /** The file in which the user connects their own implementation. */
  readonly adapter: string;
  /** The template that replaces the adapter for a user's model, under `conformance/vectors`. */
  readonly modelAdapter: string;
  readonly install: readonly string[];
  readonly setup: readonly string[];
}

const copyFiles = (source: string, target: string, names: readonly string[]): Starter['files'] =>
  names.map((name) => [`vectors/${source}/${name}`, `${target}/${name}`]);

const EXAMPLE_FILE = /example\.\w+$/i;
const RUST_EXAMPLE_IMPORT = /^mod example;\r?\n/m;
/** A model's adapter has a copy of this line for each group of nodes. */
const GROUP_LINE = /^(.*)["']GROUP["'](.*\r?\n)/m;

/** Replaces the example and its adapter with an adapter to fill in for the groups of a model. */
export function forModel(starter: VectorStarter, groups: readonly string[]): VectorStarter {
  const { files, adapter, modelAdapter, adaptText = (text: string) => text } = starter;
  return {
    ...starter,
    files: files
      .filter(([from]) => !EXAMPLE_FILE.test(from))
      .map(([from, to]) => [to === adapter ? `vectors/${modelAdapter}` : from, to]),
    adaptText: (text) =>
      adaptText(text)
        .replace(RUST_EXAMPLE_IMPORT, '')
        .replace(GROUP_LINE, (_, before: string, after: string) =>
          groups.map((group) => before + JSON.stringify(group) + after).join(''),
        ),
  };
}

export function pythonVectors(folder: string): VectorStarter {
  const target = `${testFolder(folder, PYTHON_TEST_PATTERN) || 'tests'}/paxos_vectors`;
  return {
    files: [
      ...copyFiles('python', target, ['paxos_runner.py', 'paxos_example.py', 'paxos_adapter.py']),
      // The template is not named test_*.py, so that pytest never collects it from node_modules.
      ['vectors/python/replay_vectors.py', `${target}/test_paxos_vectors.py`],
    ],
    adapter: `${target}/paxos_adapter.py`,
    modelAdapter: 'python/model_adapter.py',
    install: installPytest(folder),
    // In this import mode, pytest does not let a test import the modules beside it.
    setup: mentions(folder, PYTEST_SETTINGS_FILES, 'importlib')
      ? [`If pytest runs with --import-mode=importlib, add ${target} to its "pythonpath" setting.`]
      : [],
    // Unlike `pytest`, this form lets the adapter import modules from the project's folder.
    run: [`python3 -m pytest ${target}`],
  };
}

export const goVectors = (): VectorStarter => ({
  files: copyFiles('go', 'paxosvectors', [
    'runner.go',
    'vectorfile.go',
    'example.go',
    'adapter.go',
    'vectors_test.go',
  ]),
  adapter: 'paxosvectors/adapter.go',
  // Go ignores a folder whose name starts with an underscore.
  modelAdapter: 'go/_model/adapter.go',
  install: [],
  setup: [],
  // Without -v, Go hides the summaries of passing tests.
  run: ['go test -v ./paxosvectors'],
});

const RUST_FOLDER = 'tests/paxos_vectors';

export const rustVectors = (folder: string): VectorStarter => ({
  files: copyFiles(`rust/${RUST_FOLDER}`, RUST_FOLDER, [
    'runner.rs',
    'vector_file.rs',
    'example.rs',
    'adapter.rs',
    'main.rs',
  ]),
  adapter: `${RUST_FOLDER}/adapter.rs`,
  modelAdapter: 'rust/model/adapter.rs',
  install: installSerdeJson(folder),
  setup: [],
  run: ['cargo test --test paxos_vectors'],
});

const JAVA_FOLDER = 'src/test/java/paxosvectors';
const JAVA_LIBRARIES = [
  ['org.junit.jupiter', 'junit-jupiter', '6.1.3'],
  ['com.fasterxml.jackson.core', 'jackson-databind', '2.23.0'],
] as const;

const SUREFIRE_SETUP = `Maven 3.8 runs no JUnit Jupiter test unless you add this to <build><plugins>:
  <plugin>
    <artifactId>maven-surefire-plugin</artifactId>
    <version>3.6.1</version>
  </plugin>`;

function mavenSetup(folder: string): string[] {
  const dependencies = JAVA_LIBRARIES.filter(
    ([, name]) => !mentions(folder, ['pom.xml'], name),
  ).map(
    ([group, name, version]) => `  <dependency>
    <groupId>${group}</groupId>
    <artifactId>${name}</artifactId>
    <version>${version}</version>
    <scope>test</scope>
  </dependency>`,
  );
  return [
    ...(dependencies.length === 0
      ? []
      : [`Add to <dependencies> in pom.xml:\n${dependencies.join('\n')}`]),
    ...(mentions(folder, ['pom.xml'], 'maven-surefire-plugin') ? [] : [SUREFIRE_SETUP]),
  ];
}

function gradleSetup(folder: string): string[] {
  const dependencies = JAVA_LIBRARIES.filter(
    ([, name]) => !mentions(folder, ['build.gradle', 'build.gradle.kts'], name),
  ).map((coordinates) => `  testImplementation("${coordinates.join(':')}")`);
  return [
    ...(dependencies.length === 0
      ? []
      : [`Add to the dependencies of your Gradle build:\n${dependencies.join('\n')}`]),
    'The test needs useJUnitPlatform() in the test task, and\ntestRuntimeOnly("org.junit.platform:junit-platform-launcher").',
  ];
}

export function javaVectors(folder: string): VectorStarter {
  const tool = javaBuildTool(folder);
  return {
    files: copyFiles(`java/${JAVA_FOLDER}`, JAVA_FOLDER, [
      'Runner.java',
      'VectorFile.java',
      'Example.java',
      'Adapter.java',
      'PaxosVectorsTest.java',
    ]),
    adapter: `${JAVA_FOLDER}/Adapter.java`,
    modelAdapter: 'java/model/Adapter.java',
    install: [],
    setup: isMaven(tool) ? mavenSetup(folder) : gradleSetup(folder),
    run: [javaTestCommand(tool, 'PaxosVectorsTest')],
  };
}

export function typescriptVectors(folder: string): VectorStarter {
  const packages = dependenciesOf(folder);
  const { exec } = packageManagerOf(folder);
  const hasVitest = packages.has('vitest');
  const hasJest = !hasVitest && packages.has('jest');
  const usesJest = hasJest && packages.has('typescript');
  // If the project's own test runner cannot run the test, it must not find it. Mocha and
  // `node --test` look in test/, and the latter also runs every *.test.ts.
  const [target, testName] =
    hasVitest || usesJest
      ? [inTestFolder(folder, SCRIPT_TEST_PATTERN, 'vector-tests'), 'vectors.test.ts']
      : ['vector-tests', 'vectors.spec.ts'];
  return {
    files: [
      ...copyFiles('typescript', target, ['runner.ts', 'example.ts', 'adapter.ts']),
      ['vectors/typescript/vectors.test.ts', `${target}/${testName}`],
    ],
    ...(usesJest && { adaptText: adaptForJest }),
    adapter: `${target}/adapter.ts`,
    modelAdapter: 'typescript/model-adapter.ts',
    install: hasVitest || usesJest ? [] : [addVitest(folder)],
    setup:
      hasJest && !usesJest
        ? [`Add ${target} to Jest's testPathIgnorePatterns, because Vitest runs this test.`]
        : [],
    run: [`${exec} ${usesJest ? 'jest' : 'vitest run'} ${target}`],
  };
}
