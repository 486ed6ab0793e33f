/**
 * The terminal: colours and width where a person looks; no colours in a pipe, or with NO_COLOR, and 80 columns.
 *
 * The folder has what commands share of the world outside: options.ts reads what was typed, target-file.ts and save-text.ts write
 * files, progress.ts tells what is being done, failure.ts what went wrong, and exit-code.ts is for scripts.
 */
import { styleText } from 'node:util';
import type { Verdict } from '../../../model/rules/rules.js';

type Style = Parameters<typeof styleText>[0];

export const wantsColour = (): boolean => process.stdout.isTTY && !process.env.NO_COLOR;

/** At least 40: less is not worth breaking lines for. */
export const textWidth = (): number => Math.max(40, process.stdout.columns || 80);

export const paint = (style: Style, text: string, colour = wantsColour()): string =>
  colour ? styleText(style, text) : text;

const VERDICT_STYLE: Readonly<Record<Verdict, Style>> = {
  conforms: 'green',
  deviates: 'yellow',
  unsafe: 'red',
  inconclusive: 'yellow',
};

/** `colour`: for threads, which do not see the terminal. */
export const paintVerdict = (verdict: Verdict, colour = wantsColour()): string =>
  paint(['bold', VERDICT_STYLE[verdict]] as Style, verdict, colour);
