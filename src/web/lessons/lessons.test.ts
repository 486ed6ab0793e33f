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

const lessonRunAt = (lesson: number, run: number) => LESSONS[lesson - 1]!.runs[run - 1]!;

/**
 * Returns the name of the protocol's main safety property, which forbids two chosen values or a
 * lost update.
 */
const mainSafetyProperty = (protocol: Synod): string => promisesOf(protocol).at(-1)!;

/**
 * Restricts the protocol as in lesson 13: ballot 2 only reads and never proposes, and no other
 * ballot returns reported values to clients.
 */
const withReadOnlyBallot = (protocol: Synod): Synod => ({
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
  learner: (messageHistory: Said) =>
    protocol.learner({
      ...messageHistory,
      histories: messageHistory.histories.map((history) => ({
        ...history,
        promises: history.promises.filter(({ ballot }) => ballot === 2),
      })),
    }),
});

describe('lessons', () => {
  it('there are 16, and the outcome table covers each of their runs', () => {
    expect(LESSONS).toHaveLength(16);
    expect(OUTCOMES.map(([lesson, run]) => `${lesson}.${run}`)).toEqual(
      LESSONS.flatMap(({ runs }, lesson) => runs.map((_, run) => `${lesson + 1}.${run + 1}`)),
    );
  });

  it.each(OUTCOMES)(
    'lesson %i, run %i: has %i steps, first violates %s at step %i, and loses safety at step %s',
    (lesson, run, steps, firstViolation, violationStep, unsafeStep) => {
      const execution = play(runOfLesson(lessonRunAt(lesson, run)));
      expect(execution.stopped).toBeNull();
      expect(execution.steps).toHaveLength(steps);
      const violations = verdictsOf(execution).filter(
        ({ property, first: step }) => property.kind !== 'possibility' && step !== null,
      );
      const earliestStep = Math.min(...violations.map(({ first: step }) => step!));
      expect(
        violations
          .filter(({ first: step }) => step === earliestStep)
          .map(({ property }) => property.name),
      ).toEqual(firstViolation === null ? [] : expect.arrayContaining([firstViolation]));
      if (firstViolation !== null) expect(earliestStep).toBe(violationStep);
      expect(
        violations.find(({ property }) => property.name === mainSafetyProperty(execution.protocol))
          ?.first ?? null,
      ).toBe(unsafeStep);
    },
  );

  it('each unsafe run is as short as the shortest counterexample (exhaustive search)', () => {
    for (const [lesson, run, steps, , , unsafeStep] of OUTCOMES) {
      if (unsafeStep === null) continue;
      const { config } = runOfLesson(lessonRunAt(lesson, run));
      // Exploring a replicated log is too slow here, so compare with the lengths in spec/bugs.md.
      if (config.slots !== undefined) {
        expect([config.mutants, steps]).toEqual(
          config.mutants[0] === 'M7' ? [['M7'], 14] : [['M8'], 13],
        );
        continue;
      }
      const protocol = protocolOf(config);
      const knownCounterexample = KNOWN_LENGTHS.find(
        (row) =>
          config.mutants.includes(row.id) &&
          row.acceptors === config.acceptors &&
          row.property === undefined,
      );
      const shortestLength =
        knownCounterexample?.length ??
        explore(lesson === 13 ? withReadOnlyBallot(protocol) : protocol, {
          properties: [],
        }).properties.find(({ name }) => name === mainSafetyProperty(protocol))!.run!.transitions
          .length;
      expect([lesson, shortestLength]).toEqual([lesson, steps]);
    }
  });

  it('the lessons that claim agreement satisfy it (exhaustive search)', () => {
    for (const [lesson, run] of [
      [1, 1],
      [11, 1],
      [12, 1],
    ] as const) {
      const { config } = runOfLesson(lessonRunAt(lesson, run));
      expect(
        explore(protocolOf(config), { properties: [propertyNamed('Agreement')!] }).verdict,
      ).toBe('conforms');
    }
  });

  it('each answer points to an existing table cell and a step of its run', () => {
    for (const { runs } of LESSONS) {
      for (const lessonRun of runs) {
        const run = runOfLesson(lessonRun);
        const execution = play(run);
        const { step, acceptor, ballot } = lessonRun.reveal;
        const states = Array.from({ length: step + 1 }, (_, cursor) =>
          clusterAt(execution, cursor),
        );
        expect(
          tableOf(protocolOf(run.config), states).rows[ballot - 1]!.cells[acceptor],
        ).toBeDefined();
        expect(step).toBeLessThanOrEqual(run.acts.length);
      }
    }
  });

  it('the table does not show before the question that a second value can be chosen', () => {
    for (const { title, runs } of LESSONS) {
      for (const lessonRun of runs) {
        const execution = play(runOfLesson(lessonRun));
        for (let cursor = 0; cursor < lessonRun.ask; cursor++) {
          const kinds = tableOf(execution.protocol, [clusterAt(execution, cursor)]).rows.flatMap(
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

  it('in both runs of lesson 6, a1 votes against its promise in a cell marked never', () => {
    for (const lessonRun of LESSONS[5]!.runs) {
      const execution = play(runOfLesson(lessonRun));
      const table = tableOf(execution.protocol, [clusterAt(execution, lessonRun.reveal.step - 1)]);
      const { cells, proposed } = table.rows[0]!;
      expect([cells[0]!.kind, proposed, table.rows[1]!.proposed]).toEqual(['never', [0], [1]]);
      expect(execution.steps[lessonRun.reveal.step - 1]!.act).toEqual({
        kind: 'vote',
        acceptor: 0,
        ballot: 1,
        value: 0,
      });
    }
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'the duel is the cycle that `paxcheck live` finds, followed by one leader deciding (A=3 L=2)',
    () => {
      const lessonRun = lessonRunAt(4, 1);
      const { acts, config } = runOfLesson(lessonRun);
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
      expect(lessonRun.cycle).toEqual([lasso.stem.length, lasso.stem.length + lasso.cycle.length]);
      // `replay` throws unless the cycle returns to the same state up to ballot renaming.
      expect(acts.slice(0, lessonRun.cycle![1])).toEqual(replay(duel, graph, lasso, 1).actions);
      expect(replay(duel, graph, lasso, 2).actions).toHaveLength(
        lessonRun.cycle![1] + lasso.cycle.length,
      );
      expect(acts.slice(lessonRun.cycle![1]).map(writeAct)).toEqual([
        'accept3x',
        'accept3x~a1',
        'accept3x~a2',
      ]);
    },
  );

  it("the duel chooses nothing for 23 steps, and removing a lesson's mutant removes its violations", () => {
    const duel = play(runOfLesson(lessonRunAt(4, 1)));
    const chosenAt = (cursor: number) => tableOf(duel.protocol, [clusterAt(duel, cursor)]).chosen;
    expect([chosenAt(23), chosenAt(24)]).toEqual([[], [0]]);
    for (const { runs } of LESSONS) {
      for (const lessonRun of runs) {
        const run = runOfLesson(lessonRun);
        if (mutantsOf(run.config).length === 0) continue;
        const withoutMutant = play({ ...run, config: { ...run.config, mutants: [] } });
        const hasViolation = verdictsOf(withoutMutant).some(
          ({ property, first: firstViolation }) =>
            property.kind !== 'possibility' && firstViolation !== null,
        );
        expect(hasViolation).toBe(false);
      }
    }
  });

  it('each alternative answer is a valid, safe run whose explanation names the chosen value', () => {
    for (const { title, runs } of LESSONS) {
      for (const lessonRun of runs) {
        const alternativeAnswers = lessonRun.tries.filter(({ acts }) => acts !== undefined);
        expect([title, alternativeAnswers.length]).toEqual([title, lessonRun.tries.length - 1]);
        for (const answer of alternativeAnswers) {
          const execution = play(runOfTry(lessonRun, answer));
          const text = execution.steps.map(({ act }) => writeAct(act)).join(' ');
          expect([answer.says, execution.stopped, lessonRun.acts.startsWith(text)]).toEqual([
            answer.says,
            null,
            false,
          ]);
          const { chosen } = tableOf(execution.protocol, [
            clusterAt(execution, execution.steps.length),
          ]);
          const names = chosen.map((value) =>
            execution.protocol.profile === 'register'
              ? `v${value}`
              : namesIn(lessonRun.config as Config).value(value),
          );
          expect([answer.comes, names]).toEqual([
            expect.stringMatching(new RegExp(`\\b${names[0]}\\b`)),
            expect.any(Array),
          ]);
          expect(
            isSplit(tableOf(execution.protocol, [clusterAt(execution, execution.steps.length)])),
          ).toBe(false);
          // The answer's run must share the lesson's steps up to the question.
          expect(text.startsWith(lessonRun.acts.split(' ').slice(0, lessonRun.ask).join(' '))).toBe(
            true,
          );
        }
      }
    }
  });

  it('a replicated log is shown slot by slot, and only two values in one slot count as a conflict', () => {
    const viewAt = (lesson: number, run: number, cursor: number) => {
      const playback = storyOf(runOfLesson(lessonRunAt(lesson, run)));
      const table = tableOf(playback.protocol, [playback.clusterAt(cursor)]);
      return {
        votes: table.rows.map(({ cells }) =>
          cells.map(({ values }) => values.map(playback.names.value).join()).join(' '),
        ),
        isSplit: isSplit(table),
        outcome: outcomeOf(playback, cursor),
      };
    };
    expect(viewAt(15, 1, 13)).toEqual({
      votes: ['x1 x1 ', '  ', 'x3 x3 '],
      isSplit: false,
      outcome: { isBad: false, text: 'Chosen: x1 in ballot 1, x3 in ballot 1.' },
    });
    expect(viewAt(15, 2, 14)).toMatchObject({
      votes: ['  ', 'x2 n2 n2', ' x3 '],
      isSplit: true,
      outcome: { isBad: true },
    });
    const link = writeLink(runOfLesson(lessonRunAt(16, 1)), 13);
    expect([link, readLink(link)]).toEqual([
      expect.stringContaining('learnx~a2'),
      { run: runOfLesson(lessonRunAt(16, 1)), cursor: 13, problem: null },
    ]);
  });

  it("each challenge has a known shortest counterexample, against which the user's run is measured", () => {
    for (const id of CHALLENGES) {
      const run = runOfChallenge(id);
      expect(shortestIn(run.config)).toBeGreaterThan(8);
      expect(stepsToTwo(run, 0)).toBeNull();
    }
    const lesson = runOfLesson(lessonRunAt(9, 1));
    const runWithLoss = {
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
        {
          ...runWithLoss,
          acts: [runWithLoss.acts[1]!, runWithLoss.acts[0]!, ...runWithLoss.acts.slice(2)],
        },
        18,
      ),
    ).toBe(17);
    expect(
      [{ ballots: 4 }, { mutants: [] }, { quorums: [3, 1] as const }].map((configChange) =>
        shortestIn({ ...lesson.config, ...configChange }),
      ),
    ).toEqual([null, null, null]);
  });
});
