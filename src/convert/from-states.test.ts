import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { check } from '../check/testing/harness.js';
import { TraceError } from '../trace/parse/errors.js';
import type { Trace } from '../trace/trace.js';
import { readDocument } from './document.js';
import { fromItf } from './from-itf.js';
import type { ImportOptions } from './from-states.js';
import { fromTlcConsole, isTlcConsoleOutput } from './from-tlc-console.js';
import { fromTlc } from './from-tlc.js';
import { formatItf } from './to-itf.js';
import { formatMermaid } from './to-mermaid.js';
import { formatShiviz } from './to-shiviz.js';
import { formatTlaRecords } from './to-tla.js';

/** Any parsed JSON value. */
type Json = ReturnType<typeof JSON.parse>;

async function* stream(...parts: (string | Uint8Array)[]): AsyncGenerator<Uint8Array> {
  for (const part of parts) yield typeof part === 'string' ? new TextEncoder().encode(part) : part;
}

const convert = async (
  importer: typeof fromItf,
  document: unknown,
  options: ImportOptions = {},
): Promise<Trace> =>
  importer(await readDocument(stream(JSON.stringify(document)), 'run.json'), 'run.json', options);
const eventsOf = ({ events }: Trace): object[] => events.map(({ event }) => event);

async function importErrorOf(
  importer: typeof fromItf,
  document: unknown,
  options: ImportOptions = {},
): Promise<TraceError> {
  try {
    await convert(importer, document, options);
  } catch (error) {
    if (error instanceof TraceError) return error;
    throw error;
  }
  throw new Error('was not refused');
}

const perAcceptor = (value: unknown): object => ({ a1: value, a2: value, a3: value });

/** Messages of Paxos.tla for two ballots. The second ballot's leader adopts a reported vote. */
const MESSAGES: readonly object[] = [
  { type: '1a', bal: 0 },
  { type: '1b', acc: 'a1', bal: 0, mbal: -1, mval: 'None' },
  { type: '1b', acc: 'a2', bal: 0, mbal: -1, mval: 'None' },
  { type: '2a', bal: 0, val: 'v1' },
  { type: '2b', acc: 'a1', bal: 0, val: 'v1' },
  { type: '1a', bal: 1 },
  { type: '1b', acc: 'a1', bal: 1, mbal: 0, mval: 'v1' },
  { type: '1b', acc: 'a3', bal: 1, mbal: -1, mval: 'None' },
  { type: '2a', bal: 1, val: 'v1' },
];
const EVENTS: readonly object[] = [
  { at: 'leader', kind: 'prepare', ballot: 0 },
  { at: 'a1', kind: 'promise', ballot: 0, votes: [] },
  { at: 'a2', kind: 'promise', ballot: 0, votes: [] },
  { at: 'leader', kind: 'accept', ballot: 0, value: 'v1' },
  { at: 'a1', kind: 'accepted', ballot: 0, value: 'v1' },
  { at: 'leader', kind: 'prepare', ballot: 1 },
  { at: 'a1', kind: 'promise', ballot: 1, votes: [{ ballot: 0, value: 'v1' }] },
  { at: 'a3', kind: 'promise', ballot: 1, votes: [] },
  { at: 'leader', kind: 'accept', ballot: 1, value: 'v1' },
];

/**
 * Builds TLC states that each add one message. The order of set members and record fields is
 * reversed, because the importer must not rely on the order in which TLC writes them.
 */
const tlcStates = (messages: readonly object[]): [number, Json][] =>
  [...messages, {}].map((_, index) => [
    index + 1,
    {
      maxBal: perAcceptor(-1),
      maxVBal: perAcceptor(-1),
      maxVal: perAcceptor('None'),
      msgs: messages
        .slice(0, index)
        .reverse()
        .map((message) => Object.fromEntries(Object.entries(message).reverse())),
    },
  ]);
const tlcDocument = (messages: readonly object[]): object => ({
  state: tlcStates(messages).reverse(),
  action: [],
});

/** Converts a value to Apalache's ITF encoding. */
const toItf = (value: Json): Json => {
  if (typeof value === 'number') return { '#bigint': String(value) };
  return typeof value === 'object'
    ? Object.fromEntries(Object.entries(value).map(([key, member]) => [key, toItf(member)]))
    : value;
};
const itfDocument = (messages: readonly object[], prefix = ''): Json => ({
  '#meta': { format: 'ITF' },
  vars: ['maxBal', 'msgs'],
  states: [...messages, {}].map((_, index) => ({
    '#meta': { index },
    [`${prefix}msgs`]: { '#set': messages.slice(0, index).reverse().map(toItf) },
    [`${prefix}maxBal`]: { '#map': ['a1', 'a2', 'a3'].map((id) => [id, { '#bigint': '-1' }]) },
  })),
});

describe('importing runs of Paxos.tla', () => {
  it.each([
    ['Msg', { acc: 'acceptor' }],
    ['M', {}],
    ['Phase', { bal: 'ballot', val: 'value' }],
  ])(
    'reads Quint and Apalache variants named %s1a and so on',
    async (prefix, names: Readonly<Record<string, string>>) => {
      const variants = MESSAGES.map((message) => {
        const { type, ...fields } = message as { type: string };
        return {
          tag: `${prefix}${type}`,
          value: Object.fromEntries(
            Object.entries(fields).map(([name, value]) => [names[name] ?? name, value]),
          ),
        };
      });
      expect(eventsOf(await convert(fromItf, itfDocument(variants)))).toEqual(EVENTS);
    },
  );

  it("reads TLC's console output, the only format of version 1.7.4", async () => {
    const formatTla = (value: Json): string => {
      if (typeof value === 'number') return String(value);
      return typeof value === 'string'
        ? /^(a|v|N)/.test(value)
          ? value
          : JSON.stringify(value)
        : `[${Object.entries(value)
            .map(([key, member]) => `${key} |-> ${formatTla(member)}`)
            .join(', ')}]`;
    };
    const states = [...MESSAGES, {}].map(
      (_, index) =>
        `State ${index + 1}: <Next line 1>\n/\\ maxBal = (a1 :> -1 @@ a2 :> -1 @@ a3 ` +
        ':> -1)\n/\\ msgs = { ' +
        `${MESSAGES.slice(0, index).map(formatTla).join(',\n  ')} }\n/\\ other = ` +
        '<<{}, TRUE, "a \\"b\\"">>\n',
    );
    const consoleOutput =
      'TLC2 Version 2.18\nError: Invariant Inv is violated.\nError: The behavior up to ' +
      `this point is:\n${states.join('\n')}\n10 states generated\n`;
    expect(isTlcConsoleOutput(consoleOutput)).toBe(true);
    expect(eventsOf(fromTlcConsole(consoleOutput, 'out.txt'))).toEqual(EVENTS);
    expect(eventsOf(fromTlcConsole(consoleOutput.replaceAll('\n', '\r\n'), 'out.txt'))).toEqual(
      EVENTS,
    );
    expect(() =>
      fromTlcConsole(consoleOutput.slice(0, consoleOutput.indexOf('mval')), 'out.txt'),
    ).toThrow(
      expect.objectContaining({
        code: 'BAD_VALUE',
        hint: expect.stringContaining('-dumpTrace') as string,
      }) as Error,
    );
  });

  it.each([
    ['an unknown escape', '"\\q"'],
    ['deep nesting', '<<'.repeat(50_000)],
  ])('refuses a state with %s', (_, value) => {
    expect(() => fromTlcConsole(`State 1: <Init>\n/\\ msgs = ${value}\n`, 'MC.out')).toThrow(
      TraceError,
    );
  });

  it('reads the module that TLC saves, or says what to pass instead', () => {
    const saved = [
      '---- MODULE My-Synod_TTrace_17 ----',
      '_trace ==',
      '\\*trace == IODeserialize("My-Synod_TTrace_17.bin", TRUE)',
      '---- MODULE My-Synod_TETrace ----',
      'trace == ',
      '    <<',
      '    ([maxBal |-> (a1 :> -1),msgs |-> {}]),',
      '    ([maxBal |-> (a1 :> -1),msgs |-> {[type |-> "1a", bal |-> 4]}])',
      '    >>',
      '----',
      '---- CONFIG My-Synod_TTrace_17 ----',
    ].join('\n');
    expect(isTlcConsoleOutput(saved)).toBe(true);
    for (const text of [saved, saved.replaceAll('\n', '\r\n')])
      expect(eventsOf(fromTlcConsole(text, 'MC.tla'))).toEqual([
        { at: 'leader', kind: 'prepare', ballot: 4 },
      ]);
    for (const end of ['trace == \n', '    >>'])
      expect(() => fromTlcConsole(saved.slice(0, saved.indexOf(end)), 'MC.tla')).toThrow(
        expect.objectContaining({
          hint: expect.stringContaining('console output') as string,
        }) as Error,
      );
  });

  it("reads the first counterexample in TLC's -tool output", () => {
    const frame = (code: string, body: string): string =>
      `@!@!@STARTMSG ${code}:4 @!@!@\n${body}\n@!@!@ENDMSG ${code} @!@!@\n`;
    const state = (number: number, messages: string): string =>
      frame(
        '2217',
        `${number}: <Next>\n/\\ maxBal = <<-1>>\n/\\ 2avSent = 1..3\n/\\ msgs = {${messages}}`,
      );
    const banner = frame('2262', 'TLC2 Version 2.18');
    const run = state(1, '') + state(2, '[type |-> "1a", bal |-> 4]');
    const output = banner + run + frame('2218', '3: Stuttering') + run;
    expect(isTlcConsoleOutput(banner)).toBe(true);
    for (const text of [output, output.replaceAll('\n', '\r\n')])
      expect(eventsOf(fromTlcConsole(text, 'MC.out'))).toEqual([
        { at: 'leader', kind: 'prepare', ballot: 4 },
      ]);
    expect(() => fromTlcConsole(banner, 'MC.out')).toThrow(/without any state/);
  });

  it.each<Record<string, string>>([
    { mbal: 'maxVBal', mval: 'maxVal' },
    { acc: 'from', mbal: 'vbal', mval: 'vval', msgs: 'sent', maxBal: 'aBal' },
    { bal: 'rnd', mbal: 'vrnd', mval: 'vval', msgs: 'sentMsg', maxBal: 'rnd' },
    { acc: 'src', mbal: 'max_vbal', mval: 'max_val', maxBal: 'max_bal' },
  ])('reads the names %o', async (names) => {
    const renamed = JSON.stringify(tlcStates(MESSAGES)).replaceAll(
      /"(\w+)":/g,
      (_, name: string) => `"${names[name] ?? name}":`,
    );
    expect(eventsOf(await convert(fromTlc, JSON.parse(renamed)))).toEqual(EVENTS);
  });

  it.each([
    ['the initial maxVBallot', { maxVBallot: perAcceptor(0) }, 'bottom', []],
    ['the value none', {}, 'none', []],
    ['nothing else', { maxVBallot: perAcceptor(-1) }, 'none', [{ ballot: 0, value: 'none' }]],
  ])('takes ballot 0 for no vote by %s', async (_, variables, maxValue, votes) => {
    const promise = { type: 'P1b', ballot: 1, acceptor: 'a1', maxVBallot: 0, maxValue };
    const states = [[], [promise]].map((messages) => ({
      messages,
      maxBallot: perAcceptor(0),
      ...variables,
    }));
    expect(eventsOf(await convert(fromTlc, states))).toEqual([
      { at: 'a1', kind: 'promise', ballot: 1, votes },
    ]);
  });

  it('treats sets and functions as equal regardless of member order', async () => {
    const value = (...keys: readonly string[]): object => ({
      '#map': keys.map((key) => [key, { '#set': key === 'k1' ? keys : [...keys].reverse() }]),
    });
    const states = [
      ['k1', 'k2'],
      ['k2', 'k1'],
    ].map((keys, index) => ({
      maxBal: {
        '#map': [
          ['a1', -1],
          ['a2', -1],
          ['a3', -1],
        ],
      },
      msgs: {
        '#set': [
          { type: '2a', bal: 0, val: value(...keys) },
          ...(index === 0 ? [] : [{ type: '2b', acc: 'a1', bal: 0, val: value(...keys) }]),
        ],
      },
    }));
    const [accept, accepted] = eventsOf(await convert(fromItf, { states })) as [
      { value: unknown },
      { value: unknown },
    ];
    expect(accepted.value).toEqual(accept.value);
  });

  it('turns each new TLC message into an event, keeping ballots and values, with -1 as no vote', async () => {
    const trace = await convert(fromTlc, tlcDocument(MESSAGES));
    expect(eventsOf(trace)).toEqual(EVENTS);
    expect(trace.header).toMatchObject({
      nodes: [
        ...['a1', 'a2', 'a3'].map((id) => ({ id, roles: ['acceptor'] })),
        { id: 'leader', roles: ['leader'] },
      ],
      quorums: { kind: 'majority' },
      ballots: { kind: 'integer' },
      order: 'total',
      events: 9,
    });
    expect(check(trace).verdict).toBe('conforms');
  });

  it('reads TLC states as a plain array, inside "counterexample", and with integer acceptors', async () => {
    for (const document of [
      tlcStates(MESSAGES).map(([, state]) => state),
      { counterexample: tlcDocument(MESSAGES) },
    ])
      expect(eventsOf(await convert(fromTlc, document))).toEqual(EVENTS);
    const integerAcceptorStates = JSON.parse(
      JSON.stringify(tlcStates(MESSAGES))
        .replaceAll(/"acc":"a(\d)"/g, '"acc":$1')
        .replaceAll(/\{"a1":([^,]+),"a2":[^,]+,"a3":[^}]+\}/g, '[$1,$1,$1]'),
    );
    expect(eventsOf(await convert(fromTlc, { state: integerAcceptorStates })).slice(0, 3)).toEqual([
      EVENTS[0],
      { ...EVENTS[1], at: '1' },
      { ...EVENTS[2], at: '2' },
    ]);
  });

  it('yields the same events for Apalache and Quint', async () => {
    for (const prefix of ['', 'main::paxos::'])
      expect(eventsOf(await convert(fromItf, itfDocument(MESSAGES, prefix)))).toEqual(EVENTS);
    const variants = MESSAGES.map(({ type, ...fields }: Json) => ({ tag: type, value: fields }));
    expect(eventsOf(await convert(fromItf, itfDocument(variants)))).toEqual(EVENTS);
  });

  it('finds the violation in a run whose second leader ignores the reported vote', async () => {
    const trace = await convert(
      fromTlc,
      tlcDocument([...MESSAGES.slice(0, -1), { type: '2a', bal: 1, val: 'v2' }]),
    );
    expect(check(trace).first).toMatchObject({ rule: 'accept-takes-highest-vote', line: 10 });
  });

  it('orders the messages of one step by protocol phase', async () => {
    expect(
      eventsOf(
        await convert(fromTlc, [tlcStates(MESSAGES)[0]![1], tlcStates(MESSAGES)[5]![1]]),
      ).map(({ kind }: Json) => kind),
    ).toEqual(['prepare', 'promise', 'promise', 'accept', 'accepted']);
  });

  it('turns large ballots into strings and keeps the JSON of compound values', async () => {
    const state = {
      maxBal: perAcceptor(-1),
      msgs: [{ type: '2a', bal: 2 ** 40, val: ['x', { y: 1 }] }],
    };
    expect(eventsOf(await convert(fromTlc, [state]))).toEqual([
      { at: 'leader', kind: 'accept', ballot: '1099511627776', value: ['x', { y: 1 }] },
    ]);
    const bigintState = {
      maxBal: { '#map': [['a1', 0]] },
      msgs: {
        '#set': [
          {
            type: '2a',
            bal: { '#bigint': '340282366920938463463374607431768211456' },
            val: { '#bigint': '7' },
          },
        ],
      },
    };
    expect(eventsOf(await convert(fromItf, { states: [bigintState] }))).toEqual([
      { at: 'leader', kind: 'accept', ballot: '340282366920938463463374607431768211456', value: 7 },
    ]);
  });

  it('takes acceptors and quorums from options or first-state constants, and otherwise gives a hint', async () => {
    const minimalRun = (extraVariables: object = {}): object => ({
      states: [{ msgs: { '#set': [] }, ...extraVariables }],
    });
    expect(await importErrorOf(fromItf, minimalRun())).toMatchObject({
      code: 'MISSING_FIELD',
      location: { field: 'states[0].maxBal' },
      hint: expect.stringContaining('--acceptors') as unknown,
    });
    expect(
      (
        await convert(fromItf, minimalRun(), {
          acceptors: ['n1', 'leader'],
          quorums: { kind: 'flexible', phase1: 2, phase2: 1 },
        })
      ).header,
    ).toMatchObject({
      nodes: [{ id: 'n1' }, { id: 'leader' }, { id: "leader'" }],
      quorums: { phase1: 2, phase2: 1 },
    });
    const constants = {
      Acceptor: { '#set': ['a', 'b'] },
      Quorum: { '#set': [{ '#set': ['a'] }, { '#set': ['a', 'b'] }] },
    };
    expect((await convert(fromItf, minimalRun(constants))).header).toMatchObject({
      nodes: [{ id: 'a' }, { id: 'b' }, {}],
      quorums: { kind: 'sets', phase1: [['a'], ['a', 'b']], phase2: [['a'], ['a', 'b']] },
    });
    const unknownAcceptorError = await importErrorOf(fromTlc, tlcDocument(MESSAGES), {
      acceptors: ['a1', 'a2'],
    });
    expect(unknownAcceptorError).toMatchObject({
      code: 'BAD_VALUE',
      location: { field: 'state 9.msgs.acc' },
      got: '"a3"',
    });
  });
});

describe('invalid runs', () => {
  const withMessage = (message: unknown): object => ({
    states: [{ maxBal: { '#map': [['a1', 0]] }, msgs: { '#set': [message] } }],
  });

  it.each<[string, typeof fromItf, unknown, object]>([
    ['no states', fromItf, { vars: [] }, { code: 'UNKNOWN_FORMAT', location: { field: 'states' } }],
    ['an empty list of states', fromItf, { states: [] }, { code: 'MISSING_FIELD' }],
    [
      'a state that is no object',
      fromItf,
      { states: [7] },
      { code: 'BAD_VALUE', location: { field: 'states[0]' } },
    ],
    [
      'no msgs',
      fromItf,
      { states: [{ maxBal: { '#map': [['a1', 0]] }, other: [] }] },
      {
        code: 'MISSING_FIELD',
        location: { field: 'states[0].msgs' },
        hint: expect.stringContaining('Paxos.tla') as unknown,
      },
    ],
    [
      'msgs that is a function',
      fromItf,
      { states: [{ maxBal: { '#map': [['a1', 0]] }, msgs: { '#map': [] } }] },
      { code: 'BAD_VALUE', location: { field: 'states[0].msgs' } },
    ],
    ['a message that is a string', fromItf, withMessage('1a'), { code: 'BAD_VALUE', got: '"1a"' }],
    [
      'an unknown type',
      fromItf,
      withMessage({ type: '3a' }),
      { code: 'BAD_VALUE', got: '"3a"', expected: 'one of "1a", "1b", "2a", "2b"' },
    ],
    [
      'a ballot that is a string',
      fromItf,
      withMessage({ type: '1a', bal: 'one' }),
      { code: 'BAD_VALUE', location: { field: 'states[0].msgs.bal' } },
    ],
    [
      'a ballot below 0',
      fromItf,
      withMessage({ type: '1a', bal: { '#bigint': '-3' } }),
      { code: 'BAD_VALUE' },
    ],
    [
      'a promise without mbal',
      fromItf,
      withMessage({ type: '1b', acc: 'a1', bal: 1 }),
      { code: 'MISSING_FIELD', location: { field: 'states[0].msgs.mbal' } },
    ],
    [
      'a proposal without a value',
      fromItf,
      withMessage({ type: '2a', bal: 1 }),
      { code: 'MISSING_FIELD', location: { field: 'states[0].msgs.val' } },
    ],
    [
      '16 acceptors',
      fromItf,
      {
        states: [
          {
            msgs: { '#set': [] },
            maxBal: { '#map': Array.from({ length: 16 }, (_, index) => [`a${index}`, 0]) },
          },
        ],
      },
      { code: 'LIMIT' },
    ],
    [
      'a message that is taken back',
      fromTlc,
      [tlcStates(MESSAGES)[1]![1], tlcStates(MESSAGES)[0]![1]],
      { code: 'BAD_VALUE', expected: expect.stringContaining('a set that only grows') as unknown },
    ],
    ['a number for TLC', fromTlc, 7, { code: 'UNKNOWN_FORMAT' }],
    [
      'states without numbers',
      fromTlc,
      { state: [['one', {}]] },
      { code: 'UNKNOWN_FORMAT', location: { field: 'state[0]' } },
    ],
    [
      'our own header, changed',
      fromItf,
      { '#meta': { 'paxos-trace': { format: 'paxos-trace', version: '1.0' } }, states: [{}] },
      { code: 'MISSING_FIELD' },
    ],
    [
      'our own header, and no events',
      fromItf,
      { '#meta': { 'paxos-trace': 7 }, states: [{}] },
      { code: 'BAD_VALUE' },
    ],
  ])('rejects %s', async (_, importer, document, expectedError) => {
    expect(await importErrorOf(importer, document)).toMatchObject(expectedError);
  });

  it(
    'arbitrary input either throws a TraceError or can be exported in every format',
    { tags: 'long' },
    async () => {
      const message = fc.record(
        {
          type: fc.oneof(fc.constantFrom('1a', '1b', '2a', '2b'), fc.jsonValue()),
          acc: fc.oneof(fc.constantFrom('a1', 'a2'), fc.jsonValue()),
          bal: fc.oneof(fc.nat(3), fc.jsonValue()),
          mbal: fc.oneof(fc.integer({ min: -1, max: 2 }), fc.jsonValue()),
          mval: fc.jsonValue(),
          val: fc.jsonValue(),
        },
        { requiredKeys: ['type'] },
      );
      const state = fc.record(
        {
          msgs: fc.oneof(
            fc.array(message),
            fc.record({ '#set': fc.array(message) }),
            fc.jsonValue(),
          ),
          maxBal: fc.oneof(fc.constant({ a1: 0, a2: 0 }), fc.jsonValue()),
          Quorum: fc.jsonValue(),
        },
        { requiredKeys: [] },
      );
      const validMessage = fc.record({
        type: fc.constantFrom('1a', '1b', '2a', '2b'),
        acc: fc.constantFrom('a1', 'a2'),
        bal: fc.nat(3),
        mbal: fc.integer({ min: -1, max: 2 }),
        mval: fc.string(),
        val: fc.jsonValue(),
      });
      const validState = fc.record({
        msgs: fc.array(validMessage),
        maxBal: fc.constant({ a1: 0, a2: 0 }),
      });
      const document = fc.oneof(
        fc.tuple(validState),
        fc.record({ states: fc.tuple(validState) }),
        fc.jsonValue(),
        fc.record({ states: fc.array(state) }),
        fc.record({ state: fc.array(fc.tuple(fc.nat(), state)) }),
        fc.record({
          '#meta': fc.record({ 'paxos-trace': fc.jsonValue() }),
          states: fc.array(fc.jsonValue()),
        }),
      );
      let convertedCount = 0;
      await fc.assert(
        fc.property(document, async (data) => {
          for (const importer of [fromItf, fromTlc]) {
            try {
              const trace = await convert(importer, data);
              for (const exporter of [formatItf, formatMermaid, formatShiviz, formatTlaRecords])
                expect([...exporter(trace)].length).toBeGreaterThanOrEqual(trace.events.length);
              convertedCount++;
            } catch (error) {
              if (!(error instanceof TraceError)) throw error;
            }
          }
        }),
        { numRuns: 500 },
      );
      // About a fifth of the generated documents are valid.
      expect(convertedCount).toBeGreaterThan(20);
    },
  );
});

describe('reading a JSON document', () => {
  const readOutcome = async (...parts: (string | Uint8Array)[]): Promise<string> =>
    readDocument(stream(...parts), 'run.json', 1000).then(
      () => 'read',
      (error: unknown) =>
        error instanceof TraceError
          ? `${error.code} ${error.location.line ?? '-'}:${error.location.column ?? '-'}`
          : String(error),
    );

  it('rejects malformed, too deep, too large or unsafe JSON and gives the position', async () => {
    expect(await readOutcome('{"a":\n1', '}\n')).toBe('read');
    expect(await readOutcome('{"a":\n {]')).toBe('INVALID_JSON 2:3');
    expect(await readOutcome('')).toBe('INVALID_JSON 1:1');
    expect(await readOutcome('['.repeat(65))).toBe('TOO_DEEP 1:65');
    expect(await readOutcome('\n{"__proto__":{"x":1}}')).toBe('FORBIDDEN_KEY 2:2');
    expect(await readOutcome('[9007199254740993]')).toBe('NUMBER_TOO_LARGE 1:2');
    expect(await readOutcome('{"a":1,"a":2}')).toBe('DUPLICATE_KEY 1:8');
    expect(await readOutcome('"', 'x'.repeat(2000), '"')).toBe('LIMIT -:-');
    expect(await readOutcome(Uint8Array.from([0x22, 0xff, 0x22]))).toBe('INVALID_UTF8 1:-');
  });
});
