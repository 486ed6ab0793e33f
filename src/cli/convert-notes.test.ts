import { expect, test } from 'vitest';
import { fromItf } from '../convert/from-itf.js';
import { fromTlcConsole } from '../convert/from-tlc-console.js';
import { fromTlc } from '../convert/from-tlc.js';
import { unrecognisedFormatError } from '../trace/parse/unrecognised.js';
import { describeImport } from './convert-notes.js';

const acceptors = ['a1', 'a2', 'a3'];
const PREPARE = { type: '1a', bal: 1 };
const TWO_VALUES = ['x', 'y'].map((val) => ({ type: '2a', bal: 1, val }));
const statesWith = (message: object) => [
  { sent: [], learned: [] },
  { sent: [message].flat(), learned: ['x'] },
];
const WARNING = 'calls this run a violation';

test('an import names the variables that it leaves out, and assumed quorums', () => {
  const states = statesWith(PREPARE);
  expect(describeImport(fromTlc(states, 'run.json', { acceptors }))).toEqual([
    expect.stringMatching(/without the variable learned\.$/),
    expect.stringContaining('--quorums'),
  ]);
  const messagesOnly = states.map(({ sent }) => ({ sent }));
  const options = { acceptors, quorums: { kind: 'majority' } } as const;
  expect(describeImport(fromTlc(messagesOnly, 'run.json', options))).toEqual([]);
});

test('the constants and metadata of a state are not left out', () => {
  const state = { '#meta': {}, Acceptor: acceptors, Quorum: [acceptors], sent: [PREPARE] };
  expect(describeImport(fromTlc([state], 'run.json'))).toEqual([]);
});

test('a long list of variables is cut short', () => {
  const state = {
    sent: [PREPARE],
    ...Object.fromEntries('abcdefghij'.split('').map((v) => [v, 0])),
  };
  expect(describeImport(fromTlc([state], 'run.json', { acceptors }))[0]).toMatch(/h and 2 more\.$/);
});

test.each([
  ['run.itf.json', 'violation', PREPARE, true],
  ['violation1.itf.json', undefined, PREPARE, true],
  ['run.itf.json', 'violation', TWO_VALUES, false],
  ['violation1.itf.json', 'ok', PREPARE, false],
  ['violations/example1.itf.json', undefined, PREPARE, false],
])('%s with the status %s and %j gets a warning: %s', (file, status, message, warns) => {
  const trace = fromItf({ '#meta': { status }, states: statesWith(message) }, file, { acceptors });
  expect(describeImport(trace).join().includes(WARNING)).toBe(warns);
});

test.each([1, 2])('%i harmless counterexamples of TLC get a warning', (count) => {
  const output = 'State 1: <Init>\n/\\ msgs = {[type |-> "1a", bal |-> 1]}\n\n'.repeat(count);
  const notes = describeImport(fromTlcConsole(output, 'MC.out', { acceptors })).join();
  expect([notes.includes(WARNING), notes.includes('Only the first')]).toEqual([true, count > 1]);
});

test("so does TLC's JSON dump", () => {
  const dump = { counterexample: { state: statesWith(PREPARE) } };
  expect(describeImport(fromTlc(dump, 'dump.json', { acceptors })).join()).toContain(WARNING);
});

test.each([
  ['TLC2 Version 2.18', true],
  ['@!@!@STARTMSG 2262:0 @!@!@', true],
  ['{"counterexample":{"state":[]}}', true],
  ['State 1: <Initial predicate>', true],
  ['Error: Invariant Safe is violated.', true],
  ['Error: disk full', false],
  ['server started', false],
])('check names convert for a file that begins with %s: %s', (text, namesConvert) => {
  const { hint } = unrecognisedFormatError('UNKNOWN_FORMAT', { file: 'run.out', line: 1 }, text);
  expect(hint.includes('paxcheck convert')).toBe(namesConvert);
});
