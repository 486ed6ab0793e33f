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
