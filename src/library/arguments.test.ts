import { describe, expect, it } from 'vitest';
import * as drive from '../drive.js';
import * as library from '../index.js';
import { majorities, propertyNamed, synod } from '../model.js';

const {
  check,
  checkAll,
  checkJson,
  clusterOf,
  createChecker,
  describeCheck,
  describeEvent,
  describeRun,
  explore,
  exploreJson,
  readTraces,
  shrink,
  traceOfRun,
  writeTrace,
} = library;

const cluster = clusterOf({ acceptors: 2, ballots: 1, values: 1 });
const exploration = explore(cluster);
const node = { id: 'a1', roles: ['acceptor'] } as const;
const header = createChecker({ nodes: [node] as never }).result().trace.header;
const trace: library.Trace = { file: 'mine', header, headerLine: 1, events: [], warnings: [] };
const alwaysFalseProperty = { name: 'Never', kind: 'state', holds: () => false } as const;

/** Invalid calls that untyped code could make, each with its expected error message. */
const INVALID_CALLS: readonly [call: () => unknown, message: string][] = [
  [
    () => check('run.ndjson' as never),
    'check: trace: expected a trace, got "run.ndjson" (read traces with readTraces)',
  ],
  [
    () => check(Promise.resolve() as never),
    'check: trace: expected a trace, got a promise (await it first)',
  ],
  [
    () => check(trace, { maxSteps: -1 }),
    'check: options.maxSteps: expected a non-negative number, got -1',
  ],
  [
    () => check(trace, { maxStep: 9 } as never),
    'check: options.maxStep: expected a known option name, got 9 (did you mean "maxSteps"?)',
  ],
  [() => library.checkProtocol(7 as never, []), 'checkProtocol: protocol: expected an object'],
  [() => checkAll({} as never), 'checkAll: traces: expected an array, got an object'],
  [() => checkAll(new Array<never>(1)), 'checkAll: traces[0]: expected a trace, got nothing'],
  [
    () => checkJson(undefined as never),
    'checkJson: result: expected the result of a check, got nothing (use the value returned by check, checkAll or checker.result())',
  ],
  [
    () => clusterOf({ acceptors: 0 }),
    'clusterOf: parts.acceptors: expected an integer of at least 1, got 0',
  ],
  [
    () => clusterOf({ ballots: 2.5 }),
    'clusterOf: parts.ballots: expected an integer of at least 1, got 2.5',
  ],
  [
    () => clusterOf({ acceptor: 3 } as never),
    'clusterOf: parts.acceptor: expected an acceptor, got 3 (an acceptor needs initial, prepare, accept and restart)',
  ],
  [
    () => clusterOf({ balots: 2 } as never),
    'clusterOf: parts.balots: expected a known option name, got 2 (did you mean "ballots"?)',
  ],
  [
    () => clusterOf({ acceptors: 5, quorums: majorities(3) }),
    'clusterOf: parts.quorums: expected quorums for 5 acceptors, got quorums for 3',
  ],
  [
    () => createChecker(['a1'] as never),
    'createChecker: header: expected a header, such as { nodes: [{ id: "a1", roles: ["acceptor"] }] }, got an array of length 1',
  ],
  [
    () => describeCheck({} as never),
    'describeCheck: result: expected the result of a check, got an object (use the value returned by check, checkAll or checker.result())',
  ],
  [
    () => describeEvent({ at: 'a1', kind: 'Accepted' } as never),
    'describeEvent: event.kind: expected',
  ],
  [
    () => describeRun(cluster, undefined as never),
    'describeRun: run: expected a run, got nothing (explore returns a run for each violated property)',
  ],
  [
    () => explore({ acceptors: 3 } as never),
    'explore: protocol: expected a protocol, got an object with "acceptors" (create one with clusterOf)',
  ],
  [
    () => explore(synod(3, 0, 2)),
    'explore: protocol.ballots: expected an integer of at least 1, got 0',
  ],
  [() => explore(synod(0, 2, 2)), 'explore: protocol.quorums'],
  [
    () => explore(cluster, { properties: ['Agreement'] as never }),
    'explore: options.properties[0]: expected an object, got "Agreement"',
  ],
  [
    () => explore(cluster, { maxStates: '5' as never }),
    'explore: options.maxStates: expected a non-negative number, got "5"',
  ],
  [
    () => explore(cluster, { symmetry: 'ful' as never }),
    'explore: options.symmetry: expected "none", "acceptors", "values" or "full", got "ful" (did you mean "full"?)',
  ],
  [
    () => explore(cluster, { properties: [alwaysFalseProperty], reduce: true }),
    'explore: options.reduce: expected false when a custom property is checked, got true with the custom property Never',
  ],
  [
    () => exploreJson(cluster, exploration, { seconds: 'two' as never }),
    'exploreJson: about.seconds: expected a number of seconds, got "two"',
  ],
  [
    () => library.exploreProtocol({ initial: 0 } as never),
    'exploreProtocol: protocol.next: expected a function, got nothing',
  ],
  [
    () => readTraces(undefined as never, 'x'),
    'readTraces: input: expected a string, bytes, or a stream of either, got nothing',
  ],
  [() => readTraces('', undefined as never), 'readTraces: file: expected a string, got nothing'],
  [
    () => readTraces([1] as never, 'x').next(),
    'readTraces: input chunk: expected a string or bytes, got 1',
  ],
  [
    () => shrink([]),
    'shrink: run: expected an array of length 1 or more, got an array of length 0',
  ],
  [
    () => traceOfRun(cluster, [] as never),
    'traceOfRun: run: expected a run, got an array of length 0',
  ],
  [
    () => writeTrace(header, [{ at: 'a1', kind: 'acepted' } as never]),
    'writeTrace: events[0].kind: expected',
  ],
  [
    () => drive.driveAcceptor({} as never),
    'driveAcceptor: module.createAcceptor: expected a function, got nothing',
  ],
  [
    () =>
      drive.learnAcceptor({ createAcceptor: () => ({}) as never }, { ballots: 'three' as never }),
    'learnAcceptor: options.ballots: expected an integer of at least 0, got "three"',
  ],
  [
    () => drive.driveLeader(import('node:fs') as never),
    'driveLeader: module.createLeader: expected a function',
  ],
  [
    () => drive.driveLearner(undefined as never),
    'driveLearner: module: expected an object, got nothing',
  ],
  [
    () => drive.driveCluster({ createNode: () => ({}) as never }, { seeds: 5 } as never),
    'driveCluster: options.seeds: expected a known option name, got 5 (did you mean "seed"?)',
  ],
  [
    () => drive.driveCluster({ createNode: () => ({}) as never }, { run: 1_204_000_000_038 }),
    'driveCluster: options.run: expected a run id of this release, got 1204000000038 (A run id holds only',
  ],
  [
    () => drive.describeDrive({} as never),
    'describeDrive: report: expected a report, got an object',
  ],
];

describe('argument validation', () => {
  it.each(INVALID_CALLS.map(([call, message]) => [message, call] as const))(
    'throws "%s"',
    async (message, call) => {
      const error: unknown = await (async () => call())().catch(
        (thrownError: unknown) => thrownError,
      );
      expect(error).toBeInstanceOf(library.ArgumentError);
      expect((error as Error).message).toContain(message);
    },
  );

  it('every public function has an invalid-call case', () => {
    const functions = new Set([...INVALID_CALLS.map(([, message]) => message.split(':')[0])]);
    const publicFunctions = [library, drive]
      .flatMap((module) => Object.entries(module))
      .flatMap(([name, value]) =>
        typeof value === 'function' && /^[a-z]/.test(name) ? [name] : [],
      );
    expect([...functions].sort()).toEqual(publicFunctions.sort());
  });

  it('undefined options fall back to their defaults', () => {
    expect(
      explore(cluster, { maxStates: undefined, properties: undefined } as never).distinct,
    ).toBe(exploration.distinct);
  });

  it('built-in properties keep their kind when mixed with custom ones', () => {
    expect(
      explore(cluster, {
        properties: [propertyNamed('CanChoose')!, alwaysFalseProperty],
      }).properties.map(({ name, holds }) => [name, holds]),
    ).toEqual([
      ['CanChoose', true],
      ['Never', false],
    ]);
  });
});

describe('callers', () => {
  const result = check(trace);
  const protocol = synod(2, 1, 1);

  it('are told of an unknown option', async () => {
    const [run] = explore(protocol, { properties: [alwaysFalseProperty] }).properties.flatMap(
      (property) => property.run ?? [],
    );
    const options = { json: true } as object;
    for (const call of [
      () => check(trace, options),
      () => describeCheck(result, options),
      () => explore(protocol, options),
      () => createChecker({ nodes: [node] as never }, options),
      () => traceOfRun(protocol, run!, options),
      () => readTraces(writeTrace(header, []), 'mine', options).next(),
    ])
      await expect((async () => call())()).rejects.toThrow('.json: expected a known option');
  });

  it('may set fractional or infinite limits', () => {
    for (const limit of [Infinity, 1e9 / 3]) {
      expect(explore(protocol, { maxStates: limit, maxBytes: limit }).distinct).toBe(
        exploration.distinct,
      );
      expect(check(trace, { maxErrors: limit, maxSteps: limit })).toEqual(result);
    }
  });

  it('get a TraceError for an invalid header', () => {
    expect(() => createChecker({ nodes: [] as never })).toThrow(library.TraceError);
  });
});

describe('traces built by hand', () => {
  const traceWithEvent = (event: object): library.Trace => ({
    ...trace,
    events: [{ line: 2, event: event as library.TraceEvent }],
  });

  it('are checked if they are valid', () => {
    expect(check(traceWithEvent({ at: 'a1', kind: 'promise', ballot: 1, votes: [] })).events).toBe(
      1,
    );
  });

  it('may have extra fields, but not misspelt ones', () => {
    expect(
      check(traceWithEvent({ at: 'a1', kind: 'promise', ballot: 1, votes: [], seen: true })).events,
    ).toBe(1);
    expect(() =>
      check(traceWithEvent({ at: 'a1', kind: 'promise', ballot: 1, votes: [], incarnaton: 2 })),
    ).toThrow('incarnation');
  });

  it('are rejected if an event kind or field is invalid', () => {
    expect(() =>
      check(traceWithEvent({ at: 'a1', kind: 'Accepted', ballot: 1, value: 'x' })),
    ).toThrow(library.TraceError);
    expect(() =>
      check(traceWithEvent({ at: 'a1', kind: 'promise', ballot: 'one', votes: [] })),
    ).toThrow('field "ballot"');
  });

  it('the trace of a result can be checked again', () => {
    const result = check(traceWithEvent({ at: 'a1', kind: 'promise', ballot: 1, votes: [] }));
    expect(check(result.trace).verdict).toBe(result.verdict);
  });
});
