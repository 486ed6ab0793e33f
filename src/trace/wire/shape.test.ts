import { readFileSync, readdirSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import type { JsonObject } from '../parse/parse.js';
import { showPath } from '../parse/show.js';
import { validateEventShape, validateHeaderShape } from './shape.js';
import { isEvent, isHeader } from './validators.js';

/** Returns enough stored lines to show every field that the stored events of each kind have. */
function readSampleLines(): JsonObject[] {
  const folder = new URL('../../../traces/accepted/', import.meta.url);
  const lineByField = new Map<string, JsonObject>();
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.ndjson'))) {
    for (const text of readFileSync(new URL(file, folder), 'utf8').trim().split('\n')) {
      const line = JSON.parse(text);
      for (const field of Object.keys(line)) lineByField.set(`${line.kind} ${field}`, line);
    }
  }
  return [...new Set(lineByField.values())];
}

const REPLACEMENTS: readonly unknown[] = [
  ...[undefined, null, true, -1, 1.5, 2 ** 31 - 1, 2 ** 31],
  ...['', '07', 'x'.repeat(129), '😀'.repeat(128), '😀'.repeat(129), '\ud83d'.repeat(129)],
  ...[[], [null], [1, 'p1'], [1, 2, 3], {}, { kind: 'weighted' }],
];

/** Returns every copy of `data` in which one value, at any depth, is replaced or added. */
function mutationsOf(data: unknown): readonly unknown[] {
  if (typeof data !== 'object' || data === null) return REPLACEMENTS;
  const withMember = (key: string, value: unknown): unknown =>
    Object.assign(Array.isArray(data) ? [] : {}, data, { [key]: value });
  return [
    ...REPLACEMENTS,
    ...['x-mine', 'constructor', 'a/b~c'].map((key) => withMember(key, null)),
    ...Object.entries(data).flatMap(([key, member]) =>
      mutationsOf(member).map((value) => withMember(key, value)),
    ),
  ];
}

describe('the generated validators', () => {
  const sampleLines = readSampleLines();
  const ajv = new Ajv2020({
    schemas: [schema],
    discriminator: true,
    verbose: true,
    messages: false,
    inlineRefs: false,
  });

  // The generator edits ajv's output, so the reference is ajv without those edits.
  it.each([
    ['header', isHeader],
    ['event', isEvent],
  ])(
    'report the same errors as ajv at run time for every mutated %s',
    { tags: 'long' },
    (name, isValid) => {
      const reference = ajv.getSchema(`${schema.$id}#/$defs/${name}`)!;
      const lines = sampleLines.filter((line) => reference(line) === true).flatMap(mutationsOf);
      const disagreements = lines.filter(
        (line) =>
          isValid(line) !== reference(line) || !isDeepStrictEqual(isValid.errors, reference.errors),
      );
      expect(disagreements).toEqual([]);
      expect(lines.filter((line) => !isValid(line)).length).toBeGreaterThan(1000);
    },
  );
});

describe('schema errors', () => {
  const position = { file: 'run.ndjson', line: 2 };
  const errorAt = (code: string, field: string): Error =>
    expect.objectContaining({ code, location: { ...position, field } });

  it.each([
    ['a missing field before an unknown one', { extra: 1 }, 'MISSING_FIELD', 'ballot'],
    ['an unknown field before a bad value', { ballot: -1, extra: 1 }, 'UNKNOWN_FIELD', 'extra'],
    ['the bad value that the schema lists first', { slot: -1, ballot: -1 }, 'BAD_VALUE', 'ballot'],
    ['a whole ballot, and not its bad part', { ballot: [1, ''] }, 'BAD_VALUE', 'ballot'],
    [
      'the first bad item',
      { ballot: 1, votes: [{}, { slot: -1 }, 7] },
      'BAD_VALUE',
      'votes[1].slot',
    ],
    ['an unknown kind before a missing field', { kind: 'promised' }, 'BAD_VALUE', 'kind'],
  ])('name %s', (_, fields, code, field) => {
    const event = { at: 'a1', kind: 'promise', ...fields };
    expect(() => validateEventShape(event, position)).toThrow(errorAt(code, field));
  });

  it.each(['a1', 'x-1'])('name the negative weight of the acceptor %s', (id) => {
    const header = {
      ...readSampleLines().find((line) => 'format' in line),
      quorums: { kind: 'weighted', weights: { [id]: -1 }, phase1: 1, phase2: 1 },
    };
    expect(() => validateHeaderShape(header, position)).toThrow(
      errorAt('BAD_VALUE', showPath(['quorums', 'weights', id])),
    );
  });
});

it.each([
  ['propose', 'ballot', '"kind": "accept"'],
  ['propose', 'colour', 'remove the field'],
  ['crash', 'ballot', 'remove the field'],
])('advises on a %s event with a %s: %s', (kind, field, hint) => {
  const event = { at: 'p1', kind, [field]: 1, value: 'x' };
  expect(() => validateEventShape(event, { file: 'run', line: 2 })).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(hint) }),
  );
});
