import { describe, expect, it } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import { designEntries } from '../../trace-generator/design-entries.js';
import type { Trace } from '../../trace/trace.js';
import type { BallotToken, TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import type { CheckResult } from '../types/result.js';
import { notationOf } from './reports.js';

type Lines = readonly [TraceHeader, ...TraceEvent[]];

const toTrace = ([header, ...events]: Lines): Trace => ({
  file: 'trace',
  header,
  headerLine: 1,
  warnings: [],
  events: events.map((event, index) => ({ event, line: index + 2 })),
});

const linesOf = (name: string): Lines =>
  designEntries().find(({ id }) => id === `design-${name}`)!.lines;

/** Repeats the run in each slot, under one phase 1 per ballot. */
function inSlots([header, ...events]: Lines, count: number): Lines {
  const slots = Array.from({ length: count }, (_, index) => index + 1);
  const slotEvents = events.flatMap((event): TraceEvent[] => {
    const { votes } = event as { votes?: readonly object[] };
    if (votes !== undefined)
      return [
        {
          ...event,
          votes: slots.flatMap((slot) => votes.map((vote) => ({ ...vote, slot }))),
        } as TraceEvent,
      ];
    return 'value' in event ? slots.map((slot) => ({ ...event, slot })) : [event];
  });
  return [{ ...header, profile: 'multi', events: slotEvents.length }, ...slotEvents];
}

/** Lists the last node first, so that the order of the lines does not help the merge. */
const perNode = ([header, ...events]: Lines): Lines => [
  { ...header, order: 'per-node' },
  ...[...header.nodes]
    .reverse()
    .flatMap(({ id }) => events.filter(({ at }) => at === id).map((event, i) => ({ ...event, i }))),
];

const without = ([header, ...events]: Lines, ...kinds: string[]): Lines => {
  const keptEvents = events.filter(({ kind }) => !kinds.includes(kind));
  const complete = header.complete.filter((kind) => !kinds.includes(kind));
  return [{ ...header, complete, events: keptEvents.length }, ...keptEvents];
};

const followedBy = ([header, ...events]: Lines, ...laterEvents: TraceEvent[]): Lines => [
  { ...header, events: events.length + laterEvents.length },
  ...events,
  ...laterEvents,
];

async function check(lines: Lines): Promise<CheckResult> {
  const trace = toTrace(lines);
  const { profile, order } = trace.header;
  return profile === 'multi' && order === 'per-node'
    ? checkNodeLogs(toNodeLogs([trace]), 'log')
    : checkTrace(trace, 'log');
}

const verdictOf = async (lines: Lines): Promise<string> => (await check(lines)).verdict;

const FORMS: Record<string, (lines: Lines) => Lines> = {
  synod: (lines) => lines,
  multi: (lines) => inSlots(lines, 2),
  'per-node synod': perNode,
  'per-node multi': (lines) => {
    // Without `since`, an acceptor whose first line reports slot 2 may have voted before that line.
    const [header, ...events] = perNode(inSlots(lines, 2));
    return [{ ...header, since: 0 }, ...events];
  },
};

describe.each(Object.entries(FORMS))('the designs that shorten phase 1, in %s', (_, toForm) => {
  it.each(sampleOf(3, designEntries()))(
    '$id is $expectedVerdict',
    async ({ lines, expectedVerdict, firstViolation }) => {
      const { verdict, first } = await check(toForm(lines));
      expect([verdict, first?.rule]).toEqual([expectedVerdict, firstViolation?.rule]);
    },
  );

  describe.each(['chosen-flag', 'infinite-ballot', 'early-phase-1'])('%s conforms', (name) => {
    const lines = linesOf(`${name}-kept`);

    it.each(sampleOf(1, [['accepted'], ['accept'], ['prepare', 'accept', 'accepted']]))(
      'without the events %s',
      async (...kinds) =>
        expect(await verdictOf(toForm(without(lines, ...kinds)))).toBe('conforms'),
    );

    it('with a restart', async () => {
      const restart: TraceEvent[] = [
        { at: 'a2', kind: 'crash' },
        { at: 'a2', kind: 'restart' },
      ];
      expect(await verdictOf(toForm(followedBy(lines, ...restart)))).toBe('conforms');
    });
  });

  describe.each(['restart', 'state'] as const)('a %s that shows an infinite ballot', (kind) => {
    const storing = (value: string): Lines =>
      followedBy(
        linesOf('infinite-ballot-kept'),
        ...(kind === 'restart' ? [{ at: 'a2', kind: 'crash' } as const] : []),
        { at: 'a2', kind, promised: 2, votes: [{ ballot: 5000, value }] },
      );

    it('conforms with the chosen value', async () => {
      expect(await verdictOf(toForm(storing('x')))).toBe('conforms');
      expect(await verdictOf(toForm(without(storing('x'), 'accepted')))).toBe('conforms');
    });

    it('is unsafe with another value', async () =>
      expect(await verdictOf(toForm(storing('y')))).toBe('unsafe'));
  });

  it('ends phase 1 early at a promise whose report is omitted', async () => {
    const [formHeader, ...formEvents] = toForm(linesOf('early-phase-1-kept'));
    const withoutReports = formEvents.map((event) => {
      if (event.kind !== 'promise') return event;
      const { votes: _, ...promise } = event;
      return promise;
    });
    expect(await verdictOf([formHeader, ...withoutReports])).toBe('conforms');
  });

  it("leaves an early proposal unresolved if the promising node's trace is missing", async () => {
    const [header, ...events] = linesOf('early-phase-1-kept');
    const promiser = events.find((event) => event.kind === 'promise' && event.ballot === 2)!.at;
    const [{ events: _, ...openHeader }, ...otherEvents] = toForm([
      header,
      ...events.filter(({ at }) => at !== promiser),
    ]);
    expect(await verdictOf([openHeader, ...otherEvents])).toBe('inconclusive');
  });

  it('accepts a chosen value under the promised ballot', async () => {
    const [header, ...events] = linesOf('chosen-flag-kept');
    const votes = [{ ballot: 2, value: 'x' }];
    const rewritten = events.map((event) =>
      event.kind === 'promise' && event.ballot === 2 ? { ...event, votes } : event,
    );
    expect(await verdictOf(toForm([header, ...rewritten]))).toBe('conforms');
  });
});

describe('reports that need no quorum', () => {
  it.each(['chosen-flag', 'infinite-ballot', 'early-phase-1'])(
    '%s conforms in more slots than are examined one by one',
    async (name) => expect(await verdictOf(inSlots(linesOf(`${name}-kept`), 60))).toBe('conforms'),
  );

  it.each(['chosen-flag', 'early-phase-1'])(
    '%s justifies only the reported value',
    async (name) => {
      const [header, ...events] = linesOf(`${name}-kept`);
      const rewritten = events.map((event) =>
        'value' in event && 'ballot' in event && event.ballot === 2
          ? { ...event, value: 'y' }
          : event,
      );
      expect((await check([header, ...rewritten])).first?.rule).toBe('accept-has-quorum');
    },
  );

  it('tells slots apart that differ only in the distance between their ballots', async () => {
    const slotOf = (name: string, slot: number): TraceEvent[] =>
      linesOf(name)
        .slice(1)
        .map((event) => ({ ...event, slot }) as TraceEvent);
    const events = [...slotOf('early-phase-1-kept', 1), ...slotOf('early-phase-1-broken', 2)];
    const header = linesOf('early-phase-1-kept')[0];
    const { verdict, first } = await check([
      { ...header, profile: 'multi', events: events.length },
      ...events,
    ]);
    expect([verdict, first?.slot]).toEqual(['unsafe', 2]);
  });

  it('accepts a chosen value under a nearby unused ballot if votes are not logged', async () => {
    const [header, ...events] = without(linesOf('chosen-flag-kept'), 'accepted');
    const votes = [{ ballot: 99, value: 'x' }];
    const rewritten = events.map((event) =>
      event.kind === 'promise' && event.ballot === 2 ? { ...event, votes } : event,
    );
    expect(await verdictOf([header, ...rewritten])).toBe('conforms');
  });

  it(
    'needs a quorum after a proposal in a ballot that the header gives to no leader',
    { tags: 'long' },
    async () => {
      const [header, ...events] = linesOf('early-phase-1-broken');
      events.splice(5, 0, { at: 'p1', kind: 'accept', ballot: 2, value: 'x' });
      const pairs = ['[1,"p2"]', '[2,"a1"]', '[2,"p1"]'];
      const rewritten = JSON.parse(
        JSON.stringify(events).replace(
          /"ballot":(\d)/g,
          (_, ballot: string) => `"ballot":${pairs[Number(ballot) - 1]!}`,
        ),
      ) as TraceEvent[];
      const { findings } = await check([{ ...header, ballots: { kind: 'pair' } }, ...rewritten]);
      expect(findings).toContainEqual(
        expect.objectContaining({ rule: 'accept-has-quorum', line: 10 }),
      );
    },
  );

  it('does not apply to a register', () => {
    const [header, ...events] = linesOf('infinite-ballot-kept');
    const trace = toTrace([{ ...header, profile: 'register' }, ...events]);
    expect(checkTrace(trace, 'log', { explorations: { left: 0 } }).first).toMatchObject({
      line: 9,
      rule: 'promise-reports-highest-vote',
    });
  });

  const pair = { kind: 'pair' } as const;
  const list: TraceHeader['ballots'] = { kind: 'list', order: ['a', 'b', 'c', 'top'] };
  it.each<[TraceHeader['ballots'], BallotToken, BallotToken, string | undefined]>([
    [{ kind: 'integer' }, '9007199254740993', '9007199254740994', 'previous'],
    [{ kind: 'integer' }, '9007199254740992', '9007199254740994', undefined],
    [{ kind: 'integer' }, '18446744073709551615', 7, 'infinite'],
    [pair, [1, 'p1'], [1, 'p2'], 'previous'],
    [pair, [1, 'p2'], [2, 'p1'], 'previous'],
    [pair, [1, 'p1'], [2, 'p1'], undefined],
    [pair, [1, 'p1'], [2, 'p2'], undefined],
    [{ kind: 'pair', owners: ['p1', 'p2', 'absent'] }, [1, 'p2'], [2, 'p1'], undefined],
    [pair, [2147483647, 'p1'], [2, 'p2'], 'infinite'],
    [list, 'a', 'b', 'previous'],
    [list, 'a', 'c', undefined],
    [list, 'top', 'b', 'infinite'],
  ])(
    'with ballots %j, a vote in %j reported for %j is %s',
    (ballots, ballot, promised, notation) => {
      const header = { ...linesOf('chosen-flag-kept')[0], ballots };
      expect(notationOf(header, promised, { ballot, value: 'x' })).toBe(notation);
    },
  );
});
