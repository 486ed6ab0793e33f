import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import { propertyNamed } from '../../model/properties/invariants.js';
import type { StateInvariant } from '../../model/properties/properties.js';
import { register } from '../../model/register.js';
import type { Synod, Transition } from '../../model/synod.js';
import { initialCluster, successors } from '../../model/synod.js';
import { tracesIn } from '../corpus/stored-node.js';
import { traceOfRun } from '../trace/from-run.js';
import type { Trace } from '../trace/trace.js';
import { writeTrace } from '../trace/write.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';
import { checkAsLog } from './testing/harness.js';
import { check, checkParts } from './testing/harness.js';
import { shrink } from './shrink.js';
import { statementOf } from '../report/check/check.js';

const noLostUpdate = propertyNamed('NoLostUpdate') as StateInvariant;
const read = (text: string): Trace[] => tracesIn(new TextEncoder().encode(text));

/** A random run, each step among those that change something. */
function randomRun(
  protocol: Synod,
  choices: readonly number[],
): { start: ReturnType<typeof initialCluster>; transitions: Transition[] } {
  const start = initialCluster(protocol);
  const transitions: Transition[] = [];
  for (const choice of choices) {
    const cluster = transitions.at(-1)?.next ?? start;
    const possible = successors(protocol, cluster).filter(
      ({ next }) => JSON.stringify(next) !== JSON.stringify(cluster),
    );
    if (possible.length === 0) break;
    transitions.push(possible[choice % possible.length]!);
  }
  return { start, transitions };
}

const inParts = ([header, ...events]: [TraceHeader, ...TraceEvent[]]): Trace[] => {
  const nodes = new Map<string, TraceEvent[]>();
  for (const event of events)
    nodes.set(event.at, [
      ...(nodes.get(event.at) ?? []),
      { ...event, i: nodes.get(event.at)?.length ?? 0 },
    ]);
  return [...nodes.values()].flatMap((own) =>
    read(writeTrace({ ...header, order: 'per-node', events: own.length }, own)),
  );
};

const many = process.env.PAXCHECK_SLOW === undefined ? 1 : 10;
const choices = fc.array(fc.nat(1000), { minLength: 20, maxLength: 30 });

describe('logs of registers: correct runs', () => {
  it.each([
    ['register', 3],
    ['H11', 3],
    ['H1', 3],
  ] as const)(
    '%s: none is called wrong, in one order or node by node (A=3 B=%i)',
    (id, ballots) => {
      const protocol =
        id === 'register'
          ? register(3, ballots)
          : registerWith(
              REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
              3,
              ballots,
            );
      let changed = 0;
      fc.assert(
        fc.property(choices, (some) => {
          const trace = traceOfRun(protocol, randomRun(protocol, some));
          const [whole] = read(writeTrace(trace[0], trace.slice(1) as TraceEvent[]));
          const results = [
            check(whole!),
            ...(trace.length > 1 ? [checkParts(inParts(trace))] : []),
          ];
          changed += results[0]!.exercised.agreement!;
          expect(
            results
              .map(({ first }) => first && [first.rule, first.severity])
              .filter((first) => first !== undefined && first[1] !== 'deviation'),
          ).toEqual([]);
          for (const { verdict } of results)
            expect([
              'conforms',
              'inconclusive',
              ...(id === 'register' ? [] : ['deviates']),
            ]).toContain(verdict);
        }),
        { numRuns: 15 * many },
      );
      expect(changed).toBeGreaterThan(0);
    },
  );
});

describe('logs of registers: lost updates', () => {
  // Where more promised than a quorum, nobody knows by which of them the leader went: then it is not known whether the update is lost.
  it.each(['A2', 'A7', 'D3', 'C3'])(
    '%s: what the model calls lost never passes, and most of it is unsafe (A=3 B=2)',
    (id) => {
      const protocol = registerWith(
        REGISTER_MUTANTS.find((mutant) => mutant.id === id)!,
        3,
        2,
      );
      const verdicts: string[] = [];
      fc.assert(
        fc.property(choices, (some) => {
          const run = randomRun(protocol, some);
          const end = run.transitions.at(-1)!.next;
          const [header, ...events] = traceOfRun(protocol, run);
          if (noLostUpdate.holds(protocol, end)) return;
          verdicts.push(check(read(writeTrace(header, events))[0]!).verdict);
          expect(['unsafe', 'inconclusive']).toContain(verdicts.at(-1));
        }),
        { numRuns: 30 * many },
      );
      expect(verdicts.filter((verdict) => verdict === 'unsafe').length).toBeGreaterThan(
        verdicts.length / 2,
      );
    },
  );
});

const header = {
  format: 'paxos-trace',
  version: '1.0',
  profile: 'register',
  nodes: ['a', 'b', 'c'].map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
  quorums: { kind: 'majority' },
  ballots: { kind: 'integer' },
  order: 'total',
  complete: ['promise', 'accepted'],
  durable: 'before-send',
  source: { implementation: 'by hand' },
};
const logOf = (...events: object[]): Trace =>
  read([header, ...events].map((line) => JSON.stringify(line)).join('\n'))[0]!;
const promises = (ballot: number, votes?: object[]): object[] =>
  ['a', 'b'].map((at) => ({ at, kind: 'promise', ballot, ...(votes && { votes }) }));
const votes = (ballot: number, value?: unknown, nodes = ['a', 'b']): object[] =>
  nodes.map((at) => ({ at, kind: 'accepted', ballot, ...(value !== undefined && { value }) }));

describe('logs of registers: by ballots alone, or with values', () => {
  it('a value that changes twice conforms, whether values are logged or not', () => {
    expect(
      check(
        logOf(
          ...promises(1, []),
          ...votes(1, 'x'),
          ...promises(2, [{ ballot: 1, value: 'x' }]),
          ...votes(2, 'y'),
          ...promises(3, [{ ballot: 2, value: 'y' }]),
          ...votes(3, 'x'),
        ),
      ).verdict,
    ).toBe('conforms');
    expect(
      check(
        logOf(
          ...promises(1),
          ...votes(1),
          ...promises(2),
          ...votes(2),
          ...promises(3),
          ...votes(3),
        ),
      ).verdict,
    ).toBe('conforms');
  });

  it('an older ballot that gets in after a newer one is unsafe, with the line [promise-kept]', () => {
    const result = check(logOf(...promises(1), ...promises(2), ...votes(2), ...votes(1)));
    expect([result.verdict, result.first?.rule, result.first?.line, result.update]).toEqual([
      'unsafe',
      'promise-kept',
      8,
      '1',
    ]);
  });

  it('two values in one ballot are none that a register may have', () => {
    expect(
      check(logOf(...promises(1, []), ...votes(1, 'x', ['a']), ...votes(1, 'y', ['b']))).first
        ?.rule,
    ).toBe('one-value-per-ballot');
  });
});

describe('logs of registers: what clients saw', () => {
  const write = { at: 'a', kind: 'propose', value: 7 };
  const change = { at: 'a', kind: 'propose', does: 'compare-and-set', value: 6, expected: 7 };
  const read = (value: unknown): object[] => [
    { at: 'b', kind: 'propose', does: 'read', value: null },
    { at: 'b', kind: 'returned', value },
  ];
  const log = (found: unknown, complete = ['promise', 'accepted', 'propose']): Trace => {
    const trace = logOf(
      write,
      ...promises(1),
      ...votes(1),
      { at: 'a', kind: 'returned' },
      change,
      ...promises(2),
      ...votes(2),
      { at: 'a', kind: 'returned', applied: true },
      ...read(found),
    );
    return { ...trace, header: { ...trace.header, complete } };
  };

  it('a read finds what was put there before it began, and its line is named if it does not [linearizable]', () => {
    expect(check(log(6)).verdict).toBe('conforms');
    const { verdict, first } = check(log(7));
    expect([verdict, first?.rule, first?.line, first?.because]).toEqual([
      'unsafe',
      'linearizable',
      15,
      [8, 13, 14],
    ]);
  });

  it('nothing is claimed where writes may be missing from the log', () => {
    expect(check(log(7, ['promise', 'accepted'])).verdict).toBe('conforms');
  });
});

describe('registers that are logged as one decision', () => {
  const asOne = ({ header: given, ...trace }: Trace): Trace => ({
    ...trace,
    header: { ...given, profile: 'synod' },
  });
  const round = (ballot: number, value: string, ...before: object[]): object[] => [
    ...promises(ballot, before),
    { at: 'a', kind: 'accept', ballot, value },
    ...votes(ballot, value),
    { at: 'a', kind: 'decided', ballot, value },
  ];

  it('are unsafe, with a hint at the profile, where a leader changed a value that it knew to be decided', () => {
    const result = checkAsLog(
      asOne(logOf(...round(1, 'x'), ...round(2, 'y', { ballot: 1, value: 'x' }))),
    );
    expect(result).toMatchObject({
      verdict: 'unsafe',
      changes: true,
      first: { rule: 'accept-takes-highest-vote' },
    });
    expect(statementOf(result)).toContain('declare "profile": "register"');
  });

  it('get no hint where nobody knew, or where a register would be wrong as well', () => {
    const unknowing = [
      ...promises(1, []),
      ...votes(1, 'x'),
      ...promises(2, [{ ballot: 1, value: 'x' }]),
      ...votes(2, 'y'),
    ];
    const losing = [...round(1, 'x'), ...round(2, 'y')];
    for (const events of [unknowing, losing]) {
      const { verdict, changes } = checkAsLog(asOne(logOf(...events)));
      expect([verdict, changes]).toEqual(['unsafe', undefined]);
    }
  });
});

it('a wrong register shrinks to what loses the update, a right one to nothing', () => {
  const [right, wrong] = [
    logOf(...promises(1), ...votes(1), ...promises(2), ...votes(2)),
    logOf(...promises(1), ...promises(2), ...votes(2), ...votes(1)),
  ];
  expect([shrink(right), shrink(wrong)?.events.length]).toEqual([null, 2]);
});
