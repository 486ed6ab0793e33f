import { expect, it } from 'vitest';
import { readMap } from '../map-file.js';
import { checkLogs } from '../testing/check-logs.js';
import { momentSortKey, sortBallotNames } from './ballots.js';

it.each([
  [['start', '2', '2.0', '2.9', '2.10', '007', '7', '10', '100000000000000000001']],
  [['start', '-1000', '-999', '-887', '-879', '-10', '-9', '-1', '0', '1', '1.-2', '1.-1', '1.0']],
  [['1700000000', '1700000000.05', '1700000000.1', '1700000000.25', '1700000000.3']],
  [['09:00:01', '09:00:01.05', '09:00:01.25', '09:00:01.3', '09:00:02']],
  [['2024-01-10T11:00:00.5+02:00', '2024-01-10T09:00:01Z', '2024-01-10 04:00:02 -0500']],
  [
    [
      'ffffffff-0000-11ea-8abd-29471f5a41a1',
      '00000000-0001-11ea-0000-000000000009',
      '00000000-0001-11ea-8abd-29471f5a41a1',
      '00000000-0000-11eb-8abd-29471f5a41a1',
    ],
  ],
])('sort keys and the order of moments agree on %j', (ascending) => {
  const keys = ascending.map(momentSortKey);
  expect([...keys].sort()).toEqual(keys);
  expect(sortBallotNames([...ascending].reverse(), 'moments')).toEqual(ascending);
});

it.each([
  [['2-1', '2-2', '2-10', '3-1']],
  [['1-M3', '1-M10', '2-M1']],
  [['node-1', 'node-2']],
  [['(1)-1', '(1)-2']],
  [['(-2, 1)', '(-1, -7)', '(-1, -3)', '(0, 1)']],
  [['1700000000-9', '1700000000-10']],
  [['1700000000.9', '1700000000.10']],
])('tells a sign from a hyphen in %j', (ascending) => {
  expect(sortBallotNames(ascending.toReversed(), 'numbers')).toEqual(ascending);
});

async function verdictOf(log: string, ballots: string, earlierRule = ''): Promise<unknown> {
  const map = readMap(
    `format: paxcheck-map
version: 1
header: { profile: synod, since: 0, complete: [promise, accepted], nodes: [a, b, c] }
ballots: ${ballots}
lines:
  ${earlierRule}
  - match: '%{word:at} promised %{name:b}, had %{name:old}'
    events: [{ kind: promise, ballot: '{b}', votes: [{ ballot: '{old}', value: x }] }]
  - match: '%{word:at} voted %{name:b}'
    events: [{ kind: accepted, ballot: '{b}', value: x }]`,
    'map.yaml',
  );
  const [result] = (await checkLogs(map, { 'all.log': log })).values();
  return result!.verdict;
}

const withHint = (text: string): object => ({ hint: expect.stringContaining(text) as string });

it('advises an order that keeps the sign of a ballot', async () => {
  const log = 'a voted -887\na promised -879, had -887\n';
  await expect(verdictOf(log, 'integer')).rejects.toMatchObject(withHint('"ballots: numbers"'));
  expect(await verdictOf(log, 'numbers')).toBe('conforms');
  expect(await verdictOf(`${log}a voted -880\n`, 'numbers')).not.toBe('conforms');
});

it('advises a rule for a ballot that means "none"', async () => {
  const log = 'a promised 1, had -1\na voted 1\n';
  await expect(verdictOf(log, 'integer')).rejects.toMatchObject(withHint('an earlier rule'));
  const rule = `- { match: '%{word:at} promised %{int:b}, had -1', events: [{ kind: promise, ballot: '{b}', votes: [] }] }`;
  expect(await verdictOf(log, 'integer', rule)).toBe('conforms');
});

it.each([
  [['2027-01-08T10:00:00+01', '2027-01-08T09:30:00Z']],
  [['2027-01-08T10:00:01.25-0002', '2027-01-08T10:00:02.25-0001']],
])("tells a zone from a node's number in %j", (moments) => {
  expect(sortBallotNames(moments.toReversed(), 'moments')).toEqual(moments);
});
