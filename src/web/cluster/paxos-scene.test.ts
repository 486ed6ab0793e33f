import { describe, expect, it } from 'vitest';
import { runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { withDoublePayment } from '../playback/replicas.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { listChoices } from '../run/choices.js';
import { DEFAULT_CONFIG } from '../run/config.js';
import { parseRunAction, serializeRunAction } from '../run/run-action.js';
import { withParticipants } from './participants.js';
import { withActions } from './paxos-actions.js';
import { paxosSceneAt } from './paxos-scene.js';
import type { Scene } from './scene.js';
import { messageKeyOf } from './scene.js';

function lessonScene(lesson: number, cursor: number, lastConcealedStep = -1, runIndex = 0): Scene {
  const { runs, requests = [] } = LESSONS[lesson - 1]!;
  const run = runOfLesson(runs[runIndex]!);
  const playback = playbackOfRun(run);
  const participants = { playback, config: run.config, requests, lastConcealedStep };
  return withParticipants(paxosSceneAt(playback, cursor, {}), participants, cursor);
}

const nodeOf = ({ groups }: Scene, id: string) =>
  groups.flatMap(({ nodes }) => nodes).find((node) => node.id === id)!;

const factsOf = (scene: Scene, id: string) =>
  Object.fromEntries(nodeOf(scene, id).facts.map(({ label, text }) => [label, text]));

const messagesOf = ({ messages }: Scene) =>
  messages.map(({ from, to, text, status }) => `${from}>${to} ${text} ${status}`);

describe('the scene of a lesson', () => {
  it('keeps a request in flight until it arrives, and shows the promise that answers it', () => {
    expect(messagesOf(lessonScene(1, 3))).toEqual([
      'p1>a2 prepare(1) delivered',
      'p1>a3 prepare(1) in flight',
      'a2>p1 promise(1, no vote) delivered',
    ]);
    expect(factsOf(lessonScene(1, 3), 'p1')).toEqual({ ballot: '1', promises: 'a1, a2' });
    expect(factsOf(lessonScene(1, 5), 'a1')).toEqual({
      promise: 'ballot 1',
      vote: 'x in ballot 1',
    });
  });

  it('shows what an acceptor stores, also if that differs from what it has sent', () => {
    expect([6, 7].map((step) => factsOf(lessonScene(7, step), 'a1').vote)).toEqual([
      'x in ballot 1',
      'none',
    ]);
    expect(factsOf(lessonScene(9, 10), 'a2')).toEqual({
      promise: 'ballot 1',
      vote: 'y in ballot 2',
    });
  });

  it('does not count a vote as a sent promise in a trace', () => {
    // In lesson 9, a2 promises ballot 1 and then votes in ballot 2 without a prepare.
    const playback = playbackOfRun(runOfLesson(LESSONS[8]!.runs[0]));
    expect(factsOf(paxosSceneAt(playback, 10, { isTrace: true }), 'a2')).toEqual({
      'has promised': 'ballot 1',
      'has voted': 'y in ballot 2',
    });
  });

  it('marks only the faulty node, from the step in which it goes wrong', () => {
    const faultsAt = (lesson: number, step: number) =>
      lessonScene(lesson, step)
        .groups.flatMap(({ nodes }) => nodes)
        .flatMap(({ id, fault }) => (fault === undefined ? [] : `${id} ${fault}`));
    expect([faultsAt(9, 10), faultsAt(9, 17)]).toEqual([[], ['a2 wrong in step 11']]);
    expect(faultsAt(10, 20)).toEqual(['learner wrong in step 17']);
    expect(faultsAt(13, 14)).toEqual(['p2 wrong in step 8']);
    expect([faultsAt(17, 16), faultsAt(17, 17)]).toEqual([[], ['r1 paid again in step 17']]);
  });

  it("draws a client's read, but not its wrong answer while the question is open", () => {
    expect(messagesOf(lessonScene(13, 6))).toContain('c2>p2 read delivered');
    expect(messagesOf(lessonScene(13, 8))).toContain('p2>c2 the value is v1 delivered');
    expect(factsOf(lessonScene(13, 8, 8), 'c2')).toEqual({ read: 'no answer' });
    expect(messagesOf(lessonScene(13, 9, 8))).toContain('p2>c2 the value is v1 delivered');
    expect(factsOf(lessonScene(13, 14), 'c3')).toEqual({ update: 'wrote v3 from v0' });
  });

  it('executes a log up to its first gap, and lets replicas differ if two values are chosen', () => {
    expect(factsOf(lessonScene(15, 13), 'r1')).toEqual({ log: 'x1, _, x3', executed: 'x1' });
    expect(factsOf(lessonScene(16, 8), 'r2').executed).toBe('nothing');
    expect(['r1', 'r2'].map((id) => factsOf(lessonScene(16, 13), id).executed)).toEqual([
      'x1',
      'noop1',
    ]);
  });

  it('pays twice only without a duplicate table', () => {
    const balancesAt = (step: number) =>
      ['r1', 'r2'].map((id) => factsOf(lessonScene(17, step), id).balance);
    expect([0, 11, 17].map(balancesAt)).toEqual([
      ['$100', '$100'],
      ['$90', '$90'],
      ['$80', '$90'],
    ]);
    const { rows } = withDoublePayment(playbackOfRun(runOfLesson(LESSONS[16]!.runs[0])));
    expect(rows.flatMap(({ isCause }, index) => (isCause ? index + 1 : []))).toEqual([17]);
  });

  it('has distinct messages between drawn nodes, at every step', { tags: 'long' }, () => {
    for (const [lesson, { runs }] of LESSONS.entries())
      for (const [runIndex, { actions }] of runs.entries())
        for (let step = 0; step <= actions.split(' ').length; step++) {
          const scene = lessonScene(lesson + 1, step, -1, runIndex);
          const { messages } = scene;
          expect(new Set(messages.map(messageKeyOf)).size).toBe(messages.length);
          expect(
            messages.flatMap(({ from, to }) => [nodeOf(scene, from), nodeOf(scene, to)]),
          ).not.toContain(undefined);
        }
  });
});

describe('the actions of a scene', () => {
  it('deliver, drop and duplicate a request, and repeat one that has left the picture', () => {
    const actions = ['prepare1', 'prepare1~a1', 'lose:prepare1~a2'].map((text) =>
      parseRunAction(text)!,
    );
    const playback = playbackOfRun({ config: DEFAULT_CONFIG, actions });
    const choices = listChoices(
      playback.protocol,
      playback.clusterAt(3),
      DEFAULT_CONFIG,
      playback.names,
    );
    const taken: string[] = [];
    const scene = withActions(paxosSceneAt(playback, 3, {}), choices, playback.names, (action) =>
      taken.push(serializeRunAction(action)),
    );
    expect(messagesOf(scene)).toEqual(['p1>a2 prepare(1) lost', 'p1>a3 prepare(1) in flight']);
    expect(nodeOf(scene, 'a1').actions![0]!.label).toBe('Receive a copy of prepare(1)');
    for (const { perform } of [...scene.messages[1]!.actions!, ...nodeOf(scene, 'a1').actions!])
      perform();
    expect(taken).toEqual([
      'prepare1~a3',
      'lose:prepare1~a3',
      'prepare1~a3',
      'prepare1~a3',
      'prepare1~a1',
      'crash~a1',
    ]);
  });
});
