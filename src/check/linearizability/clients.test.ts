import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { whatClientsSaw } from './clients.js';

const logOf = (...events: object[]): TracedEvent[] =>
  events.map((event, at) => ({ event: event as TraceEvent, line: at + 2 }));
const begin = (at: string, does: string, value: unknown = null, expected?: unknown): object => ({
  at,
  kind: 'propose',
  does,
  value,
  ...(expected !== undefined && { expected }),
});
const end = (at: string, value?: unknown, applied?: boolean): object => ({
  at,
  kind: 'returned',
  ...(value !== undefined && { value }),
  ...(applied !== undefined && { applied }),
});

describe('what clients saw', () => {
  it('a read between two writes that overlap may find either, and no read goes back', () => {
    const writes = [begin('a', 'write', 1), end('a'), begin('b', 'write', 2)];
    expect(
      whatClientsSaw(
        logOf(
          ...writes,
          begin('c', 'read'),
          end('c', 2),
          begin('d', 'read'),
          end('d', 2),
          end('b'),
        ),
      ).isLinearizable,
    ).toBe(true);
    expect(
      whatClientsSaw(
        logOf(
          ...writes,
          begin('c', 'read'),
          end('c', 2),
          begin('d', 'read'),
          end('d', 1),
          end('b'),
        ),
      ),
    ).toMatchObject({ isLinearizable: false, line: 8 });
  });

  it('of two changes from the same value one is lost, and the lines say which', () => {
    const lost = logOf(
      begin('a', 'write', 7),
      end('a'),
      begin('a', 'compare-and-set', 6, 7),
      end('a', undefined, true),
      begin('b', 'compare-and-set', 5, 7),
      end('b', undefined, true),
    );
    expect(whatClientsSaw(lost)).toEqual({
      operations: 3,
      isLinearizable: false,
      line: 7,
      because: [4, 5, 6],
    });
  });

  it('an operation whose outcome is not known may have happened, at any time after, or not', () => {
    const timeout = [
      begin('a', 'write', 1),
      end('a'),
      begin('b', 'write', 2),
      { at: 'b', kind: 'unknown' },
    ];
    for (const found of [
      [1, 1],
      [1, 2],
      [2, 2],
    ])
      expect(
        whatClientsSaw(
          logOf(...timeout, ...found.flatMap((value) => [begin('c', 'read'), end('c', value)])),
        ).isLinearizable,
      ).toBe(true);
    expect(
      whatClientsSaw(
        logOf(...timeout, ...[2, 1].flatMap((value) => [begin('c', 'read'), end('c', value)])),
      ).isLinearizable,
    ).toBe(false);
  });
});

interface Drawn {
  readonly does: string;
  readonly value: number;
  readonly expected: number;
  readonly found: number;
  readonly answer: string;
  readonly begun: number;
  readonly ended: number;
}

/** One that did take effect, or may have. */
type Taken = Drawn & { readonly isSure: boolean };

/** What it leaves of this value; null if it cannot have been told what it was. */
function after({ does, value, expected, found, answer }: Drawn, now: number): number | null {
  if (does === 'read') return now === found ? now : null;
  if (does === 'write') return value;
  if (answer === 'refused') return now === expected ? null : now;
  return now === expected ? value : null;
}

/** Tries every order of all that took effect, with each choice of those that may have. */
function byAllOrders(operations: readonly Taken[], initial: readonly number[]): boolean {
  const canFollow = (rest: readonly Taken[], now: number): boolean =>
    rest.length === 0 ||
    rest.some((next) => {
      const then = rest.some(({ ended }) => ended < next.begun) ? null : after(next, now);
      return (
        then !== null &&
        canFollow(
          rest.filter((each) => each !== next),
          then,
        )
      );
    });
  const unsure = operations.filter(({ isSure }) => !isSure);
  return Array.from({ length: 2 ** unsure.length }, (_, choice) =>
    operations.filter((each) => each.isSure || ((choice >> unsure.indexOf(each)) & 1) === 1),
  ).some((taken) => initial.some((value) => canFollow(taken, value)));
}

/** As far as clients were told up to this moment; those who are not believed may have done what they wanted by their end. */
const knownAt = (
  drawn: readonly Drawn[],
  moment: number,
  isBelieved = (_: Drawn): boolean => true,
): Taken[] =>
  drawn
    .filter(({ begun }) => begun <= moment)
    .flatMap((each) => {
      const isOver = each.ended <= moment && each.answer !== 'unknown';
      if (isOver && each.answer === 'failed') return [];
      const isSure = isOver && isBelieved(each);
      if (
        !isSure &&
        (each.does === 'read' ||
          (isOver && each.answer === 'refused' && each.does !== 'compare-and-set'))
      )
        return [];
      return [
        {
          ...each,
          answer: isSure ? each.answer : 'done',
          ended: isOver ? each.ended : Infinity,
          isSure,
        },
      ];
    });

const value = fc.constantFrom(1, 2, 3);
const drawnOperation = fc.record({
  does: fc.constantFrom('read', 'write', 'write', 'compare-and-set'),
  value,
  expected: value,
  found: value,
  answer: fc.constantFrom('done', 'done', 'done', 'refused', 'failed', 'unknown'),
  begun: fc.nat(20),
  length: fc.integer({ min: 1, max: 15 }),
});
const drawnHistory = fc.array(drawnOperation, { minLength: 2, maxLength: 5 }).map((all) =>
  all.map(({ begun, length, answer, ...rest }, at): Drawn => ({
    ...rest,
    answer: answer === 'refused' && rest.does !== 'compare-and-set' ? 'done' : answer,
    begun: begun + at / 100,
    ended: begun + length + at / 100 + 0.005,
  })),
);

/** Each event in a line of its own, called by its moment. */
const eventsOf = (drawn: readonly Drawn[]): TracedEvent[] =>
  drawn
    .flatMap(({ does, value: wanted, expected, found, answer, begun, ended }, at) => [
      {
        line: begun,
        event: {
          ...begin('c', does, wanted, does === 'compare-and-set' ? expected : undefined),
          op: `o${at}`,
        } as TraceEvent,
      },
      {
        line: ended,
        event: {
          ...(answer === 'failed' || answer === 'unknown'
            ? { at: 'c', kind: answer }
            : end(
                'c',
                does === 'read' ? found : undefined,
                answer === 'refused' ? false : undefined,
              )),
          op: `o${at}`,
        } as TraceEvent,
      },
    ])
    .sort((one, other) => one.line - other.line);

describe('compared with every order (up to 5 operations; 1,000 histories, 20,000 with the slow tests)', () => {
  const numRuns = process.env.PAXCHECK_SLOW === undefined ? 1000 : 20_000;

  it('finds an order exactly if there is one; otherwise names the first answer with which there is none', () => {
    const answers = { true: 0, false: 0 };
    fc.assert(
      fc.property(drawnHistory, fc.option(value, { nil: undefined }), (drawn, initial) => {
        const isExplained = (moment: number): boolean =>
          byAllOrders(knownAt(drawn, moment), initial === undefined ? [0, 1, 2, 3] : [initial]);
        const { isLinearizable, line } = whatClientsSaw(eventsOf(drawn), initial);
        const wrong = drawn
          .filter(({ answer }) => answer !== 'unknown')
          .map(({ ended }) => ended)
          .sort((one, other) => one - other)
          .find((moment) => !isExplained(moment));
        expect([isLinearizable, line]).toEqual([wrong === undefined, wrong]);
        answers[`${wrong === undefined}`]++;
      }),
      { numRuns },
    );
    expect(Math.min(answers.true, answers.false)).toBeGreaterThan(100);
  });

  it('what it contradicts is enough, and nothing of it can go', () => {
    let parts = 0;
    fc.assert(
      fc.property(drawnHistory, (drawn) => {
        const { isLinearizable, line, because } = whatClientsSaw(eventsOf(drawn), 1);
        if (isLinearizable !== false) return;
        const part = drawn.filter(
          ({ ended, answer }) =>
            answer !== 'failed' && (ended === line || because!.includes(ended)),
        );
        const isWrong = (some: readonly Drawn[]): boolean =>
          !byAllOrders(
            knownAt(drawn, line!, (each) => some.includes(each)),
            [1],
          );
        expect(isWrong(part)).toBe(true);
        for (const each of part)
          if (each.ended !== line)
            expect(isWrong(part.filter((other) => other !== each))).toBe(false);
        if (part.length > 1) parts++;
      }),
      { numRuns },
    );
    expect(parts).toBeGreaterThan(20);
  });
});

it('thousands of operations of clients that overlap take no longer than a second or two', () => {
  const events: object[] = [];
  for (let round = 0; round < 2000; round++)
    events.push(
      begin('a', 'write', round),
      begin('b', 'read'),
      end('b', round === 0 ? 0 : round - (round % 2)),
      end('a'),
    );
  expect(whatClientsSaw(logOf(...events))).toMatchObject({
    operations: 4000,
    isLinearizable: true,
  });
});

it('fifty clients at once are no matter, whether values come again or not', () => {
  for (const values of [3, 10_000]) {
    const events = Array.from({ length: 40 }, (_, round) =>
      Array.from({ length: 50 }, (__, client) =>
        begin(`c${client}`, 'write', (round * 50 + client) % values),
      ).concat(Array.from({ length: 50 }, (__, client) => end(`c${client}`))),
    ).flat();
    expect(
      whatClientsSaw(logOf(...events, begin('r', 'read'), end('r', (39 * 50 + 7) % values)))
        .isLinearizable,
    ).toBe(true);
    expect(whatClientsSaw(logOf(...events, begin('r', 'read'), end('r', -1))).isLinearizable).toBe(
      false,
    );
  }
});

it.runIf(process.env.PAXCHECK_SLOW !== undefined)(
  'what nobody can tell in seconds is not known',
  { timeout: 60_000 },
  () => {
    let state = 7;
    const below = (most: number): number => {
      for (const shift of [13, -17, 5]) state ^= shift > 0 ? state << shift : state >>> -shift;
      return (state >>> 0) % most;
    };
    const clients = Array.from({ length: 60 }, (_, client) => `c${client}`);
    const rounds = [1, 2, 3].flatMap(() => [
      ...clients.map((client) => begin(client, 'compare-and-set', below(12), below(12))),
      ...clients.map((client) => end(client)),
    ]);
    expect(whatClientsSaw(logOf(...rounds), 0).isLinearizable).toBe(null);
  },
);
