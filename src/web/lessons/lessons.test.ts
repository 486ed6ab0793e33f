import { describe, expect, it } from 'vitest';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { promisesOf, propertyNamed } from '../../../model/properties/invariants.js';
import type { Said } from '../../../model/learner.js';
import type { Synod } from '../../../model/synod.js';
import type { Config } from '../run/config.js';
import { mutantsOf, namesIn, protocolOf } from '../run/config.js';
import { CHALLENGES, runOfChallenge, shortestIn, stepsToTwo } from './challenge.js';
import { runOfLesson, runOfTry } from './lesson.js';
import { OUTCOMES } from './outcomes.js';
import { LESSONS } from './lessons.js';
import { play, clusterAt } from '../run/run.js';
import { readLink, writeLink } from '../run/link.js';
import { outcomeOf } from '../playback/paper.js';
import { storyOf } from '../playback/run.js';
import { replay } from '../../engine/liveness/duel-replay.js';
import { explore } from '../../engine/engine.js';
import { duelGraph } from '../../engine/liveness/duel-graph.js';
import { lassoOf } from '../../engine/liveness/lasso.js';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import type { Duel } from '../../../model/duel.js';
import { writeAct } from '../run/act.js';
import { isSplit, tableOf } from '../playback/table.js';
import { verdictsOf } from '../run/verdicts.js';

const of = (lesson: number, run: number) => LESSONS[lesson - 1]!.runs[run - 1]!;

/** What must never happen: two values, or a lost update. */
const worstOf = (protocol: Synod): string => promisesOf(protocol).at(-1)!;

/** In lesson 13 ballot 2 only reads: it proposes nothing, and no other tells clients what was reported to it. */
const onlyReads = (protocol: Synod): Synod => ({
  ...protocol,
  leader: {
    ...protocol.leader,
    mayAccept: {
      ...protocol.leader.mayAccept,
      'no-read': {
        formula: 'b is no read',
        holds: ({ ballot }) => ballot !== 2,
        numbers: () => '',
      },
    },
  },
  learner: (said: Said) =>
    protocol.learner({
      ...said,
      histories: said.histories.map((history) => ({
        ...history,
        promises: history.promises.filter(({ ballot }) => ballot === 2),
      })),
    }),
});

describe('lessons', () => {
  it('are sixteen, and each of their runs is here', () => {
    expect(LESSONS).toHaveLength(16);
    expect(OUTCOMES.map(([lesson, run]) => `${lesson}.${run}`)).toEqual(
      LESSONS.flatMap(({ runs }, lesson) => runs.map((_, run) => `${lesson + 1}.${run + 1}`)),
    );
  });

  it.each(OUTCOMES)(
    'lesson %i, run %i: %i steps, breaks %s first, at %i; two values or a lost update at %s',
    (lesson, run, steps, first, at, lost) => {
      const played = play(runOfLesson(of(lesson, run)));
      expect(played.stopped).toBeNull();
      expect(played.steps).toHaveLength(steps);
      const broken = verdictsOf(played).filter(
        ({ property, first: place }) => property.kind !== 'possibility' && place !== null,
      );
      const earliest = Math.min(...broken.map(({ first: place }) => place!));
      expect(
        broken
          .filter(({ first: place }) => place === earliest)
          .map(({ property }) => property.name),
      ).toEqual(first === null ? [] : expect.arrayContaining([first]));
      if (first !== null) expect(earliest).toBe(at);
      expect(
        broken.find(({ property }) => property.name === worstOf(played.protocol))?.first ?? null,
      ).toBe(lost);
    },
  );

  it('show nothing longer than the shortest run to two values, or to a lost update (exhaustive search)', () => {
    for (const [lesson, run, steps, , , lost] of OUTCOMES) {
      if (lost === null) continue;
      const { config } = runOfLesson(of(lesson, run));
      // In spec/bugs.md: a log takes too long here.
      if (config.slots !== undefined) {
        expect([config.mutants, steps]).toEqual(
          config.mutants[0] === 'M7' ? [['M7'], 14] : [['M8'], 13],
        );
        continue;
      }
      const protocol = protocolOf(config);
      const known = KNOWN_LENGTHS.find(
        (row) =>
          config.mutants.includes(row.id) &&
          row.acceptors === config.acceptors &&
          row.property === undefined,
      );
      const shortest =
        known?.length ??
        explore(lesson === 13 ? onlyReads(protocol) : protocol, { properties: [] }).properties.find(
          ({ name }) => name === worstOf(protocol),
        )!.run!.transitions.length;
      expect([lesson, shortest]).toEqual([lesson, steps]);
    }
  });

  it('keep agreement where they say so (exhaustive search)', () => {
    for (const [lesson, run] of [
      [1, 1],
      [11, 1],
      [12, 1],
    ] as const) {
      const { config } = runOfLesson(of(lesson, run));
      expect(
        explore(protocolOf(config), { properties: [propertyNamed('Agreement')!] }).verdict,
      ).toBe('conforms');
    }
  });

  it('show the answer in a cell of the table, in a step of the run', () => {
    for (const { runs } of LESSONS) {
      for (const one of runs) {
        const run = runOfLesson(one);
        const played = play(run);
        const { step, acceptor, ballot } = one.reveal;
        const states = Array.from({ length: step + 1 }, (_, cursor) => clusterAt(played, cursor));
        expect(
          tableOf(protocolOf(run.config), states).rows[ballot - 1]!.cells[acceptor],
        ).toBeDefined();
        expect(step).toBeLessThanOrEqual(run.acts.length);
      }
    }
  });

  it('do not say before the question that a second value can be chosen: that would answer it', () => {
    for (const { title, runs } of LESSONS) {
      for (const one of runs) {
        const played = play(runOfLesson(one));
        for (let cursor = 0; cursor < one.ask; cursor++) {
          const kinds = tableOf(played.protocol, [clusterAt(played, cursor)]).rows.flatMap(
            ({ outlooks }) => outlooks.map(({ kind }) => kind),
          );
          expect([title, cursor, kinds]).toEqual([
            title,
            cursor,
            expect.not.arrayContaining(['second']),
          ]);
        }
      }
    }
  });

  it('ask of the kept promise what is true in both of its runs: a1 voted behind it, in a cell that read never', () => {
    for (const one of LESSONS[5]!.runs) {
      const played = play(runOfLesson(one));
      const table = tableOf(played.protocol, [clusterAt(played, one.reveal.step - 1)]);
      const { cells, proposed } = table.rows[0]!;
      expect([cells[0]!.kind, proposed, table.rows[1]!.proposed]).toEqual(['never', [0], [1]]);
      expect(played.steps[one.reveal.step - 1]!.act).toEqual({
        kind: 'vote',
        acceptor: 0,
        ballot: 1,
        value: 0,
      });
    }
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'show the duel as the cycle that paxcheck live finds, and then one leader left alone (A=3 L=2)',
    () => {
      const one = of(4, 1);
      const { acts, config } = runOfLesson(one);
      const { leader, machines, quorums } = protocolOf(config);
      const duel: Duel = {
        leaders: config.leaders,
        values: config.values,
        quorums,
        leader,
        machine: machines[0] as AcceptorMachine<AcceptorState>,
        retry: { again: true, above: 'all' },
      };
      const graph = duelGraph(
        duel,
        { leaders: [0, 1], alive: 0b111, patient: true, crashes: false },
        false,
      );
      const lasso = lassoOf(graph)!;
      expect(one.cycle).toEqual([lasso.stem.length, lasso.stem.length + lasso.cycle.length]);
      // Throws unless the cycle leads back to the same state up to the names of ballots.
      expect(acts.slice(0, one.cycle![1])).toEqual(replay(duel, graph, lasso, 1).actions);
      expect(replay(duel, graph, lasso, 2).actions).toHaveLength(
        one.cycle![1] + lasso.cycle.length,
      );
      expect(acts.slice(one.cycle![1]).map(writeAct)).toEqual([
        'accept3x',
        'accept3x~a1',
        'accept3x~a2',
      ]);
    },
  );

  it('are what they say: the duel chooses nothing for 23 steps, and each rule that is put back stops the run or the harm', () => {
    const duel = play(runOfLesson(of(4, 1)));
    const chosenAt = (cursor: number) => tableOf(duel.protocol, [clusterAt(duel, cursor)]).chosen;
    expect([chosenAt(23), chosenAt(24)]).toEqual([[], [0]]);
    for (const { runs } of LESSONS) {
      for (const one of runs) {
        const run = runOfLesson(one);
        if (mutantsOf(run.config).length === 0) continue;
        const restored = play({ ...run, config: { ...run.config, mutants: [] } });
        const isBroken = verdictsOf(restored).some(
          ({ property, first }) => property.kind !== 'possibility' && first !== null,
        );
        expect(isBroken).toBe(false);
      }
    }
  });

  it('show what comes of each answer: the lesson goes on, or with every rule kept one value is chosen, which is named', () => {
    for (const { title, runs } of LESSONS) {
      for (const one of runs) {
        const others = one.tries.filter(({ acts }) => acts !== undefined);
        expect([title, others.length]).toEqual([title, one.tries.length - 1]);
        for (const answer of others) {
          const played = play(runOfTry(one, answer));
          const text = played.steps.map(({ act }) => writeAct(act)).join(' ');
          expect([answer.says, played.stopped, one.acts.startsWith(text)]).toEqual([
            answer.says,
            null,
            false,
          ]);
          const { chosen } = tableOf(played.protocol, [clusterAt(played, played.steps.length)]);
          const names = chosen.map((value) =>
            played.protocol.profile === 'register'
              ? `v${value}`
              : namesIn(one.config as Config).value(value),
          );
          expect([answer.comes, names]).toEqual([
            expect.stringMatching(new RegExp(`\\b${names[0]}\\b`)),
            expect.any(Array),
          ]);
          expect(isSplit(tableOf(played.protocol, [clusterAt(played, played.steps.length)]))).toBe(
            false,
          );
          // What was there at the question is there still: nobody has done anything else.
          expect(text.startsWith(one.acts.split(' ').slice(0, one.ask).join(' '))).toBe(true);
        }
      }
    }
  });

  it('show a log slot by slot: two chosen values are two in one slot', () => {
    const shown = (lesson: number, run: number, cursor: number) => {
      const story = storyOf(runOfLesson(of(lesson, run)));
      const table = tableOf(story.protocol, [story.clusterAt(cursor)]);
      return {
        votes: table.rows.map(({ cells }) =>
          cells.map(({ values }) => values.map(story.names.value).join()).join(' '),
        ),
        isSplit: isSplit(table),
        outcome: outcomeOf(story, cursor),
      };
    };
    expect(shown(15, 1, 13)).toEqual({
      votes: ['x1 x1 ', '  ', 'x3 x3 '],
      isSplit: false,
      outcome: { isBad: false, text: 'Chosen: x1 in ballot 1, x3 in ballot 1.' },
    });
    expect(shown(15, 2, 14)).toMatchObject({
      votes: ['  ', 'x2 n2 n2', ' x3 '],
      isSplit: true,
      outcome: { isBad: true },
    });
    const link = writeLink(runOfLesson(of(16, 1)), 13);
    expect([link, readLink(link)]).toEqual([
      expect.stringContaining('learnx~a2'),
      { run: runOfLesson(of(16, 1)), cursor: 13, problem: null },
    ]);
  });

  it('end in challenges: clusters whose shortest run to two values is known, and told apart from a longer one', () => {
    for (const id of CHALLENGES) {
      const run = runOfChallenge(id);
      expect(shortestIn(run.config)).toBeGreaterThan(8);
      expect(stepsToTwo(run, 0)).toBeNull();
    }
    const lesson = runOfLesson(of(9, 1));
    const longer = {
      ...lesson,
      acts: [
        { kind: 'lose', delivery: { kind: 'promise', acceptor: 2, ballot: 1 } } as const,
        ...lesson.acts,
      ],
    };
    expect([stepsToTwo(lesson, 16), stepsToTwo(lesson, 17), shortestIn(lesson.config)]).toEqual([
      null,
      17,
      17,
    ]);
    expect(
      stepsToTwo(
        { ...longer, acts: [longer.acts[1]!, longer.acts[0]!, ...longer.acts.slice(2)] },
        18,
      ),
    ).toBe(17);
    expect(
      [{ ballots: 4 }, { mutants: [] }, { quorums: [3, 1] as const }].map((other) =>
        shortestIn({ ...lesson.config, ...other }),
      ),
    ).toEqual([null, null, null]);
  });
});
