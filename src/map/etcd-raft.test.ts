/** Tests which traced responses the map `etcd-raft` counts, and whose. */

import { describe, expect, it } from 'vitest';
import { builtInMap } from './built-in-maps.js';
import { checkLogs } from './testing/check-logs.js';

interface NodeState {
  readonly term: number;
  readonly vote: number;
  readonly commit: number;
  readonly log: number;
  readonly role: string;
}

interface Message {
  readonly type: string;
  readonly term: number;
  readonly from: string;
  readonly to: string;
  readonly index: number;
  readonly logTerm: number;
  readonly reject: boolean;
}

const INITIAL_STATE: NodeState = { term: 1, vote: 0, commit: 1, log: 1, role: 'StateFollower' };

/** Writes lines as the library does. Five nodes start with entries of term 1. */
class Cluster {
  private readonly lines: string[] = [];
  private readonly states = new Map<number, NodeState>();

  /** With `bootstrapLength`, the nodes start empty and then append that many entries. */
  constructor(
    private readonly conf = [['1', '2', '3'], []],
    bootstrapLength?: number,
  ) {
    for (let node = 1; node <= 5; node++) {
      this.start(node, bootstrapLength === undefined ? {} : { log: 0, commit: 0 });
      if (bootstrapLength !== undefined)
        this.write(node, 'ApplyConfChange', { log: bootstrapLength, commit: bootstrapLength });
    }
  }

  write(node: number, name: string, changes: Partial<NodeState> = {}, msg?: Message): void {
    const { term, vote, commit, log, role } = { ...this.states.get(node)!, ...changes };
    this.states.set(node, { term, vote, commit, log, role });
    const state = { term, vote: String(vote), commit };
    const event = { name, nid: String(node), state, role, log, conf: this.conf, msg };
    this.lines.push(JSON.stringify({ event }));
  }

  start(node: number, recovered: Partial<NodeState>): void {
    this.states.set(node, INITIAL_STATE);
    this.write(node, 'InitState', { term: 0, log: recovered.log ?? 1 });
    this.write(node, 'BecomeFollower', { ...INITIAL_STATE, ...recovered });
  }

  campaign(node: number, term: number, [logTerm, index] = [1, 1]): void {
    this.write(node, 'BecomeCandidate', { term, vote: node, role: 'StateCandidate' });
    const request = { ...message('MsgVote', node, 0, term, index), logTerm };
    this.write(node, 'SendRequestVoteRequest', {}, request);
    this.write(node, 'Ready');
  }

  vote(node: number, candidate: number, term: number): Message {
    const response = message('MsgVoteResp', node, candidate, term, 0);
    this.write(node, 'SendRequestVoteResponse', { term }, response);
    return response;
  }

  /** Elects a leader, which then stores its first entry. */
  elect(leader: number, term: number, voters: readonly number[], [logTerm, index] = [1, 1]): void {
    this.campaign(leader, term, [logTerm, index]);
    for (const voter of voters) {
      const response = this.vote(voter, leader, term);
      this.write(voter, 'Ready', { vote: leader });
      this.receive(response);
    }
    this.write(leader, 'BecomeLeader', { role: 'StateLeader' });
    this.replicate(leader, leader, term, index + 1);
  }

  acknowledge(node: number, leader: number, term: number, index: number): Message {
    const response = message('MsgAppResp', node, leader, term, index);
    this.write(node, 'SendAppendEntriesResponse', { term, log: index }, response);
    return response;
  }

  /** Acknowledges entries, stores them, and delivers the acknowledgement. */
  replicate(node: number, leader: number, term: number, index: number): void {
    const response = this.acknowledge(node, leader, term, index);
    this.write(node, 'Ready');
    this.receive(response);
  }

  receive(response: Message): void {
    const request = response.type === 'MsgAppResp' ? 'AppendEntries' : 'RequestVote';
    this.write(Number(response.to), `Receive${request}Response`, {}, response);
  }

  /** Returns the first violated rule, or else the verdict. */
  async check(): Promise<string> {
    const results = await checkLogs(builtInMap('etcd-raft')!, { log: this.lines.join('\n') });
    const { verdict, first } = results.get('')!;
    return first?.rule ?? verdict;
  }
}

function message(type: string, from: number, to: number, term: number, index: number): Message {
  return { type, term, from: String(from), to: String(to), index, logTerm: 0, reject: false };
}

/** Node 1 leads term 2, and has stored entry 2. */
function clusterWithLeader(): Cluster {
  const cluster = new Cluster();
  cluster.elect(1, 2, [2]);
  return cluster;
}

it('does not blame a commit whose acknowledgements a sampling logger dropped', async () => {
  const cluster = clusterWithLeader();
  cluster.write(1, 'Commit', { log: 40, commit: 39 });
  expect(await cluster.check()).toBe('inconclusive');
});

describe('a response that a restart undoes', () => {
  it.each(['before', 'after'])('is no acknowledgement if the crash is %s Ready', async (time) => {
    const cluster = clusterWithLeader();
    cluster.acknowledge(2, 1, 2, 2);
    if (time === 'after') cluster.write(2, 'Ready');
    cluster.start(2, { term: 2, vote: 1, log: 1 });
    cluster.elect(3, 3, [2]);
    expect(await cluster.check()).toBe('conforms');
  });

  it('does not justify a commit', async () => {
    const cluster = clusterWithLeader();
    cluster.acknowledge(2, 1, 2, 2);
    cluster.write(1, 'Commit', { commit: 2 });
    cluster.start(2, { term: 2, vote: 1, log: 1 });
    expect(await cluster.check()).toBe('decided-is-chosen');
  });

  it('is not mistaken for an equal one that is received after the restart', async () => {
    const cluster = clusterWithLeader();
    cluster.acknowledge(2, 1, 2, 2);
    cluster.start(2, { term: 2, vote: 1, log: 1 });
    cluster.replicate(2, 1, 2, 2);
    cluster.write(1, 'Commit', { commit: 2 });
    expect(await cluster.check()).toBe('conforms');
  });

  it.each(['before', 'after'])(
    'is a violation if received %s the restart',
    { tags: 'long' },
    async (time) => {
      const cluster = clusterWithLeader();
      const response = cluster.acknowledge(2, 1, 2, 2);
      cluster.write(2, 'Ready');
      if (time === 'before') cluster.receive(response);
      cluster.start(2, { term: 2, vote: 1, log: 1 });
      if (time === 'after') cluster.receive(response);
      expect(await cluster.check()).toBe('restart-remembers');
    },
  );

  it.each([
    [false, 'conforms'],
    [true, 'one-promise-per-ballot'],
  ])(
    'binds a voter only if it was received (%s)',
    { tags: 'long' },
    async (isReceived, expected) => {
      const cluster = new Cluster();
      cluster.campaign(1, 2);
      cluster.campaign(3, 2);
      const response = cluster.vote(2, 1, 2);
      if (isReceived) cluster.receive(response);
      cluster.start(2, { term: 2, vote: 0 });
      cluster.vote(2, 3, 2);
      cluster.elect(3, 3, [2]);
      expect(await cluster.check()).toBe(expected);
    },
  );
});

describe('a restarted node', () => {
  it('keeps the entries that it stored but did not acknowledge', async () => {
    const cluster = clusterWithLeader();
    cluster.acknowledge(2, 1, 2, 2);
    cluster.write(2, 'Ready');
    cluster.start(2, { term: 2, vote: 1, log: 2 });
    cluster.elect(2, 3, [1], [2, 2]);
    expect(await cluster.check()).toBe('conforms');
  });

  it('may lose the entries that it sent as leader before storing them', async () => {
    const cluster = clusterWithLeader();
    cluster.acknowledge(1, 1, 2, 3);
    cluster.replicate(2, 1, 2, 3);
    cluster.start(1, { term: 2, vote: 1, log: 2 });
    cluster.elect(1, 3, [3], [2, 2]);
    expect(await cluster.check()).toBe('conforms');
  });

  it.each([
    ['the old entry', 2],
    ['its replacement', 3],
  ])('may recover %s if both logs have the same length', async (_, lastTerm) => {
    const cluster = clusterWithLeader();
    cluster.elect(3, 3, [2]);
    cluster.write(1, 'BecomeFollower', { term: 3, vote: 0, role: 'StateFollower' });
    cluster.write(1, 'Ready');
    cluster.acknowledge(1, 3, 3, 2);
    cluster.write(1, 'Ready');
    cluster.start(1, { term: 3, log: 2 });
    cluster.elect(1, 4, [2], [lastTerm, 2]);
    expect(await cluster.check()).toBe('conforms');
  });
});

describe('quorums', () => {
  it.each([
    ['two of three voters', [['1', '2', '3'], []], 2, 'conforms'],
    ['a voter and a learner', [['1', '2', '3'], []], 4, 'leader-has-quorum'],
    ['two of five voters', [['1', '2', '3', '4', '5'], []], 2, 'leader-has-quorum'],
    [
      'both parts of a joint configuration',
      [
        ['1', '2', '4'],
        ['1', '2', '3'],
      ],
      2,
      'conforms',
    ],
    [
      'the new voters only',
      [
        ['1', '2', '4'],
        ['1', '2', '3'],
      ],
      4,
      'leader-has-quorum',
    ],
  ])('an election by %s', { tags: 'long' }, async (_, conf, voter, expected) => {
    const cluster = new Cluster(conf);
    cluster.elect(1, 2, [voter]);
    expect(await cluster.check()).toBe(expected);
  });
});

describe('a bootstrapped cluster', () => {
  it.each([
    [[2], 'conforms'],
    [[], 'leader-has-quorum'],
  ])('has its first election checked (voters %j)', async (voters, expected) => {
    const cluster = new Cluster(undefined, 3);
    cluster.elect(1, 2, voters, [1, 3]);
    expect(await cluster.check()).toBe(expected);
  });
});
