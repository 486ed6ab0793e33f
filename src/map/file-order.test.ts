import { describe, expect, it } from 'vitest';
import { readMap } from './map-file.js';
import { type LogTexts, checkLogs } from './testing/check-logs.js';

const mapWith = (settings = '') =>
  readMap(
    `format: paxcheck-map
version: 1
header: { profile: synod, order: total, complete: [promise, accept, accepted], nodes: [a, b, c] }
${settings}
lines:
  - match: '(?:%{time:time} )?%{word:at} promises %{int:ballot}'
    events: [{ kind: promise, ballot: '{ballot}' }]
  - match: '(?:%{time:time} )?%{word:at} proposes %{word:value} in %{int:ballot}'
    events: [{ kind: accept, ballot: '{ballot}', value: '{value}' }]
  - match: '(?:%{time:time} )?%{word:at} votes %{word:value} in %{int:ballot}'
    events: [{ kind: accepted, ballot: '{ballot}', value: '{value}' }]`,
    'test',
  );

/** Node c leads, so a's and b's votes precede their proposal in the order of the file names. */
const run = (secondValue: string): string[] =>
  [1, 2]
    .flatMap((ballot) => {
      const value = ballot === 1 ? 'x' : secondValue;
      return [
        ...['a', 'b'].map((node) => `${node} promises ${ballot}`),
        `c proposes ${value} in ${ballot}`,
        ...['a', 'b'].map((node) => `${node} votes ${value} in ${ballot}`),
      ];
    })
    .map((line, second) => `2026-01-02 10:00:0${second} ${line}\n`);

const withoutTimes = (lines: readonly string[]): string[] => lines.map((line) => line.slice(20));
const byNode = (lines: readonly string[]): LogTexts =>
  Object.fromEntries(
    ['a', 'b', 'c'].map((node) => [
      `${node}.log`,
      lines.filter((line) => new RegExp(`\\b${node} `).test(line)).join(''),
    ]),
  );
const laterHalfFirst = (lines: readonly string[]): LogTexts => ({
  'after.log': lines.slice(5).join(''),
  'before.log': lines.slice(0, 5).join(''),
});

async function outcomeOf(logs: LogTexts, settings?: string): Promise<string[]> {
  const { verdict, trace } = (await checkLogs(mapWith(settings), logs)).get('')!;
  return [verdict, trace.header.order];
}

describe('a map with total order and several log files', () => {
  describe.each([
    ['x', 'conforms'],
    ['y', 'unsafe'],
  ])('of a run whose second ballot proposes %s', (value, verdict) => {
    it('checks the files of separate nodes in per-node order', async () => {
      const logs = byNode(withoutTimes(run(value)));
      const result = (await checkLogs(mapWith(), logs)).get('')!;
      expect(result.verdict).toBe(verdict);
      expect(JSON.stringify(result.trace.header)).toContain('only the order within each node');
    });

    it('merges the files by the capture that "sort" names', async () =>
      expect(await outcomeOf(byNode(run(value)), 'sort: time')).toEqual([verdict, 'total']));

    it('does not trust a "sort" that no line has', async () =>
      expect((await outcomeOf(byNode(withoutTimes(run(value))), 'sort: time'))[0]).toBe(verdict));

    it('orders consecutive files by their timestamps, not by their names', async () =>
      expect(await outcomeOf(laterHalfFirst(run(value)))).toEqual([verdict, 'total']));
  });

  it('refuses files that share a node and have no timestamps', async () =>
    expect(outcomeOf(laterHalfFirst(withoutTimes(run('x'))))).rejects.toMatchObject({
      got: 'timestamps that overlap or are missing',
      hint: expect.stringContaining('"sort"'),
    }));

  it('refuses files that share a node and overlap in time', async () => {
    const [even, odd] = [0, 1].map((parity) => run('x').filter((_, index) => index % 2 === parity));
    await expect(outcomeOf({ even: even!.join(''), odd: odd!.join('') })).rejects.toMatchObject({
      got: 'timestamps that overlap or are missing',
    });
  });
});
