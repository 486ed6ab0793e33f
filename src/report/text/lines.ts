/** What reports for people are made of: titles with lists under them, steps with numbers, texts cut at a length. */
import type { HelloAnswer } from '../../trace/wire/wire.js';

export const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

export const numbered = (steps: readonly string[]): string[] =>
  steps.map((step, index) => `${index + 1}. ${step}`);

/** A blank line, the title, and a point for each line; nothing if there is none. */
export const list = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...indent(lines.map((line) => `- ${line}`))];

/** `my-paxos 1.2 (Rust)`. */
export const implementationText = ({
  name,
  version,
  language,
}: HelloAnswer['implementation']): string =>
  [
    name,
    ...(version === undefined ? [] : [version]),
    ...(language === undefined ? [] : [`(${language})`]),
  ].join(' ');

/** The text, or its beginning and an ellipsis: at most so many characters. */
export const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most - 1)}…`;
