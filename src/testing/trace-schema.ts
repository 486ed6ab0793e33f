/** Validates traces as a user would: with ajv and the shipped schema, not with our lenient reader. */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect } from 'vitest';
import schema from '../../spec/schema/trace.schema.json' with { type: 'json' };

const isValid = new Ajv2020({ discriminator: true }).compile(schema);

export const invalidLinesOf = (text: string): string[] =>
  text.split('\n').filter((line) => line.trim() !== '' && !isValid(JSON.parse(line)));

/** Asserts that a run's trace is valid, and declares that no earlier events are missing. */
export function expectWholeRunTrace(text: string): void {
  expect(invalidLinesOf(text)).toEqual([]);
  expect(JSON.parse(text.split('\n')[0]!)).toMatchObject({ since: 0 });
}
