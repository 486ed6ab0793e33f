import { describe, expect, it } from 'vitest';
import { provenanceOf } from '../trace/provenance.js';
import { readMap } from './map-file.js';
import { type LogTexts, checkLogs, tracesOf } from './testing/check-logs.js';

const MAP_TEXT = `format: paxcheck-map
version: 1
header: { profile: multi }
prefix: ' %{word:at}: '
scope: [at]
lines:
  - match: 'ballot %{int:ballot}'
  - { match: 'vote %{int:slot}', events: [{ kind: accepted, ballot: '{ballot}', slot: '{slot}' }] }
  - { match: 'learn %{int:slot}', events: [{ kind: decided, slot: '{slot}', value: x }] }`;
const MAP = readMap(MAP_TEXT, 'test');

/** Writes a log file. `7@20` means that the node learns slot 7 in second 20. */
const logOf = (steps: string, node = 'a'): string =>
  steps.replace(
    /(\d+)@([\d.]+) ?/g,
    (_, slot: string, second: string) =>
      `${new Date(Date.UTC(2026, 0) + 1000 * Number(second)).toISOString()} ${node}: learn ${slot}\n`,
  );

/** Returns the slots of a node's events, with `?` for a gap. */
async function read(logs: LogTexts, node = 'a'): Promise<string> {
  const events = (await tracesOf(MAP, logs))[0]!.events.map(({ event }) => event);
  return events
    .filter(({ at }) => at === node)
    .map((event) => ('slot' in event ? event.slot : '?'))
    .join(' ');
}

describe('one log file', () => {
  it.each([
    ['exported three times', '1@1 2@2 1@1 2@2 1@1 2@2 3@3', '1 2 3'],
    ['with overlapping exports', '1@1 2@2 3@3 2@2 3@3 4@4', '1 2 3 4'],
    ['with an event twice in both exports', '1@1 1@1 2@2 1@1 1@1 2@2', '1 1 2'],
    ['with equal lines within a second', '1@1 2@1 1@1 2@1 3@2', '1 2 1 2 3'],
    ['with a replay that takes another course', '1@1 2@2 3@3 1@1 2@2 4@2.5 5@9', undefined],
    ['with a slow thread', '1@1 2@2.5 3@2.4 4@3', '1 2 3 4'],
    ['with a small correction of the clock', '1@1 2@30 3@20 4@40', '1 2 3 4'],
    ['whose clock repeats an hour', '1@1 2@900 3@3600 4@9 5@1800', '1 2 3 4 5'],
    ['with mixed precisions', '1@1.9 2@1 3@1', '1 2 3'],
    ['with the newer container first', '3@30 4@40 1@10 2@20', undefined],
    ['with a container out of place', '1@1 3@300 2@200 4@400', undefined],
  ])('%s', async (_, steps, slots) => {
    const result = read({ log: logOf(steps) });
    if (slots === undefined) await expect(result).rejects.toThrow(/oldest first/);
    else expect(await result).toBe(slots);
  });

  it('is refused at the first of the older lines', async () =>
    expect(read({ log: logOf('3@30 4@40 1@10 2@20') })).rejects.toMatchObject({
      location: { file: 'log', line: 3 },
      got: 'a timestamp 30 s before that of line 2',
    }));

  it('may hold one node after another', async () =>
    expect(await read({ log: logOf('1@30 2@40', 'b') + logOf('1@1 2@2') })).toBe('1 2'));

  it('is refused if it repeats itself without timestamps', async () => {
    const log = logOf('1@1 2@2 3@3 4@4').replace(/^\S+/gm, '');
    await expect(read({ log: log + log })).rejects.toThrow(/a second time/);
  });

  it('is refused if every line is doubled', async () =>
    expect(read({ log: logOf('1@1 1@1 2@2 2@2 3@3 3@3 4@4 4@4') })).rejects.toThrow(
      /a second time/,
    ));

  it('loses its copy even if the marks do not fit in memory', { tags: 'long' }, async () => {
    const slots = Array.from({ length: 2100 }, (_, slot) => slot);
    const log = logOf(slots.map((slot) => `${slot}@${slot}`).join(' '));
    expect(await read({ log: log + log })).toBe(slots.join(' '));
  });
});

describe('a tolerated step back in time', () => {
  const stepsBackIn = async (logs: LogTexts, map = MAP): Promise<string[]> =>
    (await tracesOf(map, logs)).map(({ header }) => provenanceOf(header)!.stepBack ?? '');

  it('is noted in its trace', async () =>
    expect(await stepsBackIn({ log: logOf('1@1 2@30 3@20 4@40') })).toEqual([
      expect.stringContaining('log:3 is dated 10 s before line 2'),
    ]));

  it('is noted in no other trace', async () => {
    const log = logOf('1@1 2@30 3@20 4@40') + logOf('1@1 2@30', 'b');
    expect(await stepsBackIn({ log }, readMap(`${MAP_TEXT}\ntrace: '{at}'`, 'test'))).toEqual([
      expect.stringContaining('log:3'),
      '',
    ]);
  });

  it.each([
    ['if a node is blamed', 3, 1],
    ['in no other report', 2, 0],
  ])('is named %s', async (_, ballot, count) => {
    const rule = "{ match: 'promise %{int:b}', events: [{ kind: promise, ballot: '{b}' }] }";
    const log = logOf('5@0.5 1@1 2@30 3@20 6@40')
      .replace('learn 5', 'promise 1')
      .replace('learn 1', 'ballot 2')
      .replace('learn 2', `promise ${ballot}`)
      .replace(/learn (?=[36])/g, 'vote ');
    const text = MAP_TEXT.replace('multi', 'multi, complete: [promise, accepted]');
    const results = await checkLogs(readMap(`${text}\n  - ${rule}`, 'test'), { log });
    const { assumptions } = results.get('')!.evidence!;
    expect(assumptions.filter(({ kind }) => kind === 'map-limit')).toHaveLength(count);
  });

  it.each([
    ['between two nodes', logOf('1@30 2@40', 'b') + logOf('1@1 2@2')],
    ['to a copy', logOf('1@1 2@2 3@3 2@2 3@3 4@4')],
    ['within a timestamp of whole seconds', logOf('1@1.9 2@1 3@1')],
  ])('is not noted %s', async (_, log) => expect(await stepsBackIn({ log })).toEqual(['']));
});

describe('the files of one node', () => {
  it.each([
    ['follow their timestamps', '3@30', '1@1 2@2', '1 2 ? 3'],
    ['have no gap if they overlap', '2@2 3@3 4@4', '1@1 2@2 3@3', '1 2 3 4'],
    ['may contain each other', '2@2 3@3', '1@1 2@2 3@3 4@4', '1 2 3 4'],
    ['keep an event that recurs within a second', '2@2 3@3', '1@1 2@2', '1 2 ? 2 3'],
  ])('%s', async (_, x, y, slots) => expect(await read({ x: logOf(x), y: logOf(y) })).toBe(slots));

  it('pass New Year without a year', async () => {
    const [older, newer] = ['Dec 31 23:59:00 a: learn 1\n', 'Jan  1 00:01:00 a: learn 2\n'];
    expect(await read({ newer, older })).toBe('1 ? 2');
    expect(await read({ log: older + newer })).toBe('1 2');
  });

  it('keep their order as daylight saving time ends', async () => {
    const log = '2026-10-25T02:50:00.5+02:00 a: learn 1\n2026-10-25T02:10:00.5+01:00 a: learn 2\n';
    expect(await read({ log })).toBe('1 2');
  });
});

it.each([
  'Mar 04 10:00:00 host systemd-journald[9]: Suppressed 2 messages from db.service',
  '{"MESSAGE":"Suppressed 2 messages from db.service","N_DROPPED":"2"}',
])('every node has a gap, and loses its captures, at %s', async (notice) => {
  const log = ` a: ballot 1\n a: vote 1\n${notice}\n a: learn 2\n a: vote 3\n b: learn 4\n`;
  expect(await read({ log })).toBe('1 ? 2 ?');
  expect(await read({ log }, 'b')).toBe('? 4');
});
