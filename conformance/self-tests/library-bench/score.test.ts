import { describe, expect, it } from 'vitest';
import { BUGS, bugsToLookFor, shows } from './bugs.js';
import type { Delivery, Failure } from './failure.js';
import type { ReleaseName } from './releases.js';
import { missedGoals, scoresOf } from './score.js';
import type { AttributedFailure, Search } from './search.js';
import { markdownTables } from './text.js';

const EMPTY: Failure = { rule: '', got: '', node: 'n1', length: 1, deliveries: [], events: [] };

/** As in the benchmark, a failure can show only the bugs of its own library. */
const titlesOf = (library: string, failure: Partial<Failure>): string[] =>
  BUGS.filter((bug) => bug.faulty.startsWith(library) && shows({ ...EMPTY, ...failure }, bug)).map(
    ({ title }) => title,
  );

describe('attribution of failures that share a rule', () => {
  it.each([
    [2, 'a leader commits entries of older terms'],
    [3, 'a leader counts an acknowledgement from an earlier term'],
  ])('a leader inherits 2 entries and wrongly decides %i: %s', (upto, title) => {
    const events = [
      { kind: 'promise', at: 'n1', last: [1, 2] },
      { kind: 'promise', at: 'n2', last: [0, 0] },
      { kind: 'decided', at: 'n1', upto },
    ] as const;
    expect(
      titlesOf('pysyncobj', { rule: 'decided-is-chosen', trigger: 'next_node_idx', events }),
    ).toEqual([title]);
  });

  it.each([
    [2, []],
    [3, ['a follower is synchronised from beyond the end of its log']],
  ])('a follower with 2 entries is synchronised from %i', (syncIndex, titles) => {
    const delivery = (from: string, to: string, msg: object): Delivery => ({
      from,
      to,
      message: { content: { SequencePaxos: { msg } } },
    });
    const n = { n: 1, pid: 2 };
    const deliveries = [
      delivery('n1', 'n2', { Promise: { n, accepted_idx: 2, decided_idx: 0 } }),
      delivery('n2', 'n1', { AcceptSync: { n, sync_idx: syncIndex } }),
    ];
    expect(
      titlesOf('omnipaxos', { rule: 'applied-is-decided', trigger: 'Decide', deliveries }),
    ).toEqual(titles);
  });
});

describe('goals', () => {
  const bug = BUGS.find(({ faulty }) => faulty === 'omnipaxos@0.2.3')!;
  const search = (release: ReleaseName, ...failures: AttributedFailure[]): Search => ({
    release,
    seed: 1,
    verdict: failures.length === 0 ? 'conforms' : 'unsafe',
    runs: 1,
    cpuSeconds: 1,
    failures,
  });
  const found = search(bug.faulty, { ...EMPTY, bug }, { ...EMPTY, bug });
  const missed = search(bug.faulty, EMPTY);

  it('need four seeds of five, however often each finds the bug', () => {
    expect([...missedGoals([found, found, found, found, missed])]).toEqual([]);
    expect([...missedGoals([found, found, found, missed, missed])]).toEqual([
      expect.stringContaining('3 of 5'),
    ]);
  });

  it('do not count a failure that the fixed release repeats', () => {
    const repeated = search(bug.faulty, { ...EMPTY, bug, replay: 'still fails' });
    expect(scoresOf([repeated])).toMatchObject([{ detections: [] }]);
  });

  it('count any failure for an undone fix, but none of the release that has the fix', () => {
    const [undone] = bugsToLookFor('undo-9d2a465');
    expect(shows(EMPTY, undone!)).toBe(true);
    expect(bugsToLookFor(undone!.fixed!)).not.toContain(undone);
  });

  it('allow an untuned fix to be missed, and count it apart', () => {
    const tuned = search('undo-9d2a465', { ...EMPTY, bug: bugsToLookFor('undo-9d2a465')[0] });
    const searches = [tuned, search('undo-4b52854')];
    expect([...missedGoals(searches)]).toEqual([]);
    expect([...missedGoals([search('undo-9d2a465')])]).toHaveLength(1);
    const text = markdownTables(scoresOf(searches)).join('\n');
    expect(text).toMatch(
      /were used for tuning: 1 of 1.*9d2a465.*not used for tuning: 0 of 1.*4b52854/s,
    );
  });

  it('are missed if the fixed release reports the bug', () => {
    expect([...missedGoals([search(bug.fixed!)])]).toEqual([]);
    expect([...missedGoals([search(bug.fixed!, { ...EMPTY, bug })])]).toEqual([
      expect.stringContaining('expected conforms'),
      expect.stringContaining('the fixed release reports'),
    ]);
  });
});
