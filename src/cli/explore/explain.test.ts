import { afterEach, expect, test, vi } from 'vitest';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { EVERY_RULE } from '../../../model/rules/rules.js';
import { explainCommand } from './explain.js';

function explain(...args: string[]): string {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  explainCommand().parse(args, { from: 'user' });
  return String(log.mock.lastCall![0]);
}

afterEach(() => vi.restoreAllMocks());

const normalize = (name: string): string => name.toLowerCase().replaceAll('-', '');

test.each([
  ...EVERY_RULE.map(({ id }) => id),
  ...PROPERTIES.map(({ name }) => name),
  'stuck',
  'assertion',
  'nondeterministic',
  'inconclusive',
  'no-order',
])('lists and explains %s', (id) => {
  const { name, sentence } = JSON.parse(explain(id, '--json')) as {
    name: string;
    sentence: string;
  };
  expect(normalize(name)).toBe(normalize(id));
  expect(explain(id)).toContain(`${name}: ${sentence}`);
  expect(explain()).toContain(`\n  ${id} `);
});

test('rejects an unknown id', () => {
  expect(() => explain('stuk')).toThrow('There is no topic named stuk.');
});
