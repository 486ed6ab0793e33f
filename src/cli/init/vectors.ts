/** `paxcheck init --vectors`: copies the test vectors and a runner into the user's project. */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { quoteArgument } from '../../base/shell.js';
import { print } from '../terminal/print.js';
import { packagePath } from '../terminal/shipped.js';
import { UsageError } from '../terminal/usage-error.js';
import { chooseLanguage } from './choose-language.js';
import { VECTOR_JOB_GENERATORS } from './ci.js';
import { LANGUAGES, languagesFor } from './languages.js';
import { detectCiService, repositoryOf } from './project.js';
import type { CiService } from './project.js';
import type { VectorStarter } from './vector-starters.js';
import { filesOf, printFiles, requireProjectFolder, writeNewFiles } from './write-files.js';
import type { NewFile, WrittenFiles } from './write-files.js';

const VECTOR_FOLDER = 'paxos-vectors';
const GITHUB_WORKFLOW = '.github/workflows/paxos-vectors.yml';

interface VectorOptions {
  readonly language?: string | undefined;
  readonly ci?: CiService | 'none' | undefined;
  readonly dir: string;
}

interface VectorResult extends WrittenFiles {
  readonly language: string;
  readonly what: 'vectors';
  /** The folder that holds the vector files. */
  readonly vectors: string;
  /** The file in which the user connects their own implementation. */
  readonly adapter: string;
  /** The changes that the user must make to the project's build before the test can run. */
  readonly setup: readonly string[];
  /** The shell commands that run the test. */
  readonly next: readonly string[];
  /** The job to add to .gitlab-ci.yml. */
  readonly gitlab?: string;
}

/** Returns the vector files and their documentation. Only authors of runners need the fixtures. */
function vectorFiles(targetFolder: string): NewFile[] {
  const source = packagePath('traces/vectors');
  return readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('fixtures') && statSync(join(source, name)).isFile())
    .sort()
    .map((name) => ({
      path: join(targetFolder, name),
      text: readFileSync(join(source, name), 'utf8'),
    }));
}

function selectStarter(language: string, folder: string): VectorStarter {
  const { vectors } = LANGUAGES[language]!;
  if (vectors === undefined)
    throw new UsageError(
      `There is no vector runner for ${language}. Runners exist for ${languagesFor('vectors').join(', ')}.`,
      `To write your own, get the files and their specification with: paxcheck vectors --out ${VECTOR_FOLDER}`,
    );
  return vectors(folder);
}

/** Writes the files that the project does not have yet. */
export async function initVectors(
  { language: requestedLanguage, ci, dir }: VectorOptions,
  canPrompt = false,
): Promise<VectorResult> {
  requireProjectFolder(dir);
  const language = requestedLanguage ?? (await chooseLanguage(dir, 'vectors', canPrompt));
  const starter = selectStarter(language, dir);
  const vectors = join(dir, VECTOR_FOLDER);
  const files = [...vectorFiles(vectors), ...filesOf(starter, dir)];

  const { root, relativePath } = repositoryOf(dir);
  const ciService = ci ?? detectCiService(root);
  const job = { language, folder: dir, relativePath, starter };
  if (ciService === 'github')
    files.push({
      path: relative('', join(root, GITHUB_WORKFLOW)),
      text: VECTOR_JOB_GENERATORS.github(job),
    });

  return {
    language,
    what: 'vectors',
    ...writeNewFiles(files),
    vectors,
    adapter: join(dir, starter.adapter),
    setup: starter.setup,
    next: [
      ...(resolve(dir) === resolve('.') ? [] : [`cd ${quoteArgument(dir)}`]),
      ...(LANGUAGES[language]!.createBuildFile?.(dir) ?? []),
      ...starter.install,
      ...starter.run,
    ],
    ...(ciService === 'gitlab' && { gitlab: VECTOR_JOB_GENERATORS.gitlab(job) }),
  };
}

export function printVectorsResult(result: VectorResult): void {
  const { vectors, adapter, setup, next, gitlab } = result;
  const isVectorFile = (path: string): boolean => path.startsWith(join(vectors, '/'));
  const summarize = (paths: readonly string[]): string[] => {
    const count = paths.filter(isVectorFile).length;
    return count > 1
      ? [`${count} files in ${vectors}`, ...paths.filter((path) => !isVectorFile(path))]
      : [...paths];
  };
  printFiles({ written: summarize(result.written), kept: summarize(result.kept) });
  if (gitlab !== undefined) print(`\nAdd this job to .gitlab-ci.yml:\n\n${gitlab.trimEnd()}`);
  for (const change of setup) print(`\n${change}`);
  print(`\nRun next:\n${next.map((line) => `  ${line}`).join('\n')}`);
  print(`\nThe test replays the vectors against an example implementation, which passes.`);
  print(`To test your own code instead, edit ${adapter}.`);
  if (result.kept.some(isVectorFile))
    print(`To update the vectors, delete ${vectors} and run this command again.`);
}
