import { readFileSync, readdirSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import { Checks } from './schema.js';

const KNOWN = [
  'title',
  'description',
  '$ref',
  'type',
  'const',
  'enum',
  'anyOf',
  'oneOf',
  'discriminator',
  'required',
  'properties',
  'patternProperties',
  'additionalProperties',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'pattern',
  'minItems',
  'maxItems',
  'prefixItems',
  'items',
];

const corpus = new URL('../../../traces/', import.meta.url);
/** Some lines of each kind from the corpus. */
const LINES: unknown[] = (() => {
  const kinds = new Map<string, string[]>();
  for (const folder of ['accepted', 'rejected']) {
    for (const file of readdirSync(new URL(folder, corpus)).filter((name) =>
      name.endsWith('.ndjson'),
    )) {
      for (const line of readFileSync(new URL(`${folder}/${file}`, corpus), 'utf8')
        .split('\n')
        .filter((text) => text !== '')) {
        const { kind = 'header', ...rest } = JSON.parse(line) as { kind?: string };
        const key = `${kind} ${Object.entries(rest)
          .map(
            ([name, value]) =>
              `${name} ${name === 'ballot' ? JSON.stringify(value).replace(/\d+/g, '0') : typeof value}`,
          )
          .join()}`;
        const known = kinds.get(key) ?? [];
        if (known.length < 3) kinds.set(key, [...known, line]);
      }
    }
  }
  return [...kinds.values()].flat().map((line) => JSON.parse(line) as unknown);
})();

const odd = fc.constantFrom<unknown>(
  null,
  true,
  0,
  -1,
  1.5,
  2 ** 31,
  2 ** 31 - 1,
  '',
  'x',
  '7',
  'x'.repeat(129),
  '😀'.repeat(128),
  [],
  [1],
  [1, 'p1'],
  ['a', 'b', 'c'],
  [null],
  {},
  { kind: 'integer' },
  { kind: 'pair' },
  { at: 'a1', i: 0 },
  { ballot: 1 },
  'prepare',
  'decided',
  undefined,
);
const name = fc.constantFrom(
  'x-mine',
  'y',
  'kind',
  'ballot',
  'votes',
  'value',
  'a/b~c',
  'toString',
  'constructor',
  '0',
  'slot',
  'quorum',
  'weights',
  'owners',
);

/** The data with something else at one place, chosen by the numbers. */
function changed(data: unknown, picks: readonly number[], key: string, value: unknown): unknown {
  if (typeof data !== 'object' || data === null || picks.length === 0) return value;
  const [pick, ...rest] = picks;
  const keys = [...Object.keys(data), key];
  const chosen = keys[pick! % keys.length]!;
  if (Array.isArray(data))
    return chosen === key
      ? [...data, value]
      : data.map((item: unknown, at) =>
          String(at) === chosen ? changed(item, rest, key, value) : item,
        );
  const inner = Object.hasOwn(data, chosen)
    ? changed((data as Record<string, unknown>)[chosen], rest, key, value)
    : value;
  return { ...data, [chosen]: inner };
}

describe('small schema', () => {
  it('knows every word of the schema of traces', () => {
    const words = new Set<string>();
    const walk = (node: object): void => {
      for (const [word, below] of Object.entries(node)) {
        words.add(word);
        if (word === 'properties') Object.values(below as object).forEach(walk);
        else if (
          typeof below === 'object' &&
          below !== null &&
          word !== 'discriminator' &&
          word !== 'patternProperties'
        )
          (Array.isArray(below)
            ? (below as unknown[]).filter((item) => typeof item === 'object')
            : [below]
          ).forEach((item) => walk(item as object));
      }
    };
    Object.values(schema.$defs).forEach(walk);
    expect([...words].filter((word) => !KNOWN.includes(word) && !/^\d+$/.test(word))).toEqual([]);
    expect(
      JSON.stringify(schema)
        .match(/"patternProperties":\{[^}]*\}/g)!
        .every((text) => text === '"patternProperties":{"^x-":true}'),
    ).toBe(true);
  });

  it.each(['header', 'event'])(
    'has the complaints of ajv about a %s (corpus, changed at random)',
    (definition) => {
      const id = `${schema.$id}#/$defs/${definition}`;
      const [theirs, ours] = [
        new Ajv2020({ schemas: [schema], discriminator: true, verbose: true }).getSchema(id)!,
        new Checks(schema.$defs).named(definition),
      ];
      const keywords = new Map<string, number>();
      const compare = (data: unknown): void => {
        const isGood = theirs(data) as boolean;
        const complaint = theirs.errors?.at(-1);
        const own = ours(data);
        expect([data, own === null]).toEqual([data, isGood]);
        keywords.set(
          complaint?.keyword ?? 'none',
          (keywords.get(complaint?.keyword ?? 'none') ?? 0) + 1,
        );
        if (complaint === undefined) return;
        expect([data, own!.keyword, own!.instancePath, own!.parentSchema, own!.data]).toEqual([
          data,
          complaint.keyword,
          complaint.instancePath,
          complaint.parentSchema,
          complaint.data,
        ]);
        if (complaint.keyword === 'required' || complaint.keyword === 'additionalProperties')
          expect(own!.params).toEqual(complaint.params);
      };
      for (const line of LINES) compare(line);
      fc.assert(
        fc.property(
          fc.constantFrom(...LINES),
          fc.array(fc.nat(50), { minLength: 1, maxLength: 4 }),
          name,
          odd,
          (line, picks, key, value) => {
            compare(changed(line, picks, key, value));
          },
        ),
        { numRuns: 6000 },
      );
      expect(keywords.size).toBeGreaterThan(6);
      expect(keywords.get('none')).toBeGreaterThan(50);
    },
  );
});
