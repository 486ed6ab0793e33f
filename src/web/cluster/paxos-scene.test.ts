import { expect, it } from 'vitest';
import { runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { paxosSceneAt } from './paxos-scene.js';

const sceneAt = (lesson: number, cursor: number) =>
  paxosSceneAt(playbackOfRun(runOfLesson(LESSONS[lesson - 1]!.runs[0])), cursor);

function factsAt(lesson: number, cursor: number, id: string) {
  const nodes = sceneAt(lesson, cursor).groups.flatMap((group) => group.nodes);
  const { facts } = nodes.find((node) => node.id === id)!;
  return Object.fromEntries(facts.map(({ label, text }) => [label, text]));
}

it('keeps a request in flight until it arrives, and shows the promise that answers it', () => {
  const { messages } = sceneAt(1, 3);
  expect(messages.map(({ from, to, text, status }) => `${from}>${to} ${text} ${status}`)).toEqual([
    'p1>a2 prepare(1) delivered',
    'p1>a3 prepare(1) in flight',
    'a2>p1 promise(1, no vote) delivered',
  ]);
  expect(factsAt(1, 3, 'p1')).toEqual({ ballot: '1', promises: 'a1, a2' });
});

it('does not count a vote as a sent promise', () => {
  // In lesson 9, a2 promises ballot 1 and then votes in ballot 2 without a prepare.
  expect(factsAt(9, 10, 'a2')).toEqual({
    'has promised': 'ballot 1',
    'has voted': 'y in ballot 2',
  });
});
