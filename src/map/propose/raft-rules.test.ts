import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { readMap } from '../map-file.js';
import { mapLogs } from '../map.js';
import { proposeMap } from './propose.js';

/** Drafts a map for one node's lines, and returns its profile and the events of these lines. */
async function draftFor(...lines: string[]): Promise<{ profile: string; events: object[] }> {
  const open = () =>
    Readable.from([{ file: 'n1.log', input: Readable.from([Buffer.from(lines.join('\n'))]) }]);
  const map = readMap((await proposeMap(open))!.yaml, 'draft');
  const events = [...(await mapLogs(map, open())).traces.values()].flat();
  return {
    profile: map.source.header.profile,
    events: events.map(({ at: _, loc: __, 'x-line': ___, ...event }) => event),
  };
}

describe('drafting a map for Raft', () => {
  it("reads etcd's elections and restarts, but no pre-vote or other node's step", async () => {
    const [self, peer] = ['a661f1a5fda0f7ca', 'e80152de2c1ad83b'];
    const messages = [
      `newRaft ${self} [peers: [], term: 2, commit: 10, applied: 0, lastindex: 11, lastterm: 2]`,
      `${self} [logterm: 2, index: 11, vote: 0] cast MsgPreVote for ${peer} [logterm: 2, index: 12] at term 2`,
      `${self} [logterm: 2, index: 11, vote: 0] cast MsgVote for ${peer} [logterm: 2, index: 12] at term 3`,
      `raft.node: ${self} elected leader ${peer} at term 3`,
      `${self} is starting a new election at term 3`,
      `${self} became candidate at term 4`,
      `${self} [logterm: 3, index: 15] sent MsgVote request to ${peer} at term 4`,
      `${self} received MsgVoteResp from ${peer} at term 4`,
      `${self} became leader at term 4`,
    ];
    expect(
      await draftFor(...messages.map((text) => `raft2026/01/02 10:00:00 INFO: ${text}`)),
    ).toEqual({
      profile: 'whole-log',
      events: [
        { kind: 'restart', promised: '2', log: [['2', '11']] },
        { kind: 'decided', upto: '10' },
        { kind: 'promise', ballot: '3', last: ['2', '11'] },
        { kind: 'prepare', ballot: '4' },
        { kind: 'accept', ballot: '4', upto: '15', last: ['3', '15'] },
      ],
    });
  });

  it("does not take the votes that HashiCorp's candidate counts for its own", async () => {
    const messages = [
      '[INFO]  raft: entering candidate state: node="Node at 127.0.0.1:7001 [Candidate]" term=2',
      '[DEBUG] raft: voting for self: term=2 id=n1',
      '[DEBUG] raft: vote granted: from=n2 term=2 tally=2',
      '[INFO]  raft: election won: term=2 tally=2',
      '[INFO]  raft: entering leader state: leader="Node at 127.0.0.1:7001 [Leader]"',
    ];
    expect(await draftFor(...messages.map((text) => `2026-01-02T10:00:00.000Z ${text}`))).toEqual({
      profile: 'whole-log',
      events: [
        { kind: 'prepare', ballot: '2' },
        { kind: 'promise', ballot: '2' },
      ],
    });
  });

  const homeMadeEvents = [
    { kind: 'promise', ballot: '1' },
    { kind: 'accepted', ballot: '1', upto: '4' },
    { kind: 'accept', ballot: '2', upto: '4' },
    { kind: 'decided', upto: '5' },
  ];

  it('reads terms, votes and commit indexes in plain text', async () =>
    expect(
      await draftFor(
        '10:00:00 INFO granted vote to n2 in term 1',
        '10:00:01 INFO appended entries up to 4 in term 1',
        '10:00:02 INFO became leader term=2 lastLogIndex=4',
        '10:00:03 INFO commit index advanced to 5',
      ),
    ).toEqual({ profile: 'whole-log', events: homeMadeEvents }));

  it('reads them in JSON fields', async () => {
    const records = [
      { msg: 'vote_granted', term: 1, candidate: 'n2' },
      { msg: 'appended', term: 1, index: 4 },
      { msg: 'become_leader', term: 2, last_index: 4 },
      { msg: 'commit', term: 2, commitIndex: 5 },
    ];
    expect(await draftFor(...records.map((record) => JSON.stringify(record)))).toEqual({
      profile: 'whole-log',
      events: homeMadeEvents,
    });
  });

  it('keeps the profile multi for a Paxos that calls its ballots terms', async () => {
    const lines = ['starting election term=7', 'promised term=7', 'voted term=7 index=1'];
    expect((await draftFor(...lines)).profile).toBe('multi');
  });
});
