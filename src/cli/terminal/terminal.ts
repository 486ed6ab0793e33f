/**
 * Terminal colours and width. Output to a pipe has no colours and 80 columns, and NO_COLOR also
 * disables colours.
 *
 * This folder holds the I/O that commands share: options.ts parses option values, target-file.ts
 * and save-text.ts write files, progress.ts shows progress, and failure.ts prints errors.
 */
import { styleText } from 'node:util';
import type { Verdict } from '../../../model/rules/rules.js';

type Style = Parameters<typeof styleText>[0];

export const wantsColour = (): boolean => process.stdout.isTTY && !process.env.NO_COLOR;

/**
 * Returns the terminal width in columns, but at least 40, because narrower wrapping is unreadable.
 */
export const textWidth = (): number => Math.max(40, process.stdout.columns || 80);

export const paint = (style: Style, text: string, colour = wantsColour()): string =>
  colour ? styleText(style, text) : text;

const VERDICT_STYLE: Readonly<Record<Verdict, Style>> = {
  conforms: 'green',
  deviates: 'yellow',
  unsafe: 'red',
  inconclusive: 'yellow',
};

/**
 * Colours a verdict. Worker threads pass `colour` explicitly, because they cannot see the terminal.
 */
export const paintVerdict = (verdict: Verdict, colour = wantsColour()): string =>
  paint(['bold', VERDICT_STYLE[verdict]] as Style, verdict, colour);
