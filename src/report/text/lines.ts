/** Small helpers for text reports: indentation, and numbered and bulleted lists. */

import type { HelloAnswer } from '../../trace/wire/wire.js';

export const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

export const numberLines = (steps: readonly string[]): string[] =>
  steps.map((step, index) => `${index + 1}. ${step}`);

/** Returns a blank line, the title and one bullet per line, or nothing if there are no lines. */
export const titledList = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...indent(lines.map((line) => `- ${line}`))];

/** Formats an implementation's name, version and language, as in `my-paxos 1.2 (Rust)`. */
export const formatImplementation = ({
  name,
  version,
  language,
}: HelloAnswer['implementation']): string =>
  [
    name,
    ...(version === undefined ? [] : [version]),
    ...(language === undefined ? [] : [`(${language})`]),
  ].join(' ');

/** Replaces each lone surrogate with U+FFFD, because UTF-8 cannot encode one. */
export const replaceLoneSurrogates = (text: string): string =>
  text.replace(/[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g, '\ufffd');
