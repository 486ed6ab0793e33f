import { describe, expect, it } from 'vitest';
import { readMap } from '../map-file.js';
import { guessRecordStart, guessFieldRoles, guessInputFormat } from './fields.js';
import { draftMap, MessagePatternCounter, guessNodeNames } from './propose.js';
import type { LogRecord } from '../records.js';

const draftFor = (records: readonly LogRecord[]): string => {
  const fieldRoles = guessFieldRoles(records);
  const counter = new MessagePatternCounter();
  for (const record of records)
    counter.add(
      fieldRoles === null
        ? record
        : { ...record, text: record.fields[fieldRoles.messageField] ?? '' },
    );
  return draftMap(counter.sortedPatterns, {
    fields: fieldRoles,
    input: fieldRoles === null ? 'lines' : 'json',
  });
};
const eventsIn = (text: string): unknown[] =>
  readMap(text, 'proposed').source.lines.flatMap(({ events = [] }) => events);

describe('drafting a map', () => {
  it('turns text messages with Paxos vocabulary into events with captures', () => {
    const lines = [
      '12:00:01 DEBUG accepted term 3 index 7',
      '12:00:02 DEBUG accepted term 4 index 8',
      '12:00:02 INFO GET /health',
    ];
    expect(eventsIn(draftFor(lines.map((text, line) => ({ line, text, fields: {} }))))).toEqual([
      { kind: 'accepted', ballot: '{term}', slot: '{index}' },
    ]);
  });

  it('finds the message field, the node field and a two-field ballot in JSON', () => {
    const commonFields = (host: string, event: string) => ({
      level: 'debug',
      time: '2026-01-01T00:00:00Z',
      host,
      event,
    });
    const rows: Record<string, string>[] = [
      {
        ...commonFields('n1', 'vote.accepted'),
        'era.n': '3',
        'era.by': 'n1',
        row: '7',
        digest: 'a1',
      },
      {
        ...commonFields('n2', 'vote.accepted'),
        'era.n': '3',
        'era.by': 'n1',
        row: '7',
        digest: 'a1',
      },
      { ...commonFields('n2', 'http.request'), path: '/' },
      { ...commonFields('n1', 'row.decided'), row: '7', digest: 'a1' },
    ];
    const text = draftFor(rows.map((fields, line) => ({ line, text: '', fields })));
    expect(readMap(text, 'proposed').source).toMatchObject({
      input: 'json',
      text: 'event',
      ballots: 'numbers',
    });
    expect(eventsIn(text)).toEqual([
      {
        at: '{host}',
        kind: 'accepted',
        ballot: '{era.n}.{era.by}',
        slot: '{row}',
        value: '{digest}',
      },
      { at: '{host}', kind: 'decided', slot: '{row}', value: '{digest}' },
    ]);
  });

  it('handles lists of any length and ballots that name their owner', () => {
    const lines = [
      'INFO accepted slots [2, 3] ballot=3.2',
      'INFO accepted slots [4] ballot=3.2',
      'INFO prepare ballot=4.n1 fromSlot=5',
      'INFO received prepare, ballot=4.n1',
    ];
    const text = draftFor(lines.map((line, index) => ({ line: index, text: line, fields: {} })));
    expect(readMap(text, 'proposed').source).toMatchObject({
      ballots: 'numbers',
      lines: [{ lists: { slots: '%{int:slot}' } }, {}, { events: [] }],
    });
    expect(eventsIn(text)).toEqual([
      { each: 'slots', kind: 'accepted', ballot: '{ballot}', slot: '{slot}' },
      { kind: 'prepare', ballot: '{ballot}', from: '{fromslot}' },
    ]);
  });

  it('finds node names, ballots with owners and quoted values in a log file shared by several nodes', () => {
    const lines = [
      "2026-01-01 10:00:00,123 paxos a: accepted slot 1 'x' in 1.a",
      "2026-01-01 10:00:00,124 paxos b: accepted slot 1 'x' in 1.a",
      '2026-01-01 10:00:00,125 paxos b: promised 2.b',
    ];
    const counter = new MessagePatternCounter(guessNodeNames(lines));
    for (const [line, text] of lines.entries()) counter.add({ line, text, fields: {} }, 'server');
    const text = draftMap(counter.sortedPatterns, { fields: null, input: 'lines' });
    expect(readMap(text, 'proposed').source.file).toBeUndefined();
    expect(text).toContain('paxos %{name:at}: accepted');
    expect(eventsIn(text)).toEqual([
      { kind: 'accepted', ballot: '{in}', slot: '{slot}', value: '{quoted}' },
      { kind: 'promise', ballot: '{promised}' },
    ]);
  });

  it('does not take leading words for nodes unless two of them log the same message', () => {
    expect(guessNodeNames(['server: started', 'http: GET /health', 'store: opened'])).toEqual([]);
  });

  it('drafts one single-decree trace per key', () => {
    const rows: Record<string, string>[] = [
      { op: 'accepted', key: 'a', ballot: '3', node: 'n1' },
      { op: 'propose', key: 'b', ballot: '3', node: 'n2', 'value.to': '1' },
    ];
    const text = draftFor(rows.map((fields, line) => ({ line, text: '', fields })));
    expect(readMap(text, 'proposed').source).toMatchObject({
      header: { profile: 'synod' },
      trace: '{key}',
    });
    expect(eventsIn(text)).toEqual([
      { at: '{node}', kind: 'accepted', ballot: '{ballot}' },
      { at: '{node}', kind: 'accept', ballot: '{ballot}', value: '{value}' },
    ]);
  });

  it('guesses the input format and the start of multi-line records', () => {
    expect(guessInputFormat(['12:00 {"a":1}', '{"b":{"c":2}}'])).toBe('json');
    expect(guessInputFormat(['when;who;what', '12:00;n1;vote', '12:00;n2;"a;b"'])).toBe('csv');
    expect(guessInputFormat(['started, n1, fine at 12:00', 'vote 1, 2, 3'])).toBe('lines');
    expect([
      guessRecordStart(['[1] vote', '  ballot: 1', '[2] vote', '  ballot: 2']),
      guessRecordStart(['vote 1', 'vote 2']),
    ]).toEqual(['^\\S', undefined]);
  });

  it('gives a starting point when no message has Paxos vocabulary', () => {
    const text = draftFor([{ line: 1, text: 'zork 5 at 7', fields: {} }]);
    expect(text).toContain('kinds prepare, promise, accept, accepted, decided');
    expect(readMap(text, 'proposed').lines).toHaveLength(1);
  });
});
