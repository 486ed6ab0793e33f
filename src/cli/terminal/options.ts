/**
 * Option value parsers shared by several commands. Each throws an error that says what was
 * expected.
 */

import { availableParallelism } from 'node:os';
import { InvalidArgumentError } from '@commander-js/extra-typings';
import { type Quorums, flexible, grid, majorities } from '../../../model/quorum.js';
import { UsageError } from '../../base/usage-error.js';

export const MAX_THREADS = 32;
export const maxUsableThreads = (): number => Math.min(availableParallelism(), MAX_THREADS);

/** The output formats of both `check` and `drive`. */
export const OUTPUT_FORMATS = ['text', 'json', 'junit', 'sarif', 'github', 'html'] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** The output formats of commands that test a single implementation. */
export const DRIVE_FORMATS = [...OUTPUT_FORMATS, 'badge', 'badge-json'] as const;
export type DriveFormat = (typeof DRIVE_FORMATS)[number];

/** Returns a parser for an integer from `min` to `max`. */
export const integerParser =
  (min: number, max: number) =>
  (text: string): number => {
    const number = Number(text);
    if (!/^\d+$/.test(text) || number < min || number > max)
      throw new InvalidArgumentError(`Expected a whole number from ${min} to ${max}.`);
    return number;
  };

/** Parses a number greater than zero. */
export const parsePositive = (text: string): number => {
  const number = Number(text);
  if (!(number > 0) || !Number.isFinite(number))
    throw new InvalidArgumentError('Expected a number above 0.');
  return number;
};

/** Parses a number that is zero or greater. */
export const parseNonNegative = (text: string): number =>
  text.trim() === '0' ? 0 : parsePositive(text);

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  '': 2 ** 20,
  k: 2 ** 10,
  m: 2 ** 20,
  g: 2 ** 30,
};

/** Parses a memory size such as `512M` or `4G` into bytes. The default unit is megabytes. */
export function parseMemorySize(text: string): number {
  const match = /^(\d+(?:\.\d+)?)([kmg]?)b?$/i.exec(text);
  const byteCount =
    match === null ? 0 : Number(match[1]) * BYTES_PER_UNIT[match[2]!.toLowerCase()]!;
  if (!(byteCount >= 1) || !Number.isSafeInteger(Math.floor(byteCount)))
    throw new InvalidArgumentError('Expected an amount of memory such as 512M or 4G.');
  return Math.floor(byteCount);
}

/**
 * Parses `majority`, `Q1,Q2` (phase sizes) or `RxC` (a grid) into quorums for the given number of
 * acceptors.
 */
export function quorumsFor(text: string, acceptors: number): Quorums {
  if (text === 'majority') return majorities(acceptors);
  const sizes = /^(\d+),(\d+)$/.exec(text);
  if (sizes) {
    const [phase1Size, phase2Size] = [Number(sizes[1]), Number(sizes[2])];
    if (phase1Size < 1 || phase2Size < 1 || phase1Size > acceptors || phase2Size > acceptors)
      throw new UsageError(
        `--quorums ${text}: each quorum size must be from 1 to ${acceptors}, the number of acceptors`,
        'Use sizes such as --acceptors 4 --quorums 3,2.',
      );
    return flexible(acceptors, phase1Size, phase2Size);
  }
  const gridMatch = /^(\d+)x(\d+)$/.exec(text);
  if (gridMatch && Number(gridMatch[1]) * Number(gridMatch[2]) === acceptors)
    return grid(Number(gridMatch[1]), Number(gridMatch[2]));
  throw new UsageError(
    `--quorums ${text}: expected majority, two sizes such as 3,2, or a grid such ` +
      `as 2x2 with one cell per acceptor (${acceptors})`,
    'Omit --quorums to use majorities.',
  );
}

/** Appends one more value of a repeatable option. */
export const collectRepeated = (item: string, previousItems: string[]): string[] => [
  ...previousItems,
  item,
];

/**
 * Parses a file name. It rejects `--`, which an option would otherwise consume if its file name was
 * omitted.
 */
export function parseFileName(text: string): string {
  if (text === '--') throw new InvalidArgumentError('Expected a file name before --.');
  return text;
}

/** Returns the flag of a parsed option's property, such as `--max-states` for `maxStates`. */
export const flagOf = (name: string): string =>
  `--${name.replace(/[A-Z]/g, (capitalLetter) => `-${capitalLetter.toLowerCase()}`)}`;
