/** The cluster tests of each language: what they depend on, and how to run them. */

import { packagePath } from '../terminal/shipped.js';
import { packageManagerOf } from './package-manager.js';
import {
  dependenciesOf,
  hasAnyFile,
  listProjectFiles,
  posixPathBetween,
  readPackageJson,
} from './project.js';
import { installPytest, installSerdeJson, type Starter } from './starter.js';

/**
 * Each language's folder has the layout that its files get in the project. A single leading
 * underscore is dropped: it keeps a project's tools from finding the file in node_modules.
 */
export function filesUnder(source: string): Starter['files'] {
  const folder = packagePath(`conformance/${source}`);
  return listProjectFiles(folder)
    .map((path) => posixPathBetween(folder, path))
    .sort()
    .map((file) => [`${source}/${file}`, file.replace(/\/_(?!_)/, '/')]);
}

const clusterFiles = (language: string): Starter['files'] =>
  filesUnder(`starters/cluster/${language}`);

export const pythonCluster = (folder: string): Starter => ({
  files: clusterFiles('python'),
  install: installPytest(folder),
  // The hyphen keeps setuptools from taking the folder for a second package, and refusing to build.
  run: ['python3 -m pytest paxos-cluster'],
});

export const goCluster = (): Starter => ({
  files: clusterFiles('go'),
  // Go's test cache does not notice a new version of paxcheck. -v shows a passing report.
  // On a slow machine, the search may outlast Go's default timeout.
  run: ['go test -v -count=1 -timeout=0 ./paxoscluster'],
});

export const rustCluster = (folder: string): Starter => ({
  files: clusterFiles('rust'),
  install: [
    ...(hasAnyFile(folder, ['Cargo.toml']) ? [] : ['cargo init --lib --name paxos --vcs none']),
    ...installSerdeJson(folder),
  ],
  run: ['cargo test --test paxos_cluster'],
});

export const javaCluster = (folder: string): Starter => ({
  files: clusterFiles('java'),
  setup: [
    'The test is a separate Maven build.\nTo call your code, add it as a dependency in paxos-cluster/pom.xml.',
  ],
  run: [`${hasAnyFile(folder, ['mvnw']) ? './mvnw' : 'mvn'} -f paxos-cluster test`],
});

export const javascriptCluster = (): Starter => ({
  files: clusterFiles('javascript'),
  run: ['node --test paxos-cluster/cluster-test.mjs'],
});

/** Returns the command that compiles the project, without which a test would run stale code. */
function buildTypeScript(folder: string): string[] {
  const { name, exec } = packageManagerOf(folder);
  if (readPackageJson(folder).scripts?.build !== undefined) return [`${name} run build`];
  const hasCompiler = dependenciesOf(folder).has('typescript');
  return hasCompiler && hasAnyFile(folder, ['tsconfig.json']) ? [`${exec} tsc`] : [];
}

export const typescriptCluster = (folder: string): Starter => ({
  ...javascriptCluster(),
  run: [...buildTypeScript(folder), ...javascriptCluster().run],
  setup: [
    'The files are JavaScript with JSDoc types, so they need no build.\nImport your compiled code in paxos-cluster/node.mjs, and build it before the test.',
  ],
});
