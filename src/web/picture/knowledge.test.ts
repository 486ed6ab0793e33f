import { describe, expect, it } from 'vitest';
import { PLAIN_NAMES } from '../../../model/types.js';
import { withoutSpoilers } from '../playback/playback.js';
import { playbackOfRun } from '../playback/run-playback.js';
import type { ClusterConfig } from '../run/config.js';
import { parseRun } from '../run/testing/parse-run.js';
import { drawnBallot, drawnName } from './drawn.js';
import { keyOf } from './key.js';
import { layOut } from './layout.js';
import type { LeaderFigure } from './picture.js';
import { pictureOf } from './testing/pictures.js';

/** Only a1 votes for x in ballot 1. */
const X_AT_A1 = 'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1';
/** a3 votes for x in ballot 1 and a1 for y in ballot 2, and both promise ballot 3. */
const TWO_REPORTS =
  'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a3 prepare2 prepare2~a1 prepare2~a2 ' +
  'accept2y accept2y~a1 prepare3 prepare3~a1 prepare3~a3';

/** A member of the quorum is in brackets. */
const linesOf = ({ promises }: LeaderFigure): string[] =>
  promises.map(({ name, reports, note, isInQuorum }) =>
    [
      isInQuorum ? `[${name}]` : name,
      ...reports.flatMap(({ label, ballot, use }) => [label, 'in', ballot, use]),
      note,
    ]
      .filter(Boolean)
      .join(' '),
  );

const heldBy = (leader: number, steps: string, config: Partial<ClusterConfig> = {}): string[] =>
  linesOf(pictureOf(parseRun(steps, config)).leaders[leader - 1]!);

describe('an acceptor', () => {
  it("keeps its vote's ballot when it promises a higher one", () => {
    expect(pictureOf(parseRun(TWO_REPORTS)).acceptors).toMatchObject([
      { ballot: '3', votes: [{ label: 'y', ballot: '2' }] },
      { ballot: '2', votes: [] },
      { ballot: '3', votes: [{ label: 'x', ballot: '1' }] },
    ]);
  });

  it('has one promise for a whole log, and a ballot for the vote in each slot', () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a2 prepare2~a3 accept2z accept2z~a1 prepare3 prepare3~a1`;
    expect(pictureOf(parseRun(steps, { slots: 2 })).acceptors[0]).toMatchObject({
      ballot: '3',
      votes: [
        { label: 'x1', ballot: '1' },
        { label: 'x2', ballot: '2' },
      ],
    });
  });
});

describe('a correct leader', () => {
  it('has a quorum only when enough acceptors have promised its own ballot', () => {
    const two = `${X_AT_A1} prepare2 prepare2~a1 prepare2~a3`;
    expect(heldBy(2, two)).toEqual(['[a1] x in 1', '[a3] no vote']);
    expect(heldBy(2, two, { acceptors: 5, quorums: [2, 4] })).toEqual(heldBy(2, two));
    expect(heldBy(1, 'prepare1 prepare1~a1 prepare1~a2', { acceptors: 5 })).toEqual([
      'a1 no vote',
      'a2 no vote',
    ]);
    expect(heldBy(1, `${X_AT_A1} prepare3 prepare3~a3`)).toEqual(['a3 no vote']);
  });

  it('adopts the report from the highest ballot, and says so to screen readers', () => {
    const [leader] = pictureOf(parseRun(`${TWO_REPORTS} accept3y`)).leaders;
    expect(linesOf(leader!)).toEqual(['[a1] y in 2 adopted', '[a3] x in 1']);
    expect(leader!.description).toContain(
      'a1 promised and reported y in ballot 2 (adopted), ' +
        'a3 promised and reported x in ballot 1, quorum: a1 and a3, proposes y',
    );
  });

  it('adopts only the higher of two votes for the same value', () => {
    const steps =
      `${X_AT_A1} prepare2 prepare2~a1 prepare2~a2 accept2x accept2x~a2 ` +
      'prepare3 prepare3~a1 prepare3~a2 accept3x';
    expect(heldBy(1, steps)).toEqual(['[a1] x in 1', '[a2] x in 2 adopted']);
  });

  it('leaves a report out of its quorum only if it proposes another value', () => {
    const all = `${X_AT_A1} prepare2 prepare2~a1 prepare2~a2 prepare2~a3`;
    const others = ['[a2] no vote', '[a3] no vote'];
    expect(heldBy(2, `${all} accept2x`)).toEqual(['[a1] x in 1 adopted', ...others]);
    expect(heldBy(2, `${all} accept2y`)).toEqual(['a1 x in 1', ...others]);
  });

  it('does not rest a proposal on a promise that came later, even if it resends it', () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a2 prepare2~a3 accept2x prepare2~a1 accept2x`;
    expect(heldBy(2, steps)).toEqual(['[a2] no vote', '[a3] no vote']);
  });

  it('shows the promise that it used, of two from an acceptor that lost its disk', () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a1 wipe~a1 prepare2~a1 prepare2~a3`;
    expect(heldBy(2, `${steps} accept2y`)).toEqual(['[a1] no vote', '[a3] no vote']);
    expect(heldBy(2, `${steps} accept2x`)).toEqual(['[a1] x in 1 adopted', '[a3] no vote']);
  });

  it('keeps a report as it was sent, when the acceptor votes again', () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a1 prepare2~a2 accept2x accept2x~a1 accept2x~a2`;
    expect(heldBy(2, steps)).toEqual(['[a1] x in 1 adopted', '[a2] no vote']);
  });

  it("adopts in a log only the report for its proposal's slot", () => {
    const steps = `${X_AT_A1} accept1u accept1u~a1 prepare2 prepare2~a1 prepare2~a2`;
    const reportsAfter = (accept: string) => heldBy(2, `${steps} ${accept}`, { slots: 3 })[0];
    expect(['accept2x', 'accept2w', 'accept2u'].map(reportsAfter)).toEqual([
      '[a1] x1 in 1 adopted x3 in 1',
      '[a1] x1 in 1 x3 in 1',
      '[a1] x1 in 1 x3 in 1 adopted',
    ]);
  });

  it("computes a register's next value from the highest report", () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a1 prepare2~a2 accept2y`;
    expect(heldBy(2, steps, { isRegister: true })).toEqual([
      '[a1] v1 in 1 adopted',
      '[a2] no vote',
    ]);
  });

  it('hides its quorum, its choice and what it lacks while a question is open', () => {
    const run = parseRun(`${TWO_REPORTS} accept3y`);
    const [leader] = pictureOf(run, { concealsProgress: true }).leaders;
    expect([linesOf(leader!), leader!.progress!.missing]).toEqual([['a1 y in 2', 'a3 x in 1'], 0]);
    expect(leader!.description).not.toMatch(/quorum|adopted|missing/);
  });
});

describe('a faulty leader', () => {
  it('ignores the highest report, which a lesson shows only after its answer', () => {
    const run = parseRun(`${TWO_REPORTS} accept3x`, { mutants: ['P3'] });
    const playback = withoutSpoilers(playbackOfRun(run), run.actions.length);
    expect([{}, { playback }].map((shown) => linesOf(pictureOf(run, shown).leaders[0]!))).toEqual([
      ['[a1] y in 2 ignored', '[a3] x in 1 adopted'],
      ['[a1] y in 2', '[a3] x in 1 adopted'],
    ]);
  });

  it('is not excused by a promise that came after its proposal', () => {
    const steps = `${X_AT_A1} prepare2 prepare2~a1 prepare2~a2 accept2y prepare2~a3`;
    expect(heldBy(2, steps, { mutants: ['P1'] })).toEqual(['[a1] x in 1 ignored', '[a2] no vote']);
  });

  it.each([
    ['P9', 'accept2y', []],
    ['P12', 'prepare2 prepare2~a3 accept2y', ['a3 no vote']],
    ['P8', 'prepare1 prepare1~a1 prepare2 prepare2~a3 accept2y', ['a1 promised 1', 'a3 no vote']],
    [
      'P11',
      'prepare3 prepare3~a1 prepare2 prepare2~a1 prepare2~a3 accept2y',
      ['a1 rejected', 'a3 no vote'],
    ],
  ])('has no quorum where it only believes so (%s)', (mutant, steps, lines) => {
    expect(heldBy(2, steps, { mutants: [mutant] })).toEqual(lines);
  });
});

it('draws a leader as down and a node as cut off until they are repaired', () => {
  const faults = `${X_AT_A1} down~p1 cut~p2 cut~a3`;
  const statesAfter = (steps: string) => {
    const { leaders, acceptors } = pictureOf(parseRun(steps));
    const nodes = [...leaders, ...acceptors];
    return {
      down: nodes.filter(({ health }) => health === 'down').map(({ id }) => id),
      cut: nodes.filter(({ isCut }) => isCut).map(({ id }) => id),
    };
  };
  expect(statesAfter(faults)).toEqual({ down: ['p1'], cut: ['p2', 'a3'] });
  expect(statesAfter(`${faults} up~p1 mend~p2`)).toEqual({ down: [], cut: ['a3'] });
});

describe('a waiting request', () => {
  const run = parseRun('prepare1 prepare1~a1 prepare1~a2 accept1x prepare2');

  it('shows its ballot, and the value that it proposes', () => {
    const waiting = pictureOf(run).envelopes.filter(({ to }) => to === 'a3');
    expect(waiting.map(({ shortText }) => shortText)).toEqual(['1', '1, x', '2']);
  });

  it('has its label if a question names it, beside one label of the latest broadcast', () => {
    const namedRequest = { kind: 'vote', acceptor: 1, ballot: 1, value: 0 } as const;
    const { spots } = layOut(pictureOf(run, { namedRequest }), {
      width: 31,
      height: 20,
      target: 2,
    });
    const labelled = [...spots].flatMap(([{ text, to }, { isDot }]) => (isDot ? [] : [text, to]));
    expect(labelled).toEqual(['accept(1, x)', 'a2', 'prepare(2)', 'a1']);
  });
});

it('explains a mark only once it is drawn', () => {
  const marksAfter = (steps: string) => keyOf(pictureOf(parseRun(steps))).map(({ mark }) => mark);
  expect(marksAfter('')).toEqual([]);
  expect(marksAfter('prepare1 prepare1~a1')).toEqual(['request', 'ballot', 'promise']);
  expect(marksAfter(`${TWO_REPORTS} accept3y`).slice(0, 2)).toEqual(['adopted', 'quorum']);
});

describe("a trace's long names", () => {
  it.each([
    [
      ['1', '2', '10'],
      ['1', '2', '10'],
    ],
    [
      ['(7, n1)', '(8, n2)', '(9, n1)'],
      ['7', '8', '9'],
    ],
    [
      ['(7, n1)', '(7, n2)', '(8, n1)'],
      ['7.n1', '7.n2', '8.n1'],
    ],
    [
      ['(7, east)', '(7, west)', '(8, east)'],
      ['#1', '#2', '#3'],
    ],
  ])('keep the ballots %j apart', (ballots, labels) => {
    const { protocol } = playbackOfRun(parseRun(''));
    const names = { ...PLAIN_NAMES, ballot: (ballot: number) => ballots[ballot - 1]! };
    expect([1, 2, 3].map((ballot) => drawnBallot(ballot, { protocol, names }))).toEqual(labels);
  });

  it.each([
    [
      ['acceptor-1', 'acceptor-2'],
      ['…1', '…2'],
    ],
    [
      ['frankfurt', 'virginia'],
      ['fran…', 'virg…'],
    ],
    [
      ['paxos-0.svc.local', 'paxos-1.svc.local'],
      ['…0', '…1'],
    ],
    [
      ['eu-zone-1', 'eu-zone-2', 'us-zone-1'],
      ['#1', '#2', '#3'],
    ],
  ])('keep the nodes %j apart', (peers, names) => {
    expect(peers.map((name) => drawnName(name, peers, 5))).toEqual(names);
  });
});
