import { describe, expect, it } from 'vitest';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import type { MessageHistory } from '../../../model/learner.js';
import type { Duel } from '../../../model/liveness/dueling-leaders.js';
import { KNOWN_LENGTHS } from '../../../model/mutants/known-lengths.js';
import { safetyPropertyNames, propertyNamed } from '../../../model/properties/invariants.js';
import type { Synod } from '../../../model/synod.js';
import { explore } from '../../engine/paxos/engine.js';
import { buildDuelGraph } from '../../engine/paxos/liveness/duel-graph.js';
import { replayLasso } from '../../engine/paxos/liveness/duel-replay.js';
import { findLasso } from '../../engine/paxos/liveness/lasso.js';
import { sampleOf } from '../../testing/sample.js';
import { concealCell, hasDisagreement, buildBallotTable } from '../playback/ballot-table.js';
import { type Playback, withoutSpoilers } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { runOutcomeAt } from '../playback/text-export.js';
import { type ClusterConfig, enabledMutants, namesOfConfig, protocolOf } from '../run/config.js';
import { readLink, writeLink } from '../run/link.js';
import { serializeRunAction } from '../run/run-action.js';
import { executeRun, clusterAt } from '../run/run.js';
import { propertyVerdicts } from '../run/verdicts.js';
import {
  CHALLENGE_MUTANT_IDS,
  runOfChallenge,
  shortestCounterexampleLength,
  stepsToDisagreement,
} from './challenge.js';
import { runOfLesson, runOfAnswer } from './lesson.js';
import { LESSONS } from './lessons.js';
import { LESSON_OUTCOMES } from './testing/outcomes.js';

const lessonRunAt = (lesson: number, run: number) => LESSONS[lesson - 1]!.runs[run - 1]!;

/**
 * Returns the name of the protocol's main safety property, which forbids two chosen values or a
 * lost update.
 */
const mainSafetyProperty = (protocol: Synod): string => safetyPropertyNames(protocol).at(-1)!;

/**
 * Restricts the register protocol to the scenario of lesson 13. The leader of ballot 2 only reads
 * and never proposes. No other leader returns a value from phase 1 directly to a client.
 */
const restrictBallot2ToReads = (protocol: Synod): Synod => ({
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
  learner: (messageHistory: MessageHistory) =>
    protocol.learner({
      ...messageHistory,
      histories: messageHistory.histories.map((history) => ({
        ...history,
        promises: history.promises.filter(({ ballot }) => ballot === 2),
      })),
    }),
});

/** The steps in which a node goes wrong, by lesson and run. The other runs have no faulty node. */
const LESSON_CAUSES: Readonly<Record<string, readonly string[]>> = {
  '3.1': ['5: p1 proposes a second value in the same ballot'],
  '5.1': ['10: p2 ignores the highest reported vote'],
  '6.1': [
    '9: a1 votes in ballot 1 after promising ballot 2',
    '10: a2 votes in ballot 1 after promising ballot 2',
  ],
  '6.2': ['7: a1 restarts without its promise'],
  '7.1': ['7: a1 restarts without its vote'],
  '8.1': ['15: p1 ignores the highest reported vote'],
  '9.1': ['11: a2 votes in ballot 1 after voting in ballot 2'],
  '10.1': ['17: the learner decides x too early'],
  '12.1': [
    '5: a1 rejects ballot 1 without having promised a higher one',
    '6: a2 rejects ballot 1 without having promised a higher one',
  ],
  '13.1': ['8: p2 answers a read with v1 without writing it'],
  '14.1': ['12: a2 discards all record of its promise'],
  '15.2': ['12: p2 ignores the highest reported vote'],
  '16.1': ['7: a2 discards all record of its vote'],
};

describe('the cause of a failure', () => {
  const causesOf = ({ rows }: Playback): string[] =>
    rows.flatMap(({ isCause, fault }, index) => (isCause ? `${index + 1}: ${fault!.text}` : []));

  it.each(sampleOf(7, LESSON_OUTCOMES))(
    'lesson %i, run %i: is marked, except as a spoiler',
    (lesson, run) => {
      const playback = playbackOfRun(runOfLesson(lessonRunAt(lesson, run)));
      expect(causesOf(playback)).toEqual(LESSON_CAUSES[`${lesson}.${run}`] ?? []);
      const hiddenRows = withoutSpoilers(playback, playback.rows.length).rows;
      expect(hiddenRows.filter(({ isCause, fault }) => isCause || fault)).toEqual([]);
    },
  );

  it('belongs to the reading leader in lesson 13, not to the acceptor that promises', () => {
    const { rows, lanes } = playbackOfRun(runOfLesson(lessonRunAt(13, 1)));
    expect(lanes[rows[7]!.laneIndex]!.id).toBe('a2');
    expect(lanes[rows[7]!.fault!.laneIndex!]!.id).toBe('p2');
  });

  it('is not a restart that loses nothing', () => {
    const run = runOfLesson({ ...lessonRunAt(7, 1), actions: 'prepare1 prepare1~a1 crash~a1' });
    expect(causesOf(playbackOfRun(run))).toEqual([]);
  });
});

describe('guessing', () => {
  const questions = LESSONS.flatMap(({ runs }) => runs.map(({ answerOptions }) => answerOptions));

  it.each([0, 1, -1])(
    'the option at index %i is right in at most three of five questions',
    (index) => {
      const hits = questions.filter((options) => options.at(index)!.isCorrect);
      expect(hits.length / questions.length).toBeLessThanOrEqual(3 / 5);
    },
  );

  it.each(['Yes', 'No'])('"%s" is right in at least a third of its questions', (word) => {
    const options = questions.flat().filter(({ label }) => label.split(',')[0] === word);
    const hits = options.filter(({ isCorrect }) => isCorrect);
    expect(hits.length / options.length).toBeGreaterThanOrEqual(1 / 3);
  });
});

describe('the proof of lesson 18', () => {
  const { runs } = LESSONS[17]!;

  it.each(runs)('$label: leads to a lesson that violates its invariant', ({ proofLink }) => {
    const execution = executeRun(runOfLesson(lessonRunAt(proofLink!.brokenInLesson, 1)));
    const violated = propertyVerdicts(execution).filter(({ firstStep }) => firstStep !== null);
    expect(violated.map(({ property }) => property.name)).toContain(proofLink!.invariant);
  });

  it('opens each question where the previous one ended', () => {
    expect(runs.slice(1).map(({ openingStep }) => openingStep)).toEqual(
      runs.slice(0, -1).map((run) => runOfLesson(run).actions.length),
    );
  });

  it('needs the induction: ballot 4 hears nothing from the only ballot that chose', () => {
    const lessonRun = lessonRunAt(18, 4);
    const execution = executeRun(runOfLesson(lessonRun));
    const cluster = clusterAt(execution, lessonRun.questionStep);
    const { rows } = buildBallotTable(execution.protocol, [cluster]);
    expect(rows.map(({ chosen }) => chosen)).toEqual([[], [1], [], []]);
    const promises = cluster.acceptors.flatMap(({ history }) => history.promises);
    expect(promises.filter(({ ballot }) => ballot === 4).map(({ vote }) => vote)).toEqual([
      { ballot: 3, value: 1 },
      { ballot: 1, value: 0 },
    ]);
  });
});

describe('lessons', () => {
  it("in lesson 16's correct answer, a2 reports the trimmed slot instead of its vote", () => {
    const lessonRun = lessonRunAt(16, 1);
    const run = runOfAnswer(
      lessonRun,
      lessonRun.answerOptions.find(({ isCorrect }) => isCorrect)!,
    );
    const { rows } = playbackOfRun(run);
    expect(rows[lessonRun.questionStep]).toMatchObject({
      resultText: 'promises; slot 1 trimmed',
      reply: { text: 'promise(2, slot 1 trimmed)' },
    });
    expect(rows.flatMap(({ violations }) => violations)).toEqual([]);
    const { invalidStep } = executeRun({ ...runOfLesson(lessonRun), config: run.config });
    expect(serializeRunAction(invalidStep!.action)).toBe('accept2y');
  });

  it("in lesson 16's correct answer, the table shows a promise that omits the first slot", () => {
    const lessonRun = lessonRunAt(16, 1);
    const answer = lessonRun.answerOptions.find(({ isCorrect }) => isCorrect)!;
    const execution = executeRun(runOfAnswer(lessonRun, answer));
    const ballotOfA2At = (step: number) =>
      buildBallotTable(execution.protocol, [clusterAt(execution, step)]).highestBallots[1];
    expect([lessonRun.questionStep, lessonRun.questionStep + 1].map(ballotOfA2At)).toEqual([1, 2]);
  });

  it('there are 18, and the outcome table covers each of their runs', () => {
    expect(LESSONS).toHaveLength(18);
    expect(LESSON_OUTCOMES.map(([lesson, run]) => `${lesson}.${run}`)).toEqual(
      LESSONS.flatMap(({ runs }, lesson) => runs.map((_, run) => `${lesson + 1}.${run + 1}`)),
    );
  });

  it.each(LESSON_OUTCOMES)(
    'lesson %i, run %i: has %i steps, first violates %s at step %i, and loses safety at step %s',
    (lesson, run, steps, firstViolation, violationStep, unsafeStep) => {
      const execution = executeRun(runOfLesson(lessonRunAt(lesson, run)));
      expect(execution.invalidStep).toBeNull();
      expect(execution.steps).toHaveLength(steps);
      const violations = propertyVerdicts(execution).filter(
        ({ property, firstStep: step }) => property.kind !== 'possibility' && step !== null,
      );
      const earliestStep = Math.min(...violations.map(({ firstStep: step }) => step!));
      expect(
        violations
          .filter(({ firstStep: step }) => step === earliestStep)
          .map(({ property }) => property.name),
      ).toEqual(firstViolation === null ? [] : expect.arrayContaining([firstViolation]));
      if (firstViolation !== null) expect(earliestStep).toBe(violationStep);
      expect(
        violations.find(({ property }) => property.name === mainSafetyProperty(execution.protocol))
          ?.firstStep ?? null,
      ).toBe(unsafeStep);
    },
  );

  it.each(LESSON_OUTCOMES)(
    'lesson %i, run %i: names an invariant of its protocol, which a faulty run violates',
    (lesson, run, _steps, firstViolation) => {
      const { invariant } = LESSONS[lesson - 1]!;
      const verdict = propertyVerdicts(executeRun(runOfLesson(lessonRunAt(lesson, run)))).find(
        ({ property }) => property.name === invariant,
      );
      expect(propertyNamed(invariant)?.kind).toMatch(/^(state|step)$/);
      expect(verdict!.firstStep !== null).toBe(firstViolation !== null);
    },
  );

  it("lesson 9 conceals that a2's vote in ballot 2 rules out ballot 1", () => {
    const lessonRun = lessonRunAt(9, 1);
    const execution = executeRun(runOfLesson(lessonRun));
    const { rows, highestBallots } = concealCell(
      buildBallotTable(execution.protocol, [clusterAt(execution, lessonRun.questionStep)]),
      lessonRun.answerCell,
    );
    expect(lessonRun.concealsAnswerCell).toBe(true);
    expect(rows[0]!.cells.map(({ kind }) => kind)).toEqual(['never', 'concealed', 'never']);
    expect(highestBallots).toEqual([2, 0, 2]);
  });

  it(
    'each unsafe run is as short as the shortest counterexample (exhaustive search)',
    { tags: 'long' },
    () => {
      for (const [lesson, run, steps, , , unsafeStep] of LESSON_OUTCOMES) {
        if (unsafeStep === null) continue;
        const { config } = runOfLesson(lessonRunAt(lesson, run));
        // Model-checking a replicated log is too slow for this test, so compare with the
        // counterexample lengths recorded in docs/reference/bugs.md.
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
          explore(lesson === 13 ? restrictBallot2ToReads(protocol) : protocol, {
            properties: [],
          }).properties.find(({ name }) => name === mainSafetyProperty(protocol))!.run!.transitions
            .length;
        expect([lesson, shortestLength]).toEqual([lesson, steps]);
      }
    },
  );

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
        const execution = executeRun(run);
        const { step, acceptor, ballot } = lessonRun.answerCell;
        const states = Array.from({ length: step + 1 }, (_, cursor) =>
          clusterAt(execution, cursor),
        );
        expect(
          buildBallotTable(protocolOf(run.config), states).rows[ballot - 1]!.cells[acceptor],
        ).toBeDefined();
        expect(step).toBeLessThanOrEqual(run.actions.length);
      }
    }
  });

  it('the table does not show before the question that a second value can be chosen', () => {
    for (const { title, runs } of LESSONS) {
      for (const lessonRun of runs) {
        const execution = executeRun(runOfLesson(lessonRun));
        for (let cursor = 0; cursor < lessonRun.questionStep; cursor++) {
          const kinds = buildBallotTable(execution.protocol, [
            clusterAt(execution, cursor),
          ]).rows.flatMap(({ valueOutlooks }) => valueOutlooks.map(({ kind }) => kind));
          expect([title, cursor, kinds]).toEqual([
            title,
            cursor,
            expect.not.arrayContaining(['second']),
          ]);
        }
      }
    }
  });

  it('in both runs of lesson 6, a1 votes in a ballot that it had promised to reject', () => {
    for (const lessonRun of LESSONS[5]!.runs) {
      const execution = executeRun(runOfLesson(lessonRun));
      const table = buildBallotTable(execution.protocol, [
        clusterAt(execution, lessonRun.answerCell.step - 1),
      ]);
      const { cells, proposedValues } = table.rows[0]!;
      expect([cells[0]!.kind, proposedValues, table.rows[1]!.proposedValues]).toEqual([
        'never',
        [0],
        [1],
      ]);
      expect(execution.steps[lessonRun.answerCell.step - 1]!.action).toEqual({
        kind: 'vote',
        acceptor: 0,
        ballot: 1,
        value: 0,
      });
    }
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'the duel is the cycle that `paxcheck live` finds (A=3 L=2)',
    () => {
      const lessonRun = lessonRunAt(4, 1);
      const { actions, config } = runOfLesson(lessonRun);
      const { leader, machines, quorums } = protocolOf(config);
      const duel: Duel = {
        leaders: config.leaders,
        values: config.values,
        quorums,
        leader,
        machine: machines[0] as AcceptorMachine<AcceptorState>,
        retry: { again: true, above: 'all' },
      };
      const graph = buildDuelGraph(
        duel,
        { leaders: [0, 1], alive: 0b111, retriesOnlyWhenRefused: true, allowsCrashes: false },
        false,
      );
      const lasso = findLasso(graph)!;
      expect(lessonRun.cycle).toEqual([lasso.stem.length, lasso.stem.length + lasso.cycle.length]);
      // `replayLasso` throws unless the cycle returns to the same state, up to renaming of ballots.
      expect(actions.slice(0, lessonRun.cycle![1])).toEqual(
        replayLasso(duel, graph, lasso, 1).actions,
      );
      expect(replayLasso(duel, graph, lasso, 2).actions).toHaveLength(
        lessonRun.cycle![1] + lasso.cycle.length,
      );
      expect(actions).toHaveLength(lessonRun.cycle![1]);
    },
  );

  it("the duel chooses nothing, and removing a lesson's mutant removes its violations", () => {
    const duel = executeRun(runOfLesson(lessonRunAt(4, 1)));
    expect(buildBallotTable(duel.protocol, [duel.steps.at(-1)!.after]).chosen).toEqual([]);
    for (const { runs } of LESSONS) {
      for (const lessonRun of runs) {
        const run = runOfLesson(lessonRun);
        if (enabledMutants(run.config).length === 0) continue;
        const executionWithoutMutant = executeRun({
          ...run,
          config: { ...run.config, mutants: [] },
        });
        const hasViolation = propertyVerdicts(executionWithoutMutant).some(
          ({ property, firstStep: firstViolation }) =>
            property.kind !== 'possibility' && firstViolation !== null,
        );
        expect(hasViolation).toBe(false);
      }
    }
  });

  it('each alternative answer is a valid, safe run whose explanation names the chosen value', () => {
    for (const { title, runs } of LESSONS) {
      for (const lessonRun of runs) {
        const alternativeAnswers = lessonRun.answerOptions.filter(
          ({ actions }) => actions !== undefined,
        );
        expect([title, alternativeAnswers.length]).toEqual([
          title,
          lessonRun.answerOptions.length - 1,
        ]);
        for (const answer of alternativeAnswers) {
          const execution = executeRun(runOfAnswer(lessonRun, answer));
          const text = execution.steps.map(({ action }) => serializeRunAction(action)).join(' ');
          expect([answer.label, execution.invalidStep, lessonRun.actions.startsWith(text)]).toEqual(
            [answer.label, null, false],
          );
          const { chosen } = buildBallotTable(execution.protocol, [
            clusterAt(execution, execution.steps.length),
          ]);
          const names = chosen.map((value) =>
            execution.protocol.profile === 'register'
              ? `v${value}`
              : namesOfConfig(lessonRun.config as ClusterConfig).value(value),
          );
          expect([answer.explanation, names]).toEqual([
            expect.stringMatching(new RegExp(`\\b${names[0]}\\b`)),
            expect.any(Array),
          ]);
          expect(
            hasDisagreement(
              buildBallotTable(execution.protocol, [clusterAt(execution, execution.steps.length)]),
            ),
          ).toBe(false);
          // The run for an alternative answer must have the same steps as the lesson's run up to
          // the question.
          expect(
            text.startsWith(
              lessonRun.actions.split(' ').slice(0, lessonRun.questionStep).join(' '),
            ),
          ).toBe(true);
        }
      }
    }
  });

  it('a replicated log is shown slot by slot, and only two values in one slot count as a conflict', () => {
    const viewAt = (lesson: number, run: number, cursor: number) => {
      const playback = playbackOfRun(runOfLesson(lessonRunAt(lesson, run)));
      const table = buildBallotTable(playback.protocol, [playback.clusterAt(cursor)]);
      return {
        votes: table.rows.map(({ cells }) =>
          cells.map(({ values }) => values.map(playback.names.value).join()).join(' '),
        ),
        isSplit: hasDisagreement(table),
        outcome: runOutcomeAt(playback, cursor),
      };
    };
    expect(viewAt(15, 1, 13)).toEqual({
      votes: ['x1 x1 ', '  ', 'x3 x3 '],
      isSplit: false,
      outcome: { isUnsafe: false, text: 'Chosen: x1 in ballot 1, x3 in ballot 1.' },
    });
    expect(viewAt(15, 2, 14)).toMatchObject({
      votes: ['  ', 'x2 ∅2 ∅2', ' x3 '],
      isSplit: true,
      outcome: { isUnsafe: true },
    });
    expect(viewAt(17, 1, 17)).toMatchObject({ votes: [' x1 x1', 'x2 x2 '], isSplit: false });
    const link = writeLink(runOfLesson(lessonRunAt(16, 1)), 13);
    expect([link, readLink(link)]).toEqual([
      expect.stringContaining('learnx~a2'),
      { run: runOfLesson(lessonRunAt(16, 1)), cursor: 13, problem: null },
    ]);
  });

  it("each challenge has a known shortest counterexample, against which the user's run is measured", () => {
    for (const id of CHALLENGE_MUTANT_IDS) {
      const run = runOfChallenge(id);
      expect(shortestCounterexampleLength(run.config)).toBeGreaterThan(8);
      expect(stepsToDisagreement(run, 0)).toBeNull();
    }
    const lesson = runOfLesson(lessonRunAt(9, 1));
    const runWithLoss = {
      ...lesson,
      actions: [
        { kind: 'lose', delivery: { kind: 'promise', acceptor: 2, ballot: 1 } } as const,
        ...lesson.actions,
      ],
    };
    expect([
      stepsToDisagreement(lesson, 16),
      stepsToDisagreement(lesson, 17),
      shortestCounterexampleLength(lesson.config),
    ]).toEqual([null, 17, 17]);
    expect(
      stepsToDisagreement(
        {
          ...runWithLoss,
          actions: [
            runWithLoss.actions[1]!,
            runWithLoss.actions[0]!,
            ...runWithLoss.actions.slice(2),
          ],
        },
        18,
      ),
    ).toBe(17);
    expect(
      [{ ballots: 4 }, { mutants: [] }, { quorums: [3, 1] as const }].map((configChange) =>
        shortestCounterexampleLength({ ...lesson.config, ...configChange }),
      ),
    ).toEqual([null, null, null]);
  });
});
