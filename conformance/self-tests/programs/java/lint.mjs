// Compiles the Java layer, its template and its subjects with all warnings, and runs the linters of
// lint.xml on a copy. Needs the TypeScript loader, and Maven.

import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findJdk } from '../../../../src/cli/drive/program/jdk.ts';
import { createBuildFolder } from '../../../../src/drive/drive.ts';

const here = import.meta.dirname;
const [jdk, project] = [findJdk(), createBuildFolder()];
const sources = join(project, 'src/main/java');
const run = (command, ...args) =>
  execFileSync(command, args, {
    cwd: project,
    stdio: 'inherit',
    env: { ...process.env, JAVA_HOME: jdk },
  });

cpSync(join(here, '../../../layers/java'), sources, { recursive: true });
cpSync(join(here, '../../../starters/program/java/paxos-program'), sources, { recursive: true });
const names = readdirSync(sources, { recursive: true }).filter((name) => name.endsWith('.java'));
run(
  join(jdk, 'bin/javac'),
  '-Xlint:all',
  '-Werror',
  '-d',
  'classes',
  ...names.map((name) => join(sources, name)),
);

cpSync(join(here, 'subjects'), join(sources, 'subjects'), { recursive: true });
for (const name of ['lint.xml', 'lint-exceptions.xml'])
  cpSync(join(here, name), join(project, name));
run(
  'mvn',
  '--batch-mode',
  '--no-transfer-progress',
  '-f',
  'lint.xml',
  'spotless:check',
  'checkstyle:check',
);
