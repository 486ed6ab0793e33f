/** Determines the language of the user's project, and asks the user if it is ambiguous. */
import { once } from 'node:events';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { UsageError } from '../terminal/usage-error.js';
import { detectLanguages, languagesFor } from './languages.js';
import type { TemplateKind } from './languages.js';

/**
 * Detects the project's language. If several languages are detected and the terminal is
 * interactive, asks the user to choose one.
 */
export async function chooseLanguage(
  folder: string,
  kind: TemplateKind,
  canPrompt: boolean,
): Promise<string> {
  const detectedLanguages = detectLanguages(folder, kind);
  if (detectedLanguages.length === 1) return detectedLanguages[0]!;
  const supportedLanguages = languagesFor(kind).join(', ');
  if (detectedLanguages.length === 0)
    throw new UsageError(
      `Cannot detect the language of the project in ${resolve(folder)}.`,
      `Pass your project's folder to --dir, or one of these to --language: ${supportedLanguages}.`,
    );
  const answer =
    canPrompt && process.stdin.isTTY && process.stdout.isTTY
      ? await promptUser(
          `Which language does your Paxos implementation use (${detectedLanguages.join(', ')})? `,
        )
      : '';
  if (detectedLanguages.includes(answer)) return answer;
  throw new UsageError(
    `The project in ${resolve(folder)} uses several languages: ${detectedLanguages.join(', ')}.`,
    `Choose one, for example with --language ${detectedLanguages[0]!}.`,
  );
}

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
