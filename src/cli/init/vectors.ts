/** `paxcheck init --vectors`: copies the test vectors and a runner into the user's project. */

import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isMacMetadata } from '../../base/mac-metadata.js';
import { protectSeparators } from '../../base/shell.js';
import { UsageError } from '../../base/usage-error.js';
import { print } from '../terminal/print.js';
import { packagePath } from '../terminal/shipped.js';
import { adviceWithoutTemplate, chooseLanguage } from './choose-language.js';
import { VECTOR_JOB_GENERATORS } from './ci.js';
import { LANGUAGES, languagesFor } from './languages.js';
import { enterFolder, localCommand } from './local-commands.js';
import { paxcheckCommandFor } from './paxcheck-command.js';
import { detectCiService, repositoryOf, type CiService } from './project.js';
import { requirementsOf } from './requirements.js';
import { forModel, type VectorStarter } from './vector-starters.js';
import {
  filesOf,
  printFiles,
  requireProjectFolder,
  writeNewFiles,
  type NewFile,
  type WrittenFiles,
} from './write-files.js';

const VECTOR_FOLDER = 'paxos-vectors';
const GITHUB_WORKFLOW = '.github/workflows/paxos-vectors.yml';

interface VectorOptions {
  readonly language?: string | undefined;
  readonly ci?: CiService | 'none' | undefined;
  readonly dir: string;
  /** The system on which the user runs the suggested commands. */
  readonly platform?: string;
  /** The user's model. Without it, the project gets the built-in vectors. */
  readonly module?: string | undefined;
  readonly param?: readonly string[];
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
  readonly model?: {
    /** Says for each node what its file covers. */
    readonly coverage: readonly string[];
    /** The shell command that writes the vectors again, from the project's folder. */
    readonly update: string;
  };
}

const listPathsIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => !isMacMetadata(path));

/** Returns the vector files and their documentation. Only authors of runners need the fixtures. */
function vectorFiles(targetFolder: string): NewFile[] {
  const source = packagePath('traces/vectors');
  return listPathsIn(source)
    .filter((name) => !name.startsWith('fixtures') && statSync(join(source, name)).isFile())
    .sort()
    .map((name) => ({
      path: join(targetFolder, name),
      text: readFileSync(join(source, name), 'utf8'),
    }));
}

/** An adapter skips the files of the other kind, so its test would pass without replaying them. */
function requireSameKind(vectors: string, isForModel: boolean): void {
  if (!existsSync(vectors) || !statSync(vectors).isDirectory()) return;
  const isFromModel = (name: string): boolean =>
    /"profile":\s*"model"/.test(readFileSync(join(vectors, name), 'utf8'));
  const hasOtherKind = listPathsIn(vectors)
    .filter((name) => name.endsWith('.json') && !name.endsWith('.schema.json'))
    .some((name) => isFromModel(name) !== isForModel);
  if (hasOtherKind)
    throw new UsageError(
      `${vectors} already holds ${isForModel ? 'the built-in vectors' : 'vectors from a model'}, which need another adapter.`,
      'Remove that folder and its adapter first, or pass another folder to --dir.',
    );
}

async function generateFromModel(module: string, param: readonly string[], dir: string) {
  const { modelVectorFiles, moduleArguments } = await import('./model-vectors.js');
  const { texts, roles, summaryLines } = await modelVectorFiles(module, { param });
  const options = moduleArguments(relative(dir, module), param);
  const update = `${paxcheckCommandFor(dir).command} vectors ${options} --out ${VECTOR_FOLDER}`;
  return {
    files: [...texts].map(([name, text]) => ({ path: join(dir, VECTOR_FOLDER, name), text })),
    roles,
    model: { coverage: summaryLines, update: protectSeparators(update) },
  };
}

function selectStarter(language: string, folder: string): VectorStarter {
  const { vectors } = LANGUAGES[language]!;
  if (vectors === undefined)
    throw new UsageError(
      `There is no vector runner for ${language}. Runners exist for ${languagesFor('vectors').join(', ')}.`,
      adviceWithoutTemplate(language, 'vectors'),
    );
  return vectors(folder);
}

/** Writes the files that the project does not have yet. */
export async function initVectors(
  {
    language: requestedLanguage,
    ci,
    dir,
    module,
    param = [],
    platform = process.platform,
  }: VectorOptions,
  canPrompt = false,
): Promise<VectorResult> {
  requireProjectFolder(dir);
  const language = requestedLanguage ?? (await chooseLanguage(dir, 'vectors', canPrompt));
  const starter = selectStarter(language, dir);
  const vectors = join(dir, VECTOR_FOLDER);
  requireSameKind(vectors, module !== undefined);
  const generated = module === undefined ? undefined : await generateFromModel(module, param, dir);
  const files = generated
    ? [...generated.files, ...filesOf(forModel(starter, generated.roles), dir)]
    : [...vectorFiles(vectors), ...filesOf(starter, dir)];

  const { root, relativePath } = repositoryOf(dir);
  const ciService = ci ?? detectCiService(root);
  const job = { language, kind: 'vectors', folder: dir, relativePath, starter } as const;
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
    setup: [...starter.setup, ...requirementsOf(language, 'vectors', dir)],
    next: [
      ...enterFolder(dir, platform),
      ...(LANGUAGES[language]!.createBuildFile?.(dir) ?? []),
      ...[...starter.install, ...starter.run].map((line) => localCommand(line, platform)),
    ],
    ...(ciService === 'gitlab' && { gitlab: VECTOR_JOB_GENERATORS.gitlab(job) }),
    ...(generated && { model: generated.model }),
  };
}

export function printVectorsResult(result: VectorResult): void {
  const { vectors, adapter, setup, next, gitlab, model } = result;
  const isVectorFile = (path: string): boolean => path.startsWith(join(vectors, '/'));
  const summarize = (paths: readonly string[]): string[] => {
    const count = paths.filter(isVectorFile).length;
    return count > 1
      ? [`${count} files in ${vectors}`, ...paths.filter((path) => !isVectorFile(path))]
      : [...paths];
  };
  const hasKeptVectors = result.kept.some(isVectorFile);
  // Kept files may come from an earlier model, so the new coverage would not describe them.
  if (model !== undefined && !hasKeptVectors) print(`${model.coverage.join('\n')}\n`);
  printFiles({ ...result, written: summarize(result.written), kept: summarize(result.kept) });
  if (gitlab !== undefined) print(`\nAdd this job to .gitlab-ci.yml:\n\n${gitlab.trimEnd()}`);
  for (const change of setup) print(`\n${change}`);
  print(`\nRun next:\n${next.map((line) => `  ${line}`).join('\n')}`);
  if (model !== undefined) {
    print(`\nThe test fails until ${adapter} calls your implementation.`);
    if (hasKeptVectors) print('The existing vector files were kept, and may be out of date.');
    print(`To update the vectors after a change to the model, run this in the project's folder:`);
    print(`  ${model.update}`);
    return;
  }
  print(`\nThe test replays the vectors against an example implementation, which passes.`);
  print(`To test your own code instead, edit ${adapter}.`);
  if (hasKeptVectors) print(`To update the vectors, delete ${vectors} and run this command again.`);
}
