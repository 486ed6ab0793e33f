import { readFileSync, readdirSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import schema from '../../../spec/schema/trace.schema.json' with { type: 'json' };
import { SchemaCompiler } from './schema.js';

const SUPPORTED_KEYWORDS = [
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
/** Up to three corpus lines for each combination of event kind and field types. */
const SAMPLE_LINES: unknown[] = (() => {
  const linesByShape = new Map<string, string[]>();
  for (const folder of ['accepted', 'rejected']) {
    for (const file of readdirSync(new URL(folder, corpus)).filter((name) =>
      name.endsWith('.ndjson'),
    )) {
      for (const line of readFileSync(new URL(`${folder}/${file}`, corpus), 'utf8')
        .split('\n')
        .filter((text) => text !== '')) {
        const { kind = 'header', ...otherFields } = JSON.parse(line) as { kind?: string };
        const key = `${kind} ${Object.entries(otherFields)
          .map(
            ([name, value]) =>
              `${name} ${name === 'ballot' ? JSON.stringify(value).replace(/\d+/g, '0') : typeof value}`,
          )
          .join()}`;
        const samples = linesByShape.get(key) ?? [];
        if (samples.length < 3) linesByShape.set(key, [...samples, line]);
      }
    }
  }
  return [...linesByShape.values()].flat().map((line) => JSON.parse(line) as unknown);
})();

const replacementValue = fc.constantFrom<unknown>(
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

/** Returns a copy of `data` with `value` placed at the position that `picks` selects. */
function mutate(data: unknown, picks: readonly number[], key: string, value: unknown): unknown {
  if (typeof data !== 'object' || data === null || picks.length === 0) return value;
  const [pick, ...remainingPicks] = picks;
  const keys = [...Object.keys(data), key];
  const chosenKey = keys[pick! % keys.length]!;
  if (Array.isArray(data))
    return chosenKey === key
      ? [...data, value]
      : data.map((item: unknown, index) =>
          String(index) === chosenKey ? mutate(item, remainingPicks, key, value) : item,
        );
  const mutatedChild = Object.hasOwn(data, chosenKey)
    ? mutate((data as Record<string, unknown>)[chosenKey], remainingPicks, key, value)
    : value;
  return { ...data, [chosenKey]: mutatedChild };
}

describe('schema validator', () => {
  it('supports every keyword that the trace schema uses', () => {
    const usedKeywords = new Set<string>();
    const walk = (node: object): void => {
      for (const [keyword, child] of Object.entries(node)) {
        usedKeywords.add(keyword);
        if (keyword === 'properties') Object.values(child as object).forEach(walk);
        else if (
          typeof child === 'object' &&
          child !== null &&
          keyword !== 'discriminator' &&
          keyword !== 'patternProperties'
        )
          (Array.isArray(child)
            ? (child as unknown[]).filter((item) => typeof item === 'object')
            : [child]
          ).forEach((item) => walk(item as object));
      }
    };
    Object.values(schema.$defs).forEach(walk);
    expect(
      [...usedKeywords].filter(
        (keyword) => !SUPPORTED_KEYWORDS.includes(keyword) && !/^\d+$/.test(keyword),
      ),
    ).toEqual([]);
    expect(
      JSON.stringify(schema)
        .match(/"patternProperties":\{[^}]*\}/g)!
        .every((text) => text === '"patternProperties":{"^x-":true}'),
    ).toBe(true);
  });

  it.each(['header', 'event'])(
    'reports the same errors as ajv for a randomly mutated %s from the corpus',
    (definition) => {
      const id = `${schema.$id}#/$defs/${definition}`;
      const [ajvValidate, validate] = [
        new Ajv2020({ schemas: [schema], discriminator: true, verbose: true }).getSchema(id)!,
        new SchemaCompiler(schema.$defs).validatorFor(definition),
      ];
      const keywordCounts = new Map<string, number>();
      const compare = (data: unknown): void => {
        const isValid = ajvValidate(data) as boolean;
        const ajvError = ajvValidate.errors?.at(-1);
        const violation = validate(data);
        expect([data, violation === null]).toEqual([data, isValid]);
        keywordCounts.set(
          ajvError?.keyword ?? 'none',
          (keywordCounts.get(ajvError?.keyword ?? 'none') ?? 0) + 1,
        );
        if (ajvError === undefined) return;
        expect([
          data,
          violation!.keyword,
          violation!.instancePath,
          violation!.parentSchema,
          violation!.data,
        ]).toEqual([
          data,
          ajvError.keyword,
          ajvError.instancePath,
          ajvError.parentSchema,
          ajvError.data,
        ]);
        if (ajvError.keyword === 'required' || ajvError.keyword === 'additionalProperties')
          expect(violation!.params).toEqual(ajvError.params);
      };
      for (const line of SAMPLE_LINES) compare(line);
      fc.assert(
        fc.property(
          fc.constantFrom(...SAMPLE_LINES),
          fc.array(fc.nat(50), { minLength: 1, maxLength: 4 }),
          name,
          replacementValue,
          (line, picks, key, value) => {
            compare(mutate(line, picks, key, value));
          },
        ),
        { numRuns: 6000 },
      );
      expect(keywordCounts.size).toBeGreaterThan(6);
      expect(keywordCounts.get('none')).toBeGreaterThan(50);
    },
  );
});
