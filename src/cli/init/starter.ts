/** A starter is a set of template files. These helpers fit one to the project's test tools. */

import { join } from 'node:path';
import { packageManagerOf } from './package-manager.js';
import { hasAnyFile, mentions, testFolder } from './project.js';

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
  /** Compiles the sample, before any other command. */
  readonly build?: string;
  /** Shows the result without a test runner. It is suggested before `run`, and CI leaves it out. */
  readonly firstCommand?: string;
  /** Shell commands that add the dependencies that the project lacks. */
  readonly install?: readonly string[];
  /** Changes to the project that the user must make by hand. */
  readonly setup?: readonly string[];
  /** Shell commands that run all of the project's tests in CI. Adapters have none. */
  readonly allTests?: readonly string[];
}

export const PYTHON_TEST_PATTERN = /(^|[/\\])test_[^/\\]*\.py$|_test\.py$/;
export const SCRIPT_TEST_PATTERN = /\.(test|spec)\.[cm]?[jt]sx?$/;

export const PYTEST_SETTINGS_FILES = ['pyproject.toml', 'pytest.ini', 'setup.cfg', 'tox.ini'];

/** On macOS and Windows, `pip` and `pytest` are often not on the PATH. */
export const installPytest = (folder: string): string[] =>
  mentions(folder, PYTEST_SETTINGS_FILES, 'pytest') ? [] : ['python3 -m pip install pytest'];

export const installSerdeJson = (folder: string): string[] =>
  mentions(folder, ['Cargo.toml'], 'serde_json') ? [] : ['cargo add --dev serde_json'];

export const addVitest = (folder: string): string => `${packageManagerOf(folder).add} vitest`;

/** Returns the path of `file` in the project's test folder. */
export const inTestFolder = (folder: string, testFilePattern: RegExp, file: string): string =>
  join(testFolder(folder, testFilePattern), file).replaceAll('\\', '/');

/**
 * Adapts a Vitest template for Jest. Jest's compilers do not resolve a .js import to a .ts file, so
 * the extension is dropped.
 */
export const adaptForJest = (text: string): string =>
  text.replace("'vitest'", "'@jest/globals'").replace(/(from '\.\/[\w-]+)\.js'/g, "$1'");

/** Returns the command that starts the project's Maven or Gradle. */
export const javaBuildTool = (folder: string): string =>
  [
    ['mvnw', './mvnw'],
    ['pom.xml', 'mvn'],
    ['gradlew', './gradlew'],
  ].find(([file]) => hasAnyFile(folder, [file!]))?.[1] ?? 'gradle';

export const isMaven = (tool: string): boolean => tool.includes('mvn');

/** Without --info, Gradle hides what a passing test prints. */
export const javaTestCommand = (tool: string, testClass: string): string =>
  `${tool} test ${isMaven(tool) ? '-Dtest=' : '--info --tests '}${testClass}`;
