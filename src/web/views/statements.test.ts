// Over every step of every lesson and answer, what the page says must agree with the run.

import { describe, expect, it } from 'vitest';
import { slotOf } from '../../../model/slots.js';
import type { Vote } from '../../../model/types.js';
import { invariantsAt } from '../lessons/invariants.js';
import { namedRequestOf, runAfterFix, runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { momentOf } from '../picture/moment.js';
import { pictureAt } from '../picture/picture.js';
import { remarkOf } from '../playback/remark.js';
import { clusterAt, executeRun } from '../run/run.js';
import { isFaultyConfig, lessonFlowOf, openAnswer, openLesson, stateFromHash } from './flow.js';
import { type PageState, INITIAL_PAGE_STATE, currentRun, reducePageState } from './page-state.js';
import { focusAt, shownRunOf, tableAt } from './shown-run.js';

function screenOf(state: PageState) {
  const { cursor } = state;
  const flow = lessonFlowOf(state);
  const shown = shownRunOf(state, flow);
  const table = tableAt(shown, cursor);
  const { names, rows } = shown.playback;
  const remarks = table.rows.map((row) => remarkOf(row, table, names, shown.isConcealed).text);
  return {
    shown,
    table,
    invariants: invariantsAt(shown.run, cursor, shown.scope),
    picture: pictureAt(shown, momentOf(cursor)),
    remarks,
    words: [
      rows[cursor - 1]?.sentence,
      focusAt(shown, cursor).note,
      flow.triedAnswer?.explanation,
      ...remarks,
    ].join(' '),
  };
}

/** Counts the votes itself, and uses none of the model's invariants. */
function conflictsAt(state: PageState): { hasUnsafeProposal: boolean; hasTwoChosen: boolean } {
  const execution = executeRun(currentRun(state));
  const { protocol } = execution;
  const { acceptors, accepts } = clusterAt(execution, state.cursor);
  const { quorums } = currentRun(state).config;
  const needed = quorums === 'majority' ? Math.floor(acceptors.length / 2) + 1 : quorums[1];
  const votesFor = ({ ballot, value }: Vote) =>
    acceptors.filter(({ history }) =>
      history.votes.some((vote) => vote.ballot === ballot && vote.value === value),
    ).length;
  const chosen = accepts.filter((proposal) => votesFor(proposal) >= needed);
  const conflict = (a: Vote, b: Vote) =>
    a.value !== b.value &&
    (!protocol.slots || slotOf(protocol, a.value) === slotOf(protocol, b.value));
  return {
    hasUnsafeProposal: accepts.some((late) =>
      chosen.some((early) => early.ballot < late.ballot && conflict(early, late)),
    ),
    hasTwoChosen: chosen.some((a) => chosen.some((b) => conflict(a, b))),
  };
}

const stepsOf = (state: PageState): PageState[] =>
  Array.from({ length: currentRun(state).actions.length + 1 }, (_, to) =>
    reducePageState(state, { kind: 'go', to }),
  );

const QUESTIONS = LESSONS.flatMap(({ runs }, index) =>
  runs.map((lessonRun) => ({ lesson: index + 1, label: lessonRun.label, lessonRun })),
);

describe.each(QUESTIONS)('lesson $lesson, $label', ({ lesson, lessonRun }) => {
  const opened = reducePageState(INITIAL_PAGE_STATE, openLesson(lesson, lessonRun));

  it('shows only its goal, and no reasoning, up to the question', () => {
    for (const state of stepsOf(opened).slice(0, lessonRun.questionStep + 1)) {
      const { invariants, remarks } = screenOf(state);
      expect(invariants.map(({ name, status }) => `${name} ${status}`).join()).toMatch(
        /^(Agreement|NoLostUpdate) holds$/,
      );
      expect(remarks.join()).not.toMatch(/may|can|would/);
    }
  });

  const { question, introduction } = { ...LESSONS[lesson - 1]!, ...lessonRun };
  const isFaulty = isFaultyConfig(runOfLesson(lessonRun).config);
  const asked = stepsOf(opened)[lessonRun.questionStep]!;

  it('says what is chosen before the answer only if the question does', () => {
    const premises = question.replace(/[^.]*\?$/, '');
    const statesChoice = premises.includes('chose');
    const { remarks, shown, picture } = screenOf(asked);
    const steps = shown.playback.rows.flatMap(({ outcomes }) => outcomes);
    expect([remarks, steps].map((texts) => texts.join().includes('chosen'))).toEqual([
      statesChoice,
      statesChoice,
    ]);
    const logs = picture.learners.flatMap(({ facts }) => facts.map(({ text }) => text));
    expect(shown.concealsProgress).toBe(true);
    expect(/x\d/.test(logs.join()) && !statesChoice).toBe(false);
  });

  it('draws the nodes that its introduction names', () => {
    const { leaders, acceptors, clients, learners } = screenOf(opened).picture;
    expect([...leaders, ...acceptors, ...clients, ...learners].map(({ id }) => id)).toEqual(
      expect.arrayContaining(introduction.match(/\b[acpr]\d\b/g) ?? []),
    );
  });

  it.runIf(/(accept|prepare)\(/.test(question))(
    'labels the message that its question names',
    () => {
      const { envelopes } = screenOf(asked).picture;
      const labelled = envelopes.filter(({ isCurrent, isNamed }) => isCurrent || isNamed);
      expect(labelled.map(({ text }) => text)).toContain(
        /(accept|prepare)\(.*?\)/.exec(question)![0],
      );
    },
  );

  it.runIf(lessonRun.namedRequest)('does not show that its named request comes too late', () => {
    const { acceptor, ballot } = namedRequestOf(lessonRun)!;
    expect(screenOf(asked).table.rows[ballot - 1]!.cells[acceptor]!.kind).not.toBe('never');
  });

  it.runIf(isFaulty)('has a repaired run', () => {
    const run = runAfterFix(lessonRun);
    const { answerCell } = lessonRun;
    const command = { ...openLesson(lesson, lessonRun, run.actions.length), run, answerCell };
    const fixed = reducePageState(opened, command);
    expect(executeRun(run).invalidStep).toBeNull();
    expect(lessonFlowOf(fixed).isRuleRestored).toBe(true);
    const { invariants, remarks } = screenOf(fixed);
    expect(invariants.filter(({ status }) => status !== 'holds')).toEqual([]);
    expect(remarks.join()).toContain('is chosen');
  });

  it.runIf(isFaulty)('never words a broken invariant as if it held', () => {
    const run = runOfLesson(lessonRun);
    const scope = { subject: LESSONS[lesson - 1]!.invariant };
    const sentences = invariantsAt(run, run.actions.length, scope).flatMap(
      ({ failure, sentence }) => (failure ? sentence : []),
    );
    const holding = [scope, 'all' as const].flatMap((shown) =>
      invariantsAt(runAfterFix(lessonRun), 0, shown),
    );
    expect(sentences.length).toBeGreaterThan(0);
    expect(holding.filter(({ sentence }) => sentences.includes(sentence))).toEqual([]);
  });

  it.skipIf(lessonRun.config.isRegister)('calls nothing safe that is not', { tags: 'long' }, () => {
    const states = [
      reducePageState(opened, { kind: 'reveal', answerCell: lessonRun.answerCell }),
      ...lessonRun.answerOptions.map((answer) =>
        reducePageState(opened, openAnswer(lesson, lessonRun, answer)),
      ),
    ].flatMap(stepsOf);
    for (const state of states) {
      const { hasUnsafeProposal, hasTwoChosen } = conflictsAt(state);
      const holding = invariantsAt(currentRun(state), state.cursor, 'all')
        .filter(({ status }) => status === 'holds')
        .map(({ name }) => name);
      const saysSafe =
        holding.includes('SafeAt') || /is safe|any value may/.test(screenOf(state).words);
      expect(hasUnsafeProposal && saysSafe, `step ${state.cursor}`).toBe(false);
      expect(hasTwoChosen && holding.includes('Agreement'), `step ${state.cursor}`).toBe(false);
    }
  });
});

describe('the invariants', () => {
  const statusesAt = (hash: string) =>
    screenOf(stateFromHash(hash)!).invariants.map(
      ({ name, status, failure }) => `${name} ${failure?.step ?? status}`,
    );

  it('show SafeAt failing before Agreement does', () => {
    expect(statusesAt('lesson=5&at=10')).toEqual(['SafeAt 10', 'Agreement holds']);
    expect(statusesAt('lesson=5&at=12')).toEqual(['SafeAt 10', 'Agreement 12']);
  });

  it('are only Agreement in lesson 1, and all six in the Playground', () => {
    expect(statusesAt('lesson=1&at=6')).toEqual(['Agreement holds']);
    expect(statusesAt('cluster=3,2,3,2').map((text) => text.split(' ')[0])).toEqual([
      'QuorumsIntersect',
      'OneValuePerBallot',
      'PromiseKept',
      'PromiseReportsHighestVote',
      'SafeAt',
      'Agreement',
    ]);
  });

  it('leave SafeAt unjudged if quorums do not overlap', () => {
    expect(statusesAt('cluster=3,2,3,2&quorums=1,1')).toContain('SafeAt unjudged');
  });

  it('include another one if it breaks first', () => {
    expect(statusesAt('cluster=3,2,2,2&mutants=A23')).toContain('FreshBallotDecides 0');
  });

  it('say in words which promise was broken', () => {
    const [first] = screenOf(stateFromHash('lesson=6&at=9')!).invariants;
    expect(first!.sentence).toBe('a1 voted below ballot 2, which it had promised.');
  });

  it('lead with what went wrong', () => {
    expect(
      screenOf(stateFromHash('lesson=5&at=12')!).invariants.map(({ sentence }) => sentence),
    ).toEqual(['A proposal is unsafe.', 'x and y are both chosen.']);
  });

  it('name no quorum that the run may not have', () => {
    const [first] = screenOf(stateFromHash('cluster=3,2,2,2&quorums=2,1')!).invariants;
    expect(first!.failure!.reason).toBe('among 3 acceptors, 2 promises can miss 1 vote');
  });

  it("give a log's reasons in its own names", () => {
    const [first] = screenOf(stateFromHash('lesson=16&at=9')!).invariants;
    expect(first!.failure!.reason).toContain('x1 in ballot 1');
  });
});

it('shows a slot as trimmed until its acceptor votes in it again', () => {
  const cellAt = (step: number) =>
    screenOf(stateFromHash(`lesson=16&at=${step}`)!).table.rows[0]!.cells[1]!.kind;
  expect([6, 7, 11, 12].map(cellAt)).toEqual(['voted', 'trimmed', 'trimmed', 'voted']);
});

it.each([
  ['lesson=2&at=7', ['x is chosen', 'y can be chosen too']],
  ['lesson=8&at=17', ['nothing may be chosen', 'y is chosen', 'x is chosen']],
  ['lesson=12&at=13', ['', '']],
  ['lesson=14&at=13', ['v1 is chosen, but lost', 'v2 from v0 is chosen']],
  [
    'cluster=3,2,2,2&run=prepare1,prepare1~a1,prepare1~a2,accept1x',
    ['only x may be chosen', 'x or y may be chosen'],
  ],
])('the remarks of %s are %j', (hash, remarks) => {
  expect(screenOf(stateFromHash(hash)!).remarks).toEqual(remarks);
});
