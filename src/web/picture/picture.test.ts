import { describe, expect, it } from 'vitest';
import { runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { withDoublePayment } from '../playback/replicas.js';
import { playbackOfRun } from '../playback/run-playback.js';
import { serializeRunAction } from '../run/run-action.js';
import { parseRun } from '../run/testing/parse-run.js';
import { type Box, layOut } from './layout.js';
import { type Menu, menuOfNode, menuOfRequest } from './menus.js';
import { type Phase, momentOf } from './moment.js';
import { type Picture, pictureAt } from './picture.js';
import { pictureOf } from './testing/pictures.js';

interface Options {
  readonly phase?: Phase;
  readonly lastConcealedStep?: number;
  readonly runIndex?: number;
}

function lessonPicture(lesson: number, step: number, options: Options = {}): Picture {
  const { phase, lastConcealedStep = -1, runIndex = 0 } = options;
  const { runs, requests = [] } = LESSONS[lesson - 1]!;
  const run = runOfLesson(runs[runIndex]!);
  const playback = playbackOfRun(run);
  const participants = { playback, config: run.config, requests, lastConcealedStep };
  return pictureAt({ run, playback, participants, hidesIdleLeaders: true }, momentOf(step, phase));
}

const cardOf = ({ clients, learners }: Picture, id: string) =>
  [...clients, ...learners].find((node) => node.id === id)!;

const factsOf = (picture: Picture, id: string) =>
  Object.fromEntries(cardOf(picture, id).facts.map(({ label, text }) => [label, text]));

const messagesOf = ({ envelopes }: Picture) =>
  envelopes.map(({ from, to, text, status }) => `${from}>${to} ${text} ${status}`);

describe('the picture of a lesson', () => {
  it('moves the request, then changes the acceptor, and only then tells the leader', () => {
    const moments = (['request', 'reply', 'done'] as const).map((phase) => {
      const picture = lessonPicture(1, 6, { phase });
      const { acceptors, leaders } = picture;
      return [
        messagesOf(picture).at(-1),
        acceptors[1]!.votes.length,
        leaders[0]!.progress!.received,
      ];
    });
    expect(moments).toEqual([
      ['p1>a2 accept(1, x) arriving', 0, 1],
      ['a2>p1 accepted(1, x) in flight', 1, 1],
      ['a2>p1 accepted(1, x) delivered', 1, 2],
    ]);
  });

  it('labels only the messages of the current step', () => {
    const labelled = lessonPicture(1, 4).envelopes.map(({ text, isCurrent }) => isCurrent && text);
    expect(labelled).toEqual([false, 'accept(1, x)', 'accept(1, x)', 'accept(1, x)']);
  });

  it("counts a leader's replies towards the quorum of its phase", () => {
    const progressAt = (lesson: number, step: number) =>
      lessonPicture(lesson, step).leaders[0]!.progress;
    expect([progressAt(11, 2), progressAt(11, 6), progressAt(4, 12)]).toEqual([
      { replies: 'promises', received: 1, missing: 2, rejections: 0 },
      { replies: 'votes', received: 1, missing: 1, rejections: 0 },
      { replies: 'votes', received: 0, missing: 2, rejections: 3 },
    ]);
  });

  it('shows from the start each leader that acts in the run, and no other', () => {
    const shownIn = (lesson: number) => lessonPicture(lesson, 0).leaders.map(({ id }) => id);
    expect([1, 4, 5, 6].map(shownIn)).toEqual([['p1'], ['p1', 'p2'], ['p1', 'p2'], ['p1', 'p2']]);
  });

  it('shows what an acceptor stores, also if that differs from what it has sent', () => {
    expect([6, 7].map((step) => lessonPicture(7, step).acceptors[0])).toMatchObject([
      { health: 'up', description: 'promise: 1, vote: x in ballot 1' },
      { health: 'crashed', description: 'promise: 1, vote: none' },
    ]);
    expect(lessonPicture(9, 10).acceptors[1]!.description).toBe('promise: 1, vote: y in ballot 2');
  });

  it('marks only the faulty node, from the step in which it goes wrong', () => {
    function faultyAt(lesson: number, step: number): string[] {
      const { leaders, acceptors, learners } = lessonPicture(lesson, step);
      return [
        ...[...leaders, ...acceptors].filter(({ isFaulty }) => isFaulty),
        ...learners.filter(({ fault }) => fault !== undefined),
      ].map(({ id }) => id);
    }
    expect([faultyAt(9, 10), faultyAt(9, 11)]).toEqual([[], ['a2']]);
    expect([faultyAt(10, 20), faultyAt(13, 14)]).toEqual([['learner'], ['p2']]);
    expect([faultyAt(17, 16), faultyAt(17, 17)]).toEqual([[], ['r1']]);
  });

  it("draws a client's read, but not its wrong answer while the question is open", () => {
    const concealed = { lastConcealedStep: 8 };
    expect(messagesOf(lessonPicture(13, 6))).toContain('c2>p2 read delivered');
    expect(messagesOf(lessonPicture(13, 8))).toContain('p2>c2 v1 delivered');
    expect(factsOf(lessonPicture(13, 8, concealed), 'c2')).toEqual({ read: 'no answer' });
    expect(messagesOf(lessonPicture(13, 9, concealed))).toContain('p2>c2 v1 delivered');
    expect(factsOf(lessonPicture(13, 14), 'c3')).toEqual({ update: 'v3 from v0' });
  });

  it('executes a log up to its first gap, and lets replicas differ if two values are chosen', () => {
    expect(factsOf(lessonPicture(15, 13), 'r1')).toEqual({ log: 'x1, _, x3', executed: 'x1' });
    expect(factsOf(lessonPicture(16, 8), 'r2').executed).toBe('nothing');
    expect(['r1', 'r2'].map((id) => factsOf(lessonPicture(16, 13), id).executed)).toEqual([
      'x1',
      '∅1',
    ]);
  });

  it('pays twice only without a duplicate table', () => {
    const balancesAt = (step: number) =>
      ['r1', 'r2'].map((id) => factsOf(lessonPicture(17, step), id).balance);
    expect([0, 11, 17].map(balancesAt)).toEqual([
      ['$100', '$100'],
      ['$90', '$90'],
      ['$80', '$90'],
    ]);
    const { rows } = withDoublePayment(playbackOfRun(runOfLesson(LESSONS[16]!.runs[0])));
    expect(rows.flatMap(({ isCause }, index) => (isCause ? index + 1 : []))).toEqual([17]);
  });

  it('has distinct messages that do not overlap, at every step', { tags: 'long' }, () => {
    const overlap = (a: Box, b: Box) =>
      Math.abs(a.x - b.x) < (a.width + b.width) / 2 - 0.01 &&
      Math.abs(a.y - b.y) < (a.height + b.height) / 2 - 0.01;
    for (const [lesson, { runs }] of LESSONS.entries())
      for (const [runIndex, { actions }] of runs.entries())
        for (let step = 0; step <= actions.split(' ').length; step++) {
          const picture = lessonPicture(lesson + 1, step, { runIndex });
          const { nodes, captions, spots } = layOut(picture, {
            width: 52,
            height: 24,
            target: 1.6,
          });
          const boxes = [...spots.values()];
          const overlapping = boxes.filter((box) =>
            [...nodes.values(), ...captions, ...boxes].some(
              (other) => other !== box && overlap(box, other),
            ),
          );
          expect(overlapping, `lesson ${lesson + 1}, step ${step}`).toEqual([]);
          expect(new Set(picture.envelopes.map(({ id }) => id)).size).toBe(
            picture.envelopes.length,
          );
          expect(picture.envelopes.filter((one) => one.isCurrent && !spots.has(one))).toEqual([]);
        }
  });
});

describe('the Playground', () => {
  const itemsOf = ({ items }: Menu) =>
    items.map(({ label, action }) => `${label}: ${serializeRunAction(action)}`);
  const notesOf = ({ notes }: Menu) => notes.map(({ text }) => text);
  const nodeMenu = (steps: string, id: string) => {
    const run = parseRun(steps);
    const drawn = pictureOf(run).envelopes.flatMap(({ delivery }) => delivery ?? []);
    return menuOfNode(run, run.actions.length, id, drawn);
  };
  const requestMenu = (steps: string) => {
    const run = parseRun(steps);
    return menuOfRequest(run, run.actions.length, { kind: 'promise', acceptor: 0, ballot: 1 });
  };

  it('keeps a duplicate in flight until it is delivered too', () => {
    const run = parseRun('prepare1 lose:prepare1~a2 copy:prepare1~a3 prepare1~a3');
    expect(messagesOf(pictureOf(run))).toEqual([
      'p1>a1 prepare(1) in flight',
      'p1>a3 prepare(1) in flight',
      'a3>p1 promise(1, no vote) delivered',
    ]);
  });

  it('offers to deliver, drop or duplicate a request, and says if it will be rejected', () => {
    expect(itemsOf(requestMenu('prepare1'))).toEqual([
      'Deliver: prepare1~a1',
      'Drop: lose:prepare1~a1',
      'Duplicate: copy:prepare1~a1',
    ]);
    expect(notesOf(requestMenu('prepare1 prepare2 prepare2~a1'))).toEqual([
      expect.stringMatching(/^a1 will reject it: .* already promised/),
    ]);
  });

  it('lists new actions before repeated ones, and says why others are blocked', () => {
    const waiting = nodeMenu('prepare1 prepare1~a1', 'p1');
    expect(itemsOf(waiting)).toEqual([
      'Send prepare(3): prepare3',
      'Resend prepare(1): prepare1',
      'Crash: down~p1',
      'Cut its links: cut~p1',
    ]);
    expect(notesOf(waiting)).toEqual([
      expect.stringMatching(/^Cannot send accept\(1, x\) or accept\(1, y\): .* quorum/),
    ]);
    expect(itemsOf(nodeMenu('prepare1 prepare1~a1', 'a1'))).toEqual([
      'Crash: down~a1',
      'Restart without its disk: wipe~a1',
      'Cut its links: cut~a1',
      'Receive prepare(1): prepare1~a1',
    ]);
  });

  it('keeps a crashed acceptor down until it is restarted', () => {
    const steps = 'prepare1 down~a1 prepare1~a2 lose:prepare1~a1';
    expect(pictureOf(parseRun(steps)).acceptors[0]!.health).toBe('down');
    expect(itemsOf(nodeMenu(steps, 'a1'))).toEqual([
      'Restart: crash~a1',
      'Restart without its disk: wipe~a1',
      'Cut its links: cut~a1',
    ]);
    expect(requestMenu('prepare1 down~a1').items.map(({ label }) => label)).toEqual([
      'Drop',
      'Duplicate',
    ]);
    const restarted = parseRun(`${steps} crash~a1`);
    expect(pictureOf(restarted).acceptors[0]!.health).toBe('up');
    expect(playbackOfRun(restarted).rows.at(-1)!.sentence).toBe(
      'a1 restarts with its state intact',
    );
  });
});

it('counts no rejection from an acceptor that has already promised the ballot', () => {
  const progressAfter = (steps: string) => pictureOf(parseRun(steps, {})).leaders[0]!.progress;
  expect(progressAfter('prepare1 prepare1~a1 prepare1~a1')).toMatchObject({
    received: 1,
    rejections: 0,
  });
  expect(progressAfter('prepare1 prepare2 prepare2~a1 prepare1~a1')).toMatchObject({
    received: 0,
    rejections: 1,
  });
});
