import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { configurationOf } from '../../../../../model/configuration.js';
import { isOfSafety } from '../../../../../model/rules/rules.js';
import type { ConfigurationBug } from '../../../../corpus/log-run.js';
import { CONFIGURATION_BUGS, configuredHeader, logRun } from '../../../../corpus/log-run.js';
import { randomNumbers } from '../../../../base/random.js';
import type { Trace } from '../../../../trace/trace.js';
import type { ConfigureEvent, TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { writeTrace } from '../../../../trace/write.js';
import { acceptorsOf, compile, quorumsOf } from '../../../rules/compile.js';
import { Configurations, ruleOf } from './configurations.js';
import { findingsIn } from '../../../diagnosis/contradiction.js';
import { checkLog } from '../../../testing/harness.js';
import { LogChecker } from '../stream/log.js';
import { checkLogParts } from '../../../testing/harness.js';
import { LogProjector } from '../slots/slot-traces.js';
import { slotsNamed } from '../slots/slots.js';
import { shrink } from '../../../shrink.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 2_000 : process.env.PAXCHECK_SLOW ? 50 : 20;
const KINDS = configuredHeader('').complete;

interface Case {
  readonly seed: number;
  readonly steps: number;
  readonly slots: number;
  readonly hidden: readonly string[];
  readonly bug?: ConfigurationBug | undefined;
}

function runOf({ seed, steps, slots, hidden, bug }: Case): {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
} {
  const next = randomNumbers(seed, 2);
  const random = (): number => next() / 2 ** 32;
  const events = logRun({
    steps,
    slots,
    random,
    isConfigured: true,
    ...(bug !== undefined && { bug }),
  });
  // A configuration that no line tells of is not supposed: of these all stay, and come late if they are said to be hidden.
  const kept = events.filter(
    ({ kind }) => !hidden.includes(kind) || kind === 'configure' || random() < 0.5,
  );
  const isLate = ({ kind }: TraceEvent): boolean =>
    kind === 'configure' && hidden.includes('configure');
  const header = configuredHeader(
    'a run',
    KINDS.filter((kind) => !hidden.includes(kind)),
  );
  return { header, events: [...kept.filter((event) => !isLate(event)), ...kept.filter(isLate)] };
}

const traceOf = ({ header, events }: ReturnType<typeof runOf>): Trace => ({
  file: 'run',
  header,
  headerLine: 1,
  events: events.map((event, at) => ({ event, line: at + 2 })),
  warnings: [],
});

const cases = fc.record({
  seed: fc.integer(),
  steps: fc.integer({ min: 50, max: 250 }),
  slots: fc.integer({ min: 2, max: 6 }),
  hidden: fc.oneof(fc.constant([]), fc.subarray(KINDS.filter((kind) => kind !== 'restart'))),
  bug: fc.option(fc.constantFrom(...CONFIGURATION_BUGS), { nil: undefined }),
});
const correct = cases.map((data): Case => ({ ...data, bug: undefined }));

/** What is in force in a slot, found by the rule itself from all lines of the log, the first of each epoch. */
function headerIn({ header, events }: ReturnType<typeof runOf>, slot: number): TraceHeader {
  const acceptors = acceptorsOf(header);
  const all = events
    .filter((event) => event.kind === 'configure')
    .map((event) => ({
      epoch: Number(event.epoch),
      from: Number(event.from),
      rule: ruleOf(event, acceptors),
      members: 0,
      quorums: quorumsOf(ruleOf(event, acceptors), acceptors),
    }));
  const told = all.filter(
    ({ epoch }, at) => all.findIndex((other) => other.epoch === epoch) === at,
  );
  return { ...header, quorums: configurationOf(slot, told)?.rule ?? header.quorums };
}

/** Every slot by itself, under the configuration that is in force there by the rule: slow and obvious. */
function wrongSlots(run: ReturnType<typeof runOf>): number[] {
  const slots = [...new Set(run.events.flatMap((event) => slotsNamed(event)))];
  const trace = traceOf(run);
  return slots.filter((slot) => {
    const projector = new LogProjector(run.header, [slot], () => headerIn(run, slot));
    for (const { event, line } of trace.events) projector.feed(event, line);
    const { trace: single } = projector.traces(trace)[0]!;
    return findingsIn(compile(single), single.events).some(({ severity }) => isOfSafety(severity));
  });
}

describe('logs in which configurations change', () => {
  it(`of correct clusters break no rule, whatever is hidden (${RUNS} runs)`, () => {
    let conforming = 0;
    fc.assert(
      fc.property(correct, (data) => {
        const result = checkLog(traceOf(runOf(data)));
        expect(result.findings.filter(({ severity }) => isOfSafety(severity))).toEqual([]);
        if (result.verdict === 'conforms' && result.exercised['configuration-of-slot']! > 0)
          conforming++;
      }),
      { numRuns: RUNS },
    );
    expect(conforming).toBeGreaterThan(RUNS / 4);
  });

  it(`are wrong in the slots that are wrong by themselves under their configuration, and in no others (${RUNS} runs, with and without bugs)`, () => {
    let wrong = 0;
    fc.assert(
      fc.property(cases, (data) => {
        const run = runOf({
          ...data,
          hidden: [...data.hidden].filter((kind) => kind !== 'propose'),
        });
        // What everybody has trimmed is not judged any more; here it is.
        const kept = { ...run, events: run.events.filter(({ kind }) => kind !== 'trim') };
        const expected = wrongSlots(kept);
        const { findings } = checkLog(traceOf(kept), {
          explorations: { left: 0 },
          maxErrors: Infinity,
        });
        const found = new Set(
          findings
            .filter(({ severity, slot }) => slot !== undefined && isOfSafety(severity))
            .map(({ slot }) => slot),
        );
        expect(found.size > 0).toBe(expected.length > 0);
        for (const slot of found) expect(expected).toContain(slot);
        wrong += expected.length;
      }),
      { numRuns: RUNS },
    );
    expect(wrong).toBeGreaterThan(RUNS / 20);
  });

  it(`are judged the same whether what events make of a decision is remembered or not (${RUNS} runs)`, () => {
    fc.assert(
      fc.property(cases, (data) => {
        const [one, other] = [true, false].map((remember) => {
          const trace = traceOf(runOf(data));
          const log = new LogChecker(trace.header, { remember });
          for (const { event, line } of trace.events) log.feed(event, line);
          return {
            exercised: log.end(),
            suspicions: [...log.suspicions.values()],
            findings: log.findings,
          };
        }) as [object, object];
        expect(one).toEqual(other);
      }),
      { numRuns: RUNS },
    );
  });

  it(`and were written node by node break no rule if their cluster was correct (${RUNS} runs)`, async () => {
    let conforming = 0;
    await fc.assert(
      fc.asyncProperty(correct, async (data) => {
        const result = await checkNodes(data);
        expect(result.findings.filter(({ severity }) => isOfSafety(severity))).toEqual([]);
        if (result.verdict === 'conforms') conforming++;
      }),
      { numRuns: RUNS },
    );
    expect(conforming).toBeGreaterThan(RUNS / 5);
  });

  const dataOf = (seed: number, bug: ConfigurationBug): Case => ({
    seed,
    steps: 300,
    slots: 6,
    hidden: [],
    bug,
  });
  const seeds = Array.from({ length: 100 }, (_, seed) => seed);

  it.each(CONFIGURATION_BUGS)(
    '"%s" is found in one of 100 runs at most, and can cost agreement',
    (bug) => {
      const seed =
        seeds.find((each) => checkLog(traceOf(runOf(dataOf(each, bug)))).verdict === 'unsafe') ??
        -1;
      const { first, consequence, findings } = checkLog(traceOf(runOf(dataOf(seed, bug))));
      expect([first?.rule === 'configuration-of-slot', consequence?.consequence.kind]).toEqual([
        bug !== CONFIGURATION_BUGS[0],
        'disagreement',
      ]);
      expect(findings).toContain(consequence!.finding);
    },
  );

  it.each(CONFIGURATION_BUGS)(
    '"%s" is found in the lines of single nodes, too, in one of 100 runs at most',
    async (bug) => {
      for (const seed of seeds) {
        const { findings, consequence } = await checkNodes(dataOf(seed, bug), 0);
        const wrong = findings.filter(({ severity }) => isOfSafety(severity));
        if (wrong.length === 0) continue;
        expect([wrong[0]!.rule === 'configuration-of-slot', wrong[0]!.slot === undefined]).toEqual(
          Array.from({ length: 2 }, () => bug !== CONFIGURATION_BUGS[0]),
        );
        // Told where it is found, or it is not told that it costs anything.
        if (consequence !== undefined) expect(findings).toContain(consequence.finding);
        return;
      }
      expect.unreachable('found in none');
    },
  );
});

/** The same run as each of its nodes would have logged it, all in one file. */
async function checkNodes(data: Case, left?: number): ReturnType<typeof checkLogParts> {
  const run = runOf({ ...data, hidden: data.hidden.filter((kind) => kind !== 'configure') });
  const header: TraceHeader = { ...run.header, order: 'per-node' };
  const counts = new Map<string, number>();
  const numbered = run.events
    .filter(({ kind }) => kind !== 'trim')
    .map((event): TraceEvent => {
      const i = counts.get(event.at) ?? 0;
      counts.set(event.at, i + 1);
      return { ...event, i };
    });
  const lines = header.nodes.flatMap(({ id }) => numbered.filter(({ at }) => at === id));
  const open = async function* () {
    yield Buffer.from(writeTrace(header, lines));
  };
  return checkLogParts(
    [
      {
        trace: { file: 'nodes.ndjson', header, headerLine: 1, events: [], warnings: [] },
        open,
      },
    ],
    left === undefined ? {} : { explorations: { left } },
  );
}

const ACCEPTORS = acceptorsOf(configuredHeader(''));
const configure = (
  at: string,
  epoch: number,
  from: number,
  members: readonly string[],
  quorums: ConfigureEvent['quorums'] = { kind: 'majority' },
): ConfigureEvent => ({ at, kind: 'configure', epoch, from, members: [...members], quorums });
const phase1 = (ballot: number, acceptors: readonly string[], at = 'p1'): TraceEvent[] => [
  { at, kind: 'prepare', ballot },
  ...acceptors.map((acceptor): TraceEvent => ({
    at: acceptor,
    kind: 'promise',
    ballot,
    votes: [],
  })),
];
const phase2 = (
  slot: number,
  ballot: number,
  value: string,
  acceptors: readonly string[],
  at = 'p1',
): TraceEvent[] => [
  { at, kind: 'propose', value },
  { at, kind: 'accept', ballot, slot, value },
  ...acceptors.map((acceptor): TraceEvent => ({
    at: acceptor,
    kind: 'accepted',
    ballot,
    slot,
    value,
  })),
  { at: 'l1', kind: 'decided', slot, value },
];
const checked = (events: readonly TraceEvent[], complete = KINDS) =>
  checkLog(traceOf({ header: configuredHeader('by hand', complete), events }));
const OLD = ['a1', 'a2', 'a3'];
const NEW = ['a3', 'a4', 'a5'];

describe('configurations', () => {
  it('are in force as the rule says, in whatever order epochs are told (100 lists of epochs)', () => {
    const lists = fc.array(fc.record({ epoch: fc.nat(8), from: fc.nat(9), first: fc.nat(4) }), {
      maxLength: 8,
    });
    fc.assert(
      fc.property(lists, (list) => {
        const configurations = new Configurations(configuredHeader(''));
        const events = list.map(({ epoch, from, first }) =>
          configure(
            'p1',
            epoch + 1,
            from,
            [0, 1, 2].map((index) => ACCEPTORS[(first + index) % 5]!),
          ),
        );
        for (const event of events) configurations.learn(event);
        for (let slot = 0; slot < 10; slot++)
          expect(configurations.headerIn(slot).quorums).toEqual(
            headerIn({ header: configuredHeader(''), events }, slot).quorums,
          );
      }),
      { numRuns: 100 },
    );
  });

  it.each([
    ['majority', { kind: 'majority' }, [0b01100, 0b10100, 0b11000]],
    ['flexible', { kind: 'flexible', phase1: 2, phase2: 2 }, [0b01100, 0b10100, 0b11000]],
    [
      'weighted',
      { kind: 'weighted', weights: { a3: 2, a4: 1, a5: 0 }, phase1: 2, phase2: 2 },
      [0b00100],
    ],
    ['sets', { kind: 'sets', phase1: [['a3', 'a4']], phase2: [['a3', 'a4']] }, [0b01100]],
  ] as const)('of kind %s are those of the members alone', (_kind, quorums, expected) => {
    const rule = ruleOf(
      { members: NEW, quorums: structuredClone(quorums) as ConfigureEvent['quorums'] },
      ACCEPTORS,
    );
    const { phase1: one, phase2: two } = quorumsOf(rule, ACCEPTORS);
    expect([[...one].sort((x, y) => x - y), [...two].sort((x, y) => x - y)]).toEqual([
      expected,
      expected,
    ]);
  });

  it('are those of slots, not of lines: a promise crosses them, and those who are no members count for nothing', () => {
    const events = [
      ...phase1(1, ACCEPTORS),
      configure('p1', 1, 3, NEW),
      ...phase2(2, 1, 'x', ['a1', 'a2', 'a5']),
      ...phase2(3, 1, 'y', ['a1', 'a3', 'a4']),
    ];
    expect(checked(events)).toMatchObject({ verdict: 'conforms', findings: [] });
    const wrong = [
      ...phase1(1, ACCEPTORS),
      configure('p1', 1, 3, NEW),
      ...phase2(3, 1, 'y', ['a1', 'a2', 'a3']),
    ];
    expect(checked(wrong)).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 3 },
    });
  });

  it('hold for a quorum that is named', () => {
    const named = (quorum: readonly string[]): TraceEvent[] => [
      ...phase1(1, ACCEPTORS),
      ...phase1(2, ACCEPTORS),
      configure('p1', 1, 3, NEW),
      { at: 'p1', kind: 'propose', value: 'y' },
      { at: 'p1', kind: 'accept', ballot: 2, slot: 3, value: 'y', quorum: [...quorum] },
    ];
    expect(checked(named(['a4', 'a5'])).findings).toEqual([]);
    expect(checked(named(['a1', 'a2'])).first).toMatchObject({
      rule: 'accept-has-quorum',
      slot: 3,
      blocked: [{ numbers: '2 of 5 acceptors promised ballot 2; needed: any 2 of a3, a4, a5' }],
    });
  });

  it('whose own quorums do not meet are told where they are adopted', () => {
    const events = [
      ...phase1(1, ACCEPTORS),
      configure('p1', 1, 3, NEW, { kind: 'flexible', phase1: 1, phase2: 2 }),
    ];
    expect(checked(events)).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'quorums-intersect', line: 8, at: 'p1' },
    });
  });

  it('may be that of the header, as epoch 0, if they say the same', () => {
    const events = [configure('p1', 0, 1, OLD), ...phase1(1, OLD), ...phase2(1, 1, 'x', OLD)];
    expect(checked(events).verdict).toBe('conforms');
    expect(checked([configure('p1', 0, 1, NEW), ...events.slice(1)])).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'configuration-of-slot', line: 2 },
    });
  });

  it('of a node that neither leads nor learns cost nothing, if nobody else holds them', () => {
    const events = [
      ...phase1(1, ACCEPTORS),
      configure('p1', 1, 3, NEW),
      configure('a1', 1, 3, OLD),
    ];
    expect(checked(events)).toMatchObject({
      verdict: 'deviates',
      first: { rule: 'configuration-of-slot', at: 'a1' },
    });
    expect(checked([...events, configure('l1', 1, 3, OLD)]).verdict).toBe('unsafe');
  });

  it('that are told out of order are found', () => {
    const events = [
      ...phase1(1, ACCEPTORS),
      configure('p1', 2, 3, NEW),
      configure('p1', 1, 5, OLD),
    ];
    expect(checked(events)).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'configuration-of-slot', line: 9, blocked: [{ conjunct: 'epochs-in-order' }] },
    });
  });

  it('that come to light late are judged as they are: of other quorums, by other votes, and not known in time only where all of them are logged', () => {
    const late = (voters: readonly string[]): TraceEvent[] => [
      ...phase1(1, ACCEPTORS),
      ...phase2(3, 1, 'y', voters),
      configure('l1', 1, 3, NEW),
    ];
    const partial = KINDS.filter((kind) => kind !== 'configure');
    expect(checked(late(['a4', 'a5']), partial).verdict).toBe('conforms');
    expect(checked(late(['a1', 'a2']), partial)).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'decision-has-quorum', slot: 3 },
    });
    expect(checked(late(['a3', 'a4']))).toMatchObject({
      verdict: 'unsafe',
      first: { rule: 'configuration-of-slot', at: 'l1', because: [9] },
    });
    // A majority of four meets one of three of them.
    expect(
      checked([...late(['a1', 'a2', 'a3']).slice(0, -1), configure('l1', 1, 3, [...OLD, 'a4'])]),
    ).toMatchObject({ verdict: 'deviates', consequence: undefined });
  });

  it('that come to light after more slots than are looked into leave it open', () => {
    const slots = Array.from({ length: 60 }, (_, slot) => slot);
    const events = [
      ...phase1(1, ACCEPTORS),
      ...slots.flatMap((slot) => phase2(slot, 1, `v${slot}`, ['a3', 'a4', 'a5', 'a1', 'a2'])),
      configure('l1', 1, 0, NEW),
    ];
    expect(
      checked(
        events,
        KINDS.filter((kind) => kind !== 'configure'),
      ),
    ).toMatchObject({ verdict: 'inconclusive', log: { unexplored: 10 } });
  });

  it('of slots that everybody had trimmed leave it open', () => {
    const events = [
      ...phase1(1, ACCEPTORS),
      ...phase2(0, 1, 'x', OLD),
      ...ACCEPTORS.map((at): TraceEvent => ({ at, kind: 'trim', upto: 0 })),
      configure('l1', 1, 0, NEW),
    ];
    expect(
      checked(
        events,
        KINDS.filter((kind) => kind !== 'configure'),
      ),
    ).toMatchObject({ verdict: 'inconclusive', log: { notJudged: 1 } });
  });

  it('may be 10,000 and no more', () => {
    const log = new LogChecker(configuredHeader(''));
    const adopt = (epoch: number): boolean =>
      log.feed(configure('p1', epoch, epoch, epoch % 2 === 0 ? OLD : NEW), epoch);
    for (let epoch = 1; epoch <= 10_000; epoch++) adopt(epoch);
    expect(() => adopt(10_001)).toThrow('more than 10000 configurations');
  });

  it('stay with what is left of a log that is shrunk', () => {
    const events: TraceEvent[] = [
      ...phase1(1, ACCEPTORS),
      ...phase2(0, 1, 'x', OLD),
      configure('p1', 1, 3, NEW),
      ...phase2(3, 1, 'y', NEW),
      { at: 'l2', kind: 'decided', slot: 3, value: 'z' },
    ];
    const trace = traceOf({
      header: configuredHeader('by hand', []),
      events: events.filter(({ at }) => at !== 'l1'),
    });
    const small = shrink(trace)!;
    expect([small.finding.rule, small.events.map(({ kind }) => kind)]).toEqual([
      'agreement',
      ['configure', 'accepted', 'accepted', 'decided'],
    ]);
  });
});
