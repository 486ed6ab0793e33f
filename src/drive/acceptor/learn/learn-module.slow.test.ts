import { describe, expect, test } from 'vitest';
import { mutantModule } from '../../../../conformance/subjects/mutant.js';
import * as seed from '../../../../conformance/subjects/seed.js';
import { mutantNamed } from '../../../../model/mutants/mutants.js';
import type { MachineFile } from '../../../trace/wire/wire.js';
import type { AcceptorModule } from '../../adapter/module/module.js';
import {
  type DriveOptions,
  type LearnReport,
  type Learned,
  MachineFileError,
  describeLearned,
  driveModule,
  learnModule,
  formatMachineFile,
  readMachine,
  storedAcceptor,
} from '../../drive.js';
import { Alphabet } from '../alphabet.js';
import { computeMinimalMachine } from './minimal-machine.js';
import { findDifferences } from './reference-differences.js';
import { stateNames } from './state-names.js';

const learn = (module: AcceptorModule, options: DriveOptions = {}): Promise<Learned> =>
  learnModule(module, 'module', { length: 3, ...options });
const alphabet = new Alphabet({
  ballots: 3,
  values: 2,
  includesRestart: true,
  includesPersist: false,
});
const mutantMachine = (id: string) =>
  computeMinimalMachine(mutantNamed(id)!.machine!(0, 3), alphabet);
const traitsById = ({ dialect }: LearnReport): Record<string, string> =>
  Object.fromEntries(dialect.map(({ id, answer }) => [id, answer]));

describe('comparing a learned machine with the reference acceptor', () => {
  test('finds no differences for the reference itself, and names states after its variables', () => {
    const reference = mutantMachine('H9');
    expect(findDifferences(alphabet, reference, true)).toEqual([]);
    expect(stateNames(alphabet, reference)).toEqual([
      'promised 0, no vote',
      'promised 1, no vote',
      'promised 2, no vote',
      'promised 3, no vote',
      'promised 1, x in ballot 1',
      'promised 1, y in ballot 1',
      'promised 2, x in ballot 2',
      'promised 2, y in ballot 2',
      'promised 2, x in ballot 1',
      'promised 2, y in ballot 1',
    ]);
  });

  test.each<[string, string, readonly string[]]>([
    ['A7', 'the acceptor reports a different vote in a promise', ['accept(1, x)', 'prepare(2)']],
    [
      'A2',
      'on an accept, the acceptor votes but the reference refuses',
      ['prepare(2)', 'accept(1, x)'],
    ],
    [
      'A23',
      'on an accept, the acceptor refuses but the reference votes',
      ['prepare(1)', 'accept(1, x)'],
    ],
    ['A25', 'the acceptor announces a different vote', ['accept(1, x)', 'accept(2, y)']],
    [
      'H3',
      'on a prepare, the acceptor promises but the reference refuses',
      ['prepare(1)', 'prepare(1)'],
    ],
    [
      'D3',
      'on a prepare, the acceptor promises but the reference refuses',
      ['prepare(1)', 'crash and restart', 'prepare(1)'],
    ],
  ])('mutant %s: %s', (id, kind, inputs) => {
    const [shortestDifference] = findDifferences(alphabet, mutantMachine(id), true);
    expect(shortestDifference).toMatchObject({ kind, inputs });
    expect(shortestDifference!.answers).not.toBe(shortestDifference!.reference);
  });

  test('reports one sequence per kind of difference, shortest first', () => {
    const foundDifferences = findDifferences(alphabet, mutantMachine('A13'), true);
    expect(new Set(foundDifferences.map(({ kind }) => kind)).size).toBe(foundDifferences.length);
    expect(foundDifferences.map(({ inputs }) => inputs.length)).toEqual(
      foundDifferences.map(({ inputs }) => inputs.length).sort(),
    );
    expect(foundDifferences.length).toBeGreaterThan(1);
  });
});

describe('paxcheck learn: dialect probes', () => {
  test(
    'adds prepares for an acceptor that votes only in promised ' +
      'ballots, and skips probes that forbid them',
    async () => {
      const { dialect } = (await learn(mutantModule('H8'), { maxStates: 1, length: 2 })).report;
      expect(dialect.find(({ id }) => id === 'duplicate-accept')).toMatchObject({
        answer: 'acknowledges again',
        inputs: ['prepare(1)', 'accept(1, x)', 'accept(1, x)'],
      });
      expect(traitsById({ dialect } as unknown as LearnReport)).toMatchObject({
        'accept-unprepared': 'refuses: nack',
        report: 'one vote',
        'vote-raises-promise': 'unknown: the acceptor refuses the earlier inputs',
      });
    },
  );

  test('distinguishes the reference, an acceptor that repeats promises, and one whose votes do not raise its promise', async () => {
    const [referenceReport, secondResult, lowPromiseReport] = await Promise.all(
      ['H9', 'H3', 'H11'].map(
        async (id) => (await learn(mutantModule(id), { maxStates: 1 })).report,
      ),
    );
    expect(traitsById(referenceReport!)).toMatchObject({
      'equal-prepare': 'nack',
      'accept-above': 'votes',
      'duplicate-accept': 'acknowledges again',
      'nack-ballot': 'omits the promised ballot',
      report: 'one vote',
      ballots: 'integers',
      restarts: 'simulated with the crash command',
    });
    expect(traitsById(secondResult!)['equal-prepare']).toBe('promises again');
    expect(traitsById(lowPromiseReport!)['vote-raises-promise']).toBe(
      'promises: a vote does not raise the promise',
    );
    expect(
      traitsById(
        (await learn(mutantModule('H8', { ballotKind: 'pair' }), { maxStates: 1 })).report,
      ),
    ).toMatchObject({
      'accept-above': 'refuses: nack',
      ballots: '(counter, owner) pairs',
    });
  });
});

describe('paxcheck learn: verdicts', () => {
  test('reports the seed acceptor unsafe with a confirmed replay, even as the only faulty acceptor', async () => {
    const { report } = await learn(seed);
    expect(report).toMatchObject({
      format: 'paxcheck-learn',
      verdict: 'unsafe',
      consequence: {
        property: 'Agreement',
        actions: 17,
        replay: { confirmed: true, acceptors: 3, inputs: 11 },
      },
    });
    expect(describeLearned(report)).toContain(
      '  Confirmed by replaying this run on the implementation (3 acceptors, 11 inputs).',
    );
    const singleFaultReport = (await learn(seed, { faulty: 1 })).report;
    expect(singleFaultReport).toMatchObject({
      verdict: 'unsafe',
      consequence: {
        cluster: 'a1 behaves like this acceptor; the other 2 are correct',
        replay: { confirmed: true, acceptors: 1 },
      },
      bounds: { cluster: { acceptors: 3, faulty: 1 } },
    });
  });

  test('honours the cluster size: a single A2 acceptor violates agreement in 8 actions', async () => {
    const { report } = await learn(mutantModule('A2'), { acceptors: 1, faulty: 1 });
    expect(report).toMatchObject({ verdict: 'unsafe', consequence: { actions: 8 } });
  });

  test('reports that the reference conforms, and learns no machine from a silent acceptor', async () => {
    const { report, dot } = await learn(mutantModule('H9'));
    expect(report).toMatchObject({
      verdict: 'conforms',
      differences: [],
      summary: expect.stringMatching(
        /^the acceptor has no violations, and is safe with 3 acceptors, 3 ballots and 2 values/,
      ),
    });
    expect(dot).toMatch(
      /^digraph acceptor \{\n[^]*s4 \[label="promised 1, x in ballot 1"\];[^]*\n\}\n$/,
    );
    const silentResult = await learn({ createAcceptor: () => ({ deliver: () => undefined }) });
    expect(silentResult).toMatchObject({
      dot: null,
      report: {
        tested: false,
        verdict: 'inconclusive',
        machine: null,
        differences: null,
        dialect: [],
      },
    });
  });

  test('reports inconclusive when the acceptor does not reproduce the counterexample', async () => {
    /**
     * Returns a module whose first `faultyCount` acceptors vote below their promise (mutant A2),
     * and whose later acceptors are correct.
     */
    const initiallyFaultyModule = (
      faultyCount: number,
    ): { module: AcceptorModule; createdCount: () => number } => {
      let createdCount = 0;
      const [faultyModule, correctModule] = [mutantModule('A2'), mutantModule('H9')];
      return {
        module: {
          ...faultyModule,
          capabilities: {},
          createAcceptor: (init) =>
            (++createdCount > faultyCount ? correctModule : faultyModule).createAcceptor(init),
        },
        createdCount: () => createdCount,
      };
    };
    const alwaysFaultySubject = initiallyFaultyModule(Infinity);
    const faultyReport = await driveModule(alwaysFaultySubject.module, 'A2', {
      length: 3,
      extraStates: 0,
    });
    expect(faultyReport).toMatchObject({
      verdict: 'unsafe',
      consequence: { replay: { confirmed: true } },
    });
    const faultyCount =
      alwaysFaultySubject.createdCount() - faultyReport.consequence!.replay!.acceptors;
    const switchedReport = await driveModule(initiallyFaultyModule(faultyCount).module, 'A2', {
      length: 3,
      extraStates: 0,
    });
    expect(switchedReport).toMatchObject({
      verdict: 'inconclusive',
      summary: expect.stringContaining('did not reproduce'),
      consequence: {
        replay: { confirmed: false, parted: { expected: 'accepted(1, x)', got: 'a refusal' } },
      },
    });
    // With the default `extraStates`, testing continues after the module has switched from faulty
    // to correct acceptors. The later answers contradict the earlier ones, so the module appears
    // nondeterministic.
    expect(
      await driveModule(initiallyFaultyModule(faultyCount).module, 'A2', { length: 3 }),
    ).toMatchObject({
      verdict: 'inconclusive',
      summary: expect.stringContaining('nondeterministic'),
    });
  });
});

describe('machine files', () => {
  const learnMachineFile = async (module: AcceptorModule): Promise<MachineFile> =>
    (await learn(module, { maxStates: 1 })).report.machine!;

  test.each(['H9', 'A1', 'A21'])(
    '%s: writing, reading and relearning a machine yields the same machine',
    async (id) => {
      const file = await learnMachineFile(mutantModule(id, { ownStep: 'persist' }));
      const secondResult = await learnMachineFile(
        storedAcceptor(readMachine(formatMachineFile(file))),
      );
      expect({ ...secondResult, implementation: file.implementation }).toEqual(file);
      expect(secondResult.implementation.name).toBe(
        `the stored machine of ${file.implementation.name}`,
      );
    },
  );

  test('rejects an invalid machine file and reports the location of the error', async () => {
    const validFile = JSON.parse(
      formatMachineFile(await learnMachineFile(mutantModule('H9'))),
    ) as MachineFile;
    const corruptedText = (change: (file: MachineFile) => void): string => {
      const fileCopy = structuredClone(validFile);
      change(fileCopy);
      return JSON.stringify(fileCopy);
    };
    expect(readMachine(JSON.stringify(validFile)).machine).toHaveLength(10);
    const cases: [string, RegExp][] = [
      ['{', /expected JSON/],
      ['', /an empty file/],
      ['[]', /must be object/],
      [
        corruptedText((file) => {
          file.states[0]!.moves[0]!.input = { kind: 'PREPARE' as 'prepare', ballot: 1 };
        }),
        /moves\/0\/input has the unknown kind "PREPARE"/,
      ],
      ['{"__proto__":1}', /required property/],
      [
        corruptedText((file) => {
          file.version = 2 as 1;
        }),
        /version/,
      ],
      [
        corruptedText((file) => {
          file.states[1]!.moves[0]!.to = 10;
        }),
        /states\[1\]\.moves\[0\]: "to" is 10, but the last state is 9/,
      ],
      [
        corruptedText((file) => {
          file.states[1]!.moves[0]!.to = -1;
        }),
        />= 0/,
      ],
      [
        corruptedText((file) => {
          file.states[1]!.moves.push(file.states[1]!.moves[0]!);
        }),
        /states\[1\]\.moves\[10\]: duplicate move for prepare\(1\)/,
      ],
      [
        corruptedText((file) => {
          file.states[0]!.moves.shift();
        }),
        /states\[0\] has no move for prepare\(1\)/,
      ],
      [
        corruptedText((file) => {
          file.ballots = 2;
        }),
        /not a valid input for 2 ballots/,
      ],
      [
        corruptedText((file) => {
          file.states = [];
        }),
        /expected 1 to 2000 states, got 0/,
      ],
    ];
    for (const [text, message] of cases) {
      expect(() => readMachine(text)).toThrow(MachineFileError);
      expect(() => readMachine(text)).toThrow(message);
    }
  });
});

test('the minimal machine includes replies that an acceptor releases at its persist step', () => {
  const persistAlphabet = new Alphabet({
    ballots: 2,
    values: 1,
    includesRestart: false,
    includesPersist: true,
  });
  const machine = computeMinimalMachine(mutantNamed('A21')!.machine!(0, 3), persistAlphabet);
  const [accept, persist] = [
    persistAlphabet.acceptIndex(1, 0),
    persistAlphabet.indexOfKind('persist'),
  ];
  const acceptTransition = machine[0]!.moves.get(accept)!;
  expect(acceptTransition.answer.replies).toEqual([]);
  expect(machine[acceptTransition.to]!.moves.get(persist)!.answer.replies).toEqual([
    { kind: 'accepted', ballot: 1, value: 0 },
  ]);
});
