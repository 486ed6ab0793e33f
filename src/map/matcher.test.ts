import { expect, it } from 'vitest';
import { readMap } from './map-file.js';
import { checkLogs } from './testing/check-logs.js';

const MAP = `
format: paxcheck-map
version: 1
header: { profile: synod }
lines:
  - match: '(?<at>n[12]) decided %{word:value}(?: %{rest:unused})?'
    events: [{ kind: decided, value: '{value}' }]
`;
const LONG = 'a'.repeat(70_000);

it.each([
  ['values that differ after the cut', 'inconclusive', `n1 decided ${LONG}x\nn2 decided ${LONG}y`],
  ['a value that is cut in two places', 'inconclusive', `n1 decided ${LONG}\n> n2 decided ${LONG}`],
  ['equal values before the cut', 'conforms', `n1 decided x ${LONG}\nn2 decided x`],
  ['different values before the cut', 'unsafe', `n1 decided x ${LONG}\nn2 decided y`],
])('long records with %s: %s', async (_name, verdict, lines) => {
  const results = await checkLogs(readMap(MAP, 'map'), { log: `n1 decided x\n${lines}\n` });
  expect(results.get('')?.verdict).toBe(verdict);
});

const PAIR = "lists: { all: '%{int:slot}=%{int:value}' }";

it.each([
  ['inconclusive', PAIR, '1=5, 2=noop'],
  ['conforms', `${PAIR}, strip: { all: '%{int}=noop' }`, '1=5, 2=noop'],
  ['unsafe', "lists: { all: '%{int:slot}=%{word:value}' }", '1=5, 2=noop'],
  ['conforms', PAIR, '1=5 (term 3), 2=6; took=3ms'],
  ['conforms', "lists: { all: '%{int:slot} %{int:value}' }", '1 5, 1 5 in 3 ms'],
])('is %s with %s and the list %s', async (verdict, fields, items) => {
  const map = `
format: paxcheck-map
version: 1
header: { profile: multi }
lines:
  - { match: '%{word:at} decided %{rest:all}', ${fields},
      events: [{ each: all, kind: decided, slot: '{slot}', value: '{value}' }] }`;
  const log = `n1 decided 1=5, 2=6\nn2 decided 1=5\nn3 decided ${items}\n`;
  expect((await checkLogs(readMap(map, 'map'), { log })).get('')?.verdict).toBe(verdict);
});
