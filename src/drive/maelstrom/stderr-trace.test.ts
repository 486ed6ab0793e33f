import { describe, expect, it } from 'vitest';
import { buildHeader } from '../../testing/traces.js';
import { StderrTraces } from './stderr-trace.js';

const NODES = ['n0', 'n1', 'n2'];
const HEADER = buildHeader({
  version: '1.1',
  profile: 'register',
  nodes: NODES.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
  order: 'per-node',
  complete: ['prepare', 'promise', 'accept', 'accepted'],
  durable: 'none',
});

type Event = { at: string } & Record<string, unknown>;

/** A ballot in which `leader` and n2 choose `value`, and neither reports a vote. */
const ballotOf = (leader: string, ballot: number, value: string, fields: object = {}): Event[] => [
  { at: leader, kind: 'prepare', ballot, ...fields },
  { at: leader, kind: 'promise', ballot, votes: [], ...fields },
  { at: 'n2', kind: 'promise', ballot, votes: [], ...fields },
  { at: leader, kind: 'accept', ballot, value, ...fields },
  { at: leader, kind: 'accepted', ballot, value, ...fields },
  { at: 'n2', kind: 'accepted', ballot, value, ...fields },
];

/** Correct if the two ballots have different keys. Otherwise n2 hides its vote of ballot 1. */
const twoBallots = (first: object = {}, second: object = first): Event[] => [
  ...ballotOf('n0', 1, 'x', first),
  ...ballotOf('n1', 2, 'y', second),
];

function collect(
  header: object | undefined,
  events: readonly Event[],
  format: (record: object) => string = JSON.stringify,
): StderrTraces {
  const traces = new StderrTraces(NODES, (node) => `${node}.log`);
  for (const node of NODES) {
    traces.addLine(node, 'starting');
    if (header !== undefined) traces.addLine(node, format(header));
  }
  for (const event of events) traces.addLine(event.at, format(event));
  return traces;
}

describe('trace events on stderr', () => {
  it('cannot pass if some were dropped at the limit on their size', async () => {
    const events = twoBallots({ 'x-key': 1 }, { 'x-key': 2 });
    const padded = events.map((event) => ({ ...event, 'x-text': 'a'.repeat(3_000_000) }));
    expect(await collect(HEADER, events).check()).not.toHaveProperty('unchecked');
    expect((await collect(HEADER, padded).check())?.unchecked).toContain(
      'Only the first 32 million',
    );
  });

  it.each(['170000000000', '170000000000000000'])(
    'tells apart the ballots that start with %s',
    async (digits) => {
      const widen = (record: object): string =>
        JSON.stringify(record).replace('"ballot":', `$&${digits}`);
      const verdictsOf = async (events: Event[]) =>
        (await collect(HEADER, events, widen).check())?.verdicts;
      const second = ballotOf('n1', 2, 'y');
      const firstPhase1 = ballotOf('n0', 1, 'x').slice(0, 3);
      expect(await verdictsOf([...firstPhase1, ...second])).toMatchObject({ conforms: 1 });
      expect(await verdictsOf(twoBallots())).toMatchObject({ unsafe: 1 });
    },
  );

  it.each([1, 3])(
    'reports a violated safety rule in key 2, not a deviation in key %i',
    async (key) => {
      const lowerPromise: Event[] = [
        { at: 'n0', kind: 'prepare', ballot: 1, 'x-key': key },
        ...ballotOf('n1', 2, 'x', { 'x-key': key }),
        { at: 'n0', kind: 'promise', ballot: 2, votes: [], 'x-key': key },
        { at: 'n0', kind: 'promise', ballot: 1, votes: [], 'x-key': key },
      ];
      const sharedBallot: Event[] = [
        ...ballotOf('n0', 1, 'x', { 'x-key': 2 }),
        { at: 'n1', kind: 'prepare', ballot: 1, 'x-key': 2 },
      ];
      const events =
        key === 1 ? [...lowerPromise, ...sharedBallot] : [...sharedBallot, ...lowerPromise];
      expect(await collect(HEADER, events).check()).toMatchObject({
        verdicts: { deviates: 2 },
        violation: { rule: 'ballot-owned' },
      });
    },
  );

  it('ignores ordinary logging, also of Paxos messages', async () => {
    const traces = collect(undefined, []);
    traces.addLine('n0', 'Received {"src":"n1","body":{"kind":"prepare","ballot":3}}');
    traces.addLine('n0', '{"at":"12:00:01","kind":"accept","peer":"n1"}');
    traces.addLine('n0', 'Sending {"kind":"promise","ballot":');
    expect(await traces.check()).toBeUndefined();
  });

  it.each([
    ['plain lines', (record: object) => JSON.stringify(record)],
    ['a text prefix', (record: object) => `12:00:01 INFO ${JSON.stringify(record)}`],
    ['logger fields', (record: object) => JSON.stringify({ level: 30, ...record })],
  ])('checks each key separately, with %s', async (_name, format) => {
    const events = twoBallots({ 'x-key': 1 }, { 'x-key': 2 });
    const summary = await collect(HEADER, events, format).check();
    expect(summary).toMatchObject({ events: 12, verdicts: { conforms: 2 }, notes: [] });
    expect(summary!.violation).toBeUndefined();
  });

  it('separates traces by the id of their header', async () => {
    const traces = collect({ ...HEADER, id: 'a' }, ballotOf('n0', 1, 'x'));
    for (const node of NODES) traces.addLine(node, JSON.stringify({ ...HEADER, id: 'b' }));
    for (const event of ballotOf('n1', 2, 'y')) traces.addLine(event.at, JSON.stringify(event));
    expect((await traces.check())!.verdicts.conforms).toBe(2);
  });

  it.each([
    ['per-node order', HEADER],
    ['a total order and a count', { ...HEADER, order: 'total', events: 1 }],
  ])('cites the line of a hidden vote, if the header declares %s', async (_name, header) => {
    const summary = await collect(header, twoBallots()).check();
    expect(summary!.violation).toMatchObject({
      verdict: 'unsafe',
      rule: 'promise-reports-highest-vote',
      file: 'n2.log',
      line: 5,
    });
  });

  it.each([
    ['keys', { 'x-key': 7 }],
    ['slots', { slot: 0 }],
  ])('finds a vote below a promise in events with %s and no header', async (_name, fields) => {
    const summary = await collect(undefined, [
      { at: 'n2', kind: 'promise', ballot: 2, votes: [], ...fields },
      { at: 'n2', kind: 'accepted', ballot: 1, value: 'x', ...fields },
    ]).check();
    expect(summary!.violation).toMatchObject({ rule: 'promise-kept', file: 'n2.log', line: 3 });
  });

  it('raises no alarm for events that may belong to several registers', async () => {
    const summary = await collect(undefined, twoBallots()).check();
    expect(summary!.violation).toBeUndefined();
    expect(summary!.notes.join()).toContain('Add "x-key"');
  });

  it('raises no alarm wherever a kill cuts off the events of a node', async () => {
    const events = ballotOf('n0', 1, 'x');
    for (const node of ['n0', 'n2'])
      for (let end = 0; end < events.length; end++) {
        const written = events.filter(({ at }, index) => at !== node || index < end);
        expect((await collect(HEADER, written).check())!.violation).toBeUndefined();
      }
  });

  it.each([
    ['a restart', (traces: StderrTraces) => traces.noteRestart('n2')],
    ['a damaged line', (traces: StderrTraces) => traces.addLine('n2', '{"at":"n2","kind":"acc')],
  ])('allows for a vote that is missing at %s', async (_name, interrupt) => {
    const traces = collect(HEADER, [
      ...ballotOf('n0', 1, 'x').slice(0, -1),
      { at: 'n1', kind: 'prepare', ballot: 2 },
    ]);
    interrupt(traces);
    const promise = { at: 'n2', kind: 'promise', ballot: 2, votes: [{ ballot: 1, value: 'x' }] };
    traces.addLine('n2', JSON.stringify(promise));
    const summary = await traces.check();
    expect(summary!.violation).toBeUndefined();
    expect(summary!.verdicts.inconclusive).toBe(1);
    expect(summary!.unresolved).toBeUndefined();
  });

  it('orders the events of a node by their numbers', async () => {
    const events = ballotOf('n0', 1, 'x', { 'x-key': 1 }).map((event, i) => ({ ...event, i }));
    expect((await collect(HEADER, events.reverse()).check())!.verdicts.conforms).toBe(1);
  });

  it('names an invalid event, and does not count its trace as conforming', async () => {
    const events = [...ballotOf('n0', 1, 'x'), { at: 'n1', kind: 'prepare', ballot: -1 }];
    const summary = await collect(HEADER, events).check();
    expect(summary!.verdicts).toMatchObject({ conforms: 0, inconclusive: 1 });
    expect(summary!.notes.join()).toContain('n1.log:3');
  });

  const STRAY = { at: 'n1', kind: 'nack', ballot: 1, of: 'prepare', reason: 'starting' };

  it.each([
    ['an unknown field', STRAY],
    ['a misspelled kind', { at: 'n1', kind: 'acepted', ballot: 1, value: 'x' }],
    ['an unknown node', { at: 'n9', kind: 'prepare', ballot: 1 }],
  ])('finds a violation beside an event with %s', async (_name, event) => {
    const traces = collect(HEADER, twoBallots());
    traces.addLine('n1', JSON.stringify(event));
    expect((await traces.check())!.violation?.verdict).toBe('unsafe');
  });

  it('blames no node for an invalid event, but prevents a pass', async () => {
    const events = ballotOf('n0', 1, 'x', { 'x-key': 1 });
    for (const header of [HEADER, undefined])
      for (const spoiled of events) {
        const written = events.map((event) =>
          event === spoiled ? { ...event, ballot: -1 } : event,
        );
        const summary = await collect(header, written).check();
        expect(summary!.violation).toBeUndefined();
        expect(summary!.invalid).toContain(`${spoiled.at}.log`);
      }
  });

  it('prevents a pass if the header is invalid', async () => {
    const summary = await collect({ ...HEADER, quorums: 2 }, twoBallots()).check();
    expect(summary!.invalid).toContain('n0.log:2');
  });

  it.each([
    ['beside a trace', HEADER, [...ballotOf('n0', 1, 'x'), { at: 'n0', kind: 'accept', peer: 3 }]],
    ['without a trace', undefined, [{ at: 'n0', kind: 'accept', slot: 1, peer: 3 }]],
  ])('tolerates ordinary logging that resembles an event, %s', async (_name, header, events) => {
    const summary = await collect(header, events).check();
    expect([summary!.invalid, summary!.violation]).toEqual([undefined, undefined]);
  });

  it('prevents a pass if a decision lacks a vote, unless an earlier round may have it', async () => {
    const header = { ...HEADER, profile: 'multi' };
    const decision = { at: 'n0', slot: 5, kind: 'decided', ballot: 1, value: 'x' };
    const events = ballotOf('n0', 1, 'x').map((event) =>
      'value' in event ? { ...event, slot: 5 } : event,
    );
    const first = await collect(header, [...events, decision]).check();
    expect(first!.unresolved).toBeUndefined();
    const hasty = [...events.slice(0, -1), decision, { at: 'n1', kind: 'prepare', ballot: 2 }];
    const expected = 'n0.log:7 violates decision-has-quorum';
    expect((await collect(header, hasty).check())!.unresolved).toContain(expected);
    expect((await collect({ ...header, since: 0 }, hasty).check(first))!.unresolved).toContain(
      expected,
    );
    expect((await collect(header, hasty).check(first))!.unresolved).toBeUndefined();
  });

  it('names an exception that a pass needs', async () => {
    const events = ballotOf('n0', 1, 'x');
    const summary = await collect({ ...HEADER, durable: 'before-send' }, [
      ...events,
      { at: 'n0', kind: 'crash' },
      { at: 'n0', kind: 'restart' },
      events[0]!,
    ]).check();
    expect(summary!.notes.join()).toContain('exception repeated-prepare');
  });

  it('adds up the rounds', async () => {
    const first = await collect(HEADER, ballotOf('n0', 1, 'x')).check();
    const second = await collect(HEADER, ballotOf('n1', 2, 'y')).check(first);
    expect(second).toMatchObject({ events: 12, verdicts: { conforms: 2 } });
  });
});
