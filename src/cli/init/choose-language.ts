/** Determines the language of the user's project, and asks the user if it is ambiguous. */

import { once } from 'node:events';
import { dirname, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { quoteArgument } from '../../base/shell.js';
import { UsageError } from '../../base/usage-error.js';
import { print } from '../terminal/print.js';
import { detectLanguages, languagesOfSources } from './detect-languages.js';
import { LANGUAGES, languagesFor, type TemplateKind } from './languages.js';
import { listUserFiles } from './user-files.js';

const WITHOUT_TEMPLATE: Readonly<Record<TemplateKind, string>> = {
  logs: "Write the traces yourself, as paxcheck's docs/guides/trace-your-tests.md describes.",
  acceptor: "Write the adapter yourself, as paxcheck's docs/guides/test-a-role.md describes.",
  cluster: "Write the adapter yourself, as paxcheck's spec/driver-protocol.md describes.",
  program:
    'Connect the core of your program to the simulator instead: run "paxcheck init --template cluster".',
  vectors:
    'To write your own runner, get the files and their specification with "paxcheck vectors --out paxos-vectors".',
};

const JVM_LANGUAGES = ['clojure', 'groovy', 'kotlin', 'scala'];

/** Says what to do in a language that lacks this template. */
export function adviceWithoutTemplate(language: string, kind: TemplateKind): string {
  if (kind === 'cluster' && JVM_LANGUAGES.includes(language))
    return 'The Java host serves any JVM language: run "paxcheck init --language java --template cluster".';
  if (!['c', 'c++'].includes(language)) return WITHOUT_TEMPLATE[kind];
  return `To test your program as it is, run "paxcheck init --language ${language} --template program". For one role alone, pass --template acceptor.`;
}

/**
 * Detects the project's language, and returns its key in LANGUAGES. If several languages are
 * detected and the terminal is interactive, asks the user to choose one.
 */
export async function chooseLanguage(
  folder: string,
  kind: TemplateKind,
  canPrompt: boolean,
): Promise<string> {
  const detectedLanguages = detectLanguages(folder);
  const supportedLanguages = languagesFor(kind).join(', ');
  if (detectedLanguages.length === 0)
    throw new UsageError(
      `Cannot detect the language of the project in ${resolve(folder)}.`,
      `Pass your project's folder to --dir, or one of these to --language: ${supportedLanguages}.`,
    );
  const language =
    detectedLanguages.length === 1
      ? detectedLanguages[0]!
      : await askWhichLanguage(detectedLanguages, canPrompt);
  if (!detectedLanguages.includes(language))
    throw new UsageError(
      `The project in ${resolve(folder)} uses several languages: ${detectedLanguages.join(', ')}.`,
      `Pass the language of your Paxos implementation to --language. Supported: ${supportedLanguages}.`,
    );
  if (LANGUAGES[language] === undefined)
    throw new UsageError(
      `The project in ${resolve(folder)} is written in ${language}, which init does not support.`,
      `${adviceWithoutTemplate(language, kind)} Or pass one of these to --language: ${supportedLanguages}.`,
    );
  // These samples of a program need no build file.
  if (kind !== 'program' || !['java', 'rust'].includes(language))
    requireBuildFolder(folder, language);
  if (canPrompt && language === 'javascript' && !languagesOfSources(folder).includes(language))
    print(
      `Using javascript because the folder has a package.json. To choose another language, pass --language (${supportedLanguages}).\n`,
    );
  return language;
}

/** Throws if the templates could not be compiled together with the user's code in this folder. */
function requireBuildFolder(folder: string, language: string): void {
  const { hasBuildFile, requiredBuildFile, createBuildFile } = LANGUAGES[language]!;
  const needsBuildFile = requiredBuildFile !== undefined || createBuildFile !== undefined;
  if (!needsBuildFile || hasBuildFile(folder)) return;
  const buildFolder = [...new Set(listUserFiles(folder).map(dirname))].find(hasBuildFile);
  if (buildFolder !== undefined)
    throw new UsageError(
      `The ${language} code in ${resolve(folder)} is built in a subfolder.`,
      `Pass the folder that builds your Paxos implementation, for example: --dir ${quoteArgument(buildFolder)}`,
    );
  if (requiredBuildFile !== undefined)
    throw new UsageError(
      `The ${language} code in ${resolve(folder)} has no ${requiredBuildFile}.`,
      `Create one, pass its folder to --dir, or pass --language ${language} to write the files anyway.`,
    );
}

const askWhichLanguage = async (
  languages: readonly string[],
  canPrompt: boolean,
): Promise<string> =>
  canPrompt && process.stdin.isTTY && process.stdout.isTTY
    ? promptUser(`Which language does your Paxos implementation use (${languages.join(', ')})? `)
    : '';

/** Prompts the user and returns the answer in lower case, or '' if the user cancels. */
async function promptUser(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // Wait for both the answer and the closing of the readline interface. Ctrl-D rejects the
    // `question` promise, but Ctrl-C only closes the interface and leaves that promise pending
    // forever.
    const answer = await Promise.race([
      terminal.question(question).catch(() => ''),
      once(terminal, 'close').then(() => ''),
    ]);
    return answer.trim().toLowerCase();
  } finally {
    terminal.close();
  }
}
