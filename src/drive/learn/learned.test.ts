import { describe, expect, test } from 'vitest';
import type { MachineFile } from '../../trace/wire/wire.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import { Alphabet } from '../acceptor/alphabet.js';
import { differences } from './difference.js';
import type { DriveOptions, LearnReport, Learned } from '../drive.js';
import {
  MachineFileError,
  describeLearned,
  driveModule,
  learnModule,
  machineText,
  readMachine,
  storedAcceptor,
} from '../drive.js';
import type { AcceptorModule } from '../module/module.js';
import { stateNames } from './state-names.js';
import { mutantModule } from '../../../conformance/subjects/mutant.js';
import * as seed from '../../../conformance/subjects/seed.js';
import { tabulate } from './tabulate.js';

const learn = (module: AcceptorModule, options: DriveOptions = {}): Promise<Learned> =>
  learnModule(module, 'module', { length: 3, ...options });
const alphabet = new Alphabet({ ballots: 3, values: 2, restart: true, persist: false });
const machineOf = (id: string) => tabulate(mutantNamed(id)!.machine!(0, 3), alphabet);
const traits = ({ dialect }: LearnReport): Record<string, string> =>
  Object.fromEntries(dialect.map(({ id, answer }) => [id, answer]));

describe('the learned machine and the reference', () => {
  test('the reference does not differ from itself; its states are named by its variables', () => {
    const reference = machineOf('H9');
    expect(differences(alphabet, reference, true)).toEqual([]);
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
    ['A7', 'reports another vote in a promise', ['accept(1, x)', 'prepare(2)']],
    ['A2', 'votes, given an accept, where the reference refuses', ['prepare(2)', 'accept(1, x)']],
    ['A23', 'refuses, given an accept, where the reference votes', ['prepare(1)', 'accept(1, x)']],
    ['A25', 'announces another vote', ['accept(1, x)', 'accept(2, y)']],
    ['H3', 'promises, given a prepare, where the reference refuses', ['prepare(1)', 'prepare(1)']],
    [
      'D3',
      'promises, given a prepare, where the reference refuses',
      ['prepare(1)', 'crash and restart', 'prepare(1)'],
    ],
  ])('%s %s', (id, kind, inputs) => {
    const [shortest] = differences(alphabet, machineOf(id), true);
    expect(shortest).toMatchObject({ kind, inputs });
    expect(shortest!.answers).not.toBe(shortest!.reference);
  });

  test('one sequence for each kind of difference, shortest first', () => {
    const found = differences(alphabet, machineOf('A13'), true);
    expect(new Set(found.map(({ kind }) => kind)).size).toBe(found.length);
    expect(found.map(({ inputs }) => inputs.length)).toEqual(
      found.map(({ inputs }) => inputs.length).sort(),
    );
    expect(found.length).toBeGreaterThan(1);
  });
});

describe('paxcheck learn: the dialect', () => {
  test('of one that votes only for what it promised: asked after a prepare, or not at all', async () => {
    const { dialect } = (await learn(mutantModule('H8'), { maxStates: 1, length: 2 })).report;
    expect(dialect.find(({ id }) => id === 'duplicate-accept')).toMatchObject({
      answer: 'acknowledged again',
      inputs: ['prepare(1)', 'accept(1, x)', 'accept(1, x)'],
    });
    expect(traits({ dialect } as unknown as LearnReport)).toMatchObject({
      'accept-unprepared': 'refused: a nack',
      report: 'one vote',
      'vote-raises-promise': 'not to be seen: it refuses what comes before',
    });
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'of the reference, of one that promises again, and of one that keeps its promise below its votes',
    async () => {
      const [plain, again, low] = await Promise.all(
        ['H9', 'H3', 'H11'].map(
          async (id) => (await learn(mutantModule(id), { maxStates: 1 })).report,
        ),
      );
      expect(traits(plain!)).toMatchObject({
        'equal-prepare': 'a nack',
        'accept-above': 'voted for',
        'duplicate-accept': 'acknowledged again',
        'nack-ballot': 'without the ballot promised',
        report: 'one vote',
        ballots: 'integers',
        restarts: 'by the command crash',
      });
      expect(traits(again!)['equal-prepare']).toBe('promised again');
      expect(traits(low!)['vote-raises-promise']).toBe(
        'promised: a vote does not raise the promise',
      );
      expect(
        traits((await learn(mutantModule('H8', { ballotKind: 'pair' }), { maxStates: 1 })).report),
      ).toMatchObject({
        'accept-above': 'refused: a nack',
        ballots: 'pairs of a counter and an owner',
      });
    },
  );
});

describe('paxcheck learn: verdicts', () => {
  test('the seed: unsafe, the run replayed on it; alone among correct acceptors, too', async () => {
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
      '  replayed on the implementation: confirmed (3 new acceptors, 11 inputs)',
    );
    const one = (await learn(seed, { faulty: 1 })).report;
    expect(one).toMatchObject({
      verdict: 'unsafe',
      consequence: {
        cluster: 'a1 is one like this; the other 2 are correct',
        replay: { confirmed: true, acceptors: 1 },
      },
      bounds: { cluster: { acceptors: 3, faulty: 1 } },
    });
  });

  test('with as many acceptors as asked for: A2 loses agreement alone, in 8 actions', async () => {
    const { report } = await learn(mutantModule('A2'), { acceptors: 1, faulty: 1 });
    expect(report).toMatchObject({ verdict: 'unsafe', consequence: { actions: 8 } });
  });

  test('the reference conforms: no disagreement within the bounds; with nothing learned there is no machine', async () => {
    const { report, dot } = await learn(mutantModule('H9'));
    expect(report).toMatchObject({
      verdict: 'conforms',
      differences: [],
      summary: expect.stringMatching(/^no disagreement within 3 acceptors, 3 ballots, 2 values; /),
    });
    expect(dot).toMatch(
      /^digraph acceptor \{\n[^]*s4 \[label="promised 1, x in ballot 1"\];[^]*\n\}\n$/,
    );
    const silent = await learn({ createAcceptor: () => ({ deliver: () => undefined }) });
    expect(silent).toMatchObject({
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

  test.runIf(process.env.PAXCHECK_SLOW)(
    'an acceptor that does not repeat its part of the run: inconclusive, by learn and by drive',
    async () => {
      /** A2, until so many acceptors were made; correct from then on. */
      const reformed = (from: number): { module: AcceptorModule; made: () => number } => {
        let made = 0;
        const [bad, good] = [mutantModule('A2'), mutantModule('H9')];
        return {
          module: {
            ...bad,
            capabilities: {},
            createAcceptor: (init) => (++made > from ? good : bad).createAcceptor(init),
          },
          made: () => made,
        };
      };
      const steady = reformed(Infinity);
      const before = await driveModule(steady.module, 'A2', { length: 3, extraStates: 0 });
      expect(before).toMatchObject({
        verdict: 'unsafe',
        consequence: { replay: { confirmed: true } },
      });
      const from = steady.made() - before.consequence!.replay!.acceptors;
      const after = await driveModule(reformed(from).module, 'A2', { length: 3, extraStates: 0 });
      expect(after).toMatchObject({
        verdict: 'inconclusive',
        summary: expect.stringContaining('did not repeat'),
        consequence: {
          replay: { confirmed: false, parted: { expected: 'accepted(1, x)', got: 'a refusal' } },
        },
      });
      // With extra states to look for it is asked more after that, and does not answer as before.
      expect(await driveModule(reformed(from).module, 'A2', { length: 3 })).toMatchObject({
        verdict: 'inconclusive',
        summary: expect.stringContaining('not deterministic'),
      });
    },
  );
});

describe('machines as files', () => {
  const stored = async (module: AcceptorModule): Promise<MachineFile> =>
    (await learn(module, { maxStates: 1 })).report.machine!;

  test.each(process.env.PAXCHECK_SLOW ? ['H9', 'A1', 'A21'] : ['H9'])(
    '%s: written, read and learned again, it is the same machine',
    async (id) => {
      const file = await stored(mutantModule(id, { ownStep: 'persist' }));
      const again = await stored(storedAcceptor(readMachine(machineText(file))));
      expect({ ...again, implementation: file.implementation }).toEqual(file);
      expect(again.implementation.name).toBe(`the stored machine of ${file.implementation.name}`);
    },
  );

  test('what is no machine is refused, with the place where it is wrong', async () => {
    const good = JSON.parse(machineText(await stored(mutantModule('H9')))) as MachineFile;
    const bad = (change: (file: MachineFile) => void): string => {
      const copy = structuredClone(good);
      change(copy);
      return JSON.stringify(copy);
    };
    expect(readMachine(JSON.stringify(good)).machine).toHaveLength(10);
    const cases: [string, RegExp][] = [
      ['{', /expected JSON/],
      ['', /an empty file/],
      ['[]', /must be object/],
      [
        bad((file) => {
          file.states[0]!.moves[0]!.input = { kind: 'PREPARE' as 'prepare', ballot: 1 };
        }),
        /moves\/0\/input has the kind "PREPARE"/,
      ],
      ['{"__proto__":1}', /required property/],
      [
        bad((file) => {
          file.version = 2 as 1;
        }),
        /version/,
      ],
      [
        bad((file) => {
          file.states[1]!.moves[0]!.to = 10;
        }),
        /states\[1\]\.moves\[0\]: "to" is 10, and the last state is 9/,
      ],
      [
        bad((file) => {
          file.states[1]!.moves[0]!.to = -1;
        }),
        />= 0/,
      ],
      [
        bad((file) => {
          file.states[1]!.moves.push(file.states[1]!.moves[0]!);
        }),
        /states\[1\]\.moves\[10\]: a second move for prepare\(1\)/,
      ],
      [
        bad((file) => {
          file.states[0]!.moves.shift();
        }),
        /states\[0\] has no move for prepare\(1\)/,
      ],
      [
        bad((file) => {
          file.ballots = 2;
        }),
        /no input within 2 ballots/,
      ],
      [
        bad((file) => {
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

test('tabulate: what an acceptor that acts by itself does at persist is part of its machine', () => {
  const own = new Alphabet({ ballots: 2, values: 1, restart: false, persist: true });
  const machine = tabulate(mutantNamed('A21')!.machine!(0, 3), own);
  const [accept, persist] = [own.accept(1, 0), own.own('persist')];
  const voted = machine[0]!.moves.get(accept)!;
  expect(voted.answer.replies).toEqual([]);
  expect(machine[voted.to]!.moves.get(persist)!.answer.replies).toEqual([
    { kind: 'accepted', ballot: 1, value: 0 },
  ]);
});
