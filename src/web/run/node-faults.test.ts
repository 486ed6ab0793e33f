import { expect, it } from 'vitest';
import { playbackOfRun } from '../playback/run-playback.js';
import { formatRunTable } from '../playback/text-export.js';
import { acceptorInputs, serializeRunAsTrace } from './export.js';
import { readLink, writeLink } from './link.js';
import { type Run, executeRun } from './run.js';
import { findShortestRun } from './shortest.js';
import { parseRun } from './testing/parse-run.js';

const CHOSEN = 'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2';
const ALL_FAULTS = `${CHOSEN} down~p1 cut~p2 cut~a3 wipe~a1 up~p1 mend~p2 mend~a3`;

it('keeps every fault in a link', () => {
  const run = parseRun(ALL_FAULTS);
  const link = writeLink(run, 8);
  expect(link).toContain(`run=${ALL_FAULTS.replaceAll(' ', ',')}&`);
  expect(readLink(link)).toEqual({ run, cursor: 8, problem: null });
});

it.each([
  ['down~p1,prepare1', 'p1 is down'],
  ['prepare1,cut~p1,prepare1~a1', 'p1 is cut off'],
  ['prepare1,cut~a2,prepare1~a2', 'a2 is cut off'],
  ['down~p3', 'no such leader'],
  ['cut~a4', 'no such acceptor'],
  ['wipe~a4', 'no such ballot, value or acceptor'],
  ['wipe~a1&slots=2', 'cannot restart this kind of acceptor'],
  ['up~a1', 'cannot read step 1'],
  ['wipe~p1', 'cannot read step 1'],
])('refuses the run %s', (steps, problem) => {
  expect(readLink(`run=${steps}`)!.problem).toContain(problem);
});

it('delivers what a leader sent before it crashed', () => {
  expect(executeRun(parseRun('prepare1 down~p1 prepare1~a1')).invalidStep).toBeNull();
});

it('loses a disk as mutant D3 does, and keeps the disk in other restarts', () => {
  const endOf = (run: Run) => executeRun(run).steps.at(-1)!.after;
  expect(endOf(parseRun(`${CHOSEN} wipe~a1 crash~a2`))).toEqual(
    endOf(parseRun(`${CHOSEN} crash~a1`, { mutants: ['D3'] })),
  );
});

it('puts each fault in the lane of its node, and blames only the lost disk', () => {
  const playback = playbackOfRun(parseRun(ALL_FAULTS));
  const rows = playback.rows.slice(6);
  expect(rows.map(({ laneIndex }) => playback.lanes[laneIndex]!.id).join(' ')).toBe(
    'p1 p2 a3 a1 p1 p2 a3',
  );
  expect(playback.rows.flatMap(({ fault }) => fault?.rule ?? [])).toEqual(['restart-remembers']);
  const table = formatRunTable(playback, 13, 'A run.', 'Markdown');
  for (const text of [
    '7 | crash p1',
    '9 | cut off a3',
    '10 | restart a1 without its disk',
    '13 | reconnect a3',
  ])
    expect(table).toContain(text);
});

it('exports a lost disk as the crash of the mutant, and the inputs that follow it', () => {
  expect(serializeRunAsTrace(parseRun(`${ALL_FAULTS} prepare2 prepare2~a1`), 'run')).toBe(
    serializeRunAsTrace(
      parseRun(`${CHOSEN} crash~a1 prepare2 prepare2~a1`, { mutants: ['D3'] }),
      'run',
    ),
  );
  expect(acceptorInputs(parseRun(`${ALL_FAULTS} prepare2 prepare2~a1`), 0, 15)).toBe('prepare(2)');
});

it('finds the second chosen value that a lost disk allows', () => {
  const run = parseRun(ALL_FAULTS);
  const search = findShortestRun({ run, from: 13, goal: { kind: 'disagreement' } });
  let result = search.next();
  while (!result.done) result = search.next();
  // One more ballot: a prepare, two promises, a proposal and two votes.
  expect(result.value).toMatchObject({ kind: 'found', actions: { length: 6 } });
});
