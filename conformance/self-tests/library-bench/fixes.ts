/** Fixes from the libraries' histories, and our edits that undo them in a pinned release. */

/** Each release conforms as long as no fix is undone. */
export const LIBRARIES = {
  omnipaxos: { release: 'omnipaxos@0.2.4', repository: 'haraldng/omnipaxos' },
  'etcd-raft': { release: 'etcd-raft@3.7.0', repository: 'etcd-io/raft' },
  'hashicorp-raft': { release: 'hashicorp-raft@1.8.0', repository: 'hashicorp/raft' },
} as const;

export type Library = keyof typeof LIBRARIES;

/** One build has all edits of its library. This environment variable names the commit to undo. */
export const SWITCH = 'UNDONE_FIX';

/** In the replacement, `$&` is the old text, and `UNDONE` is true if this fix is undone. */
type Edit = readonly [file: string, line: number, text: string, replacement: string];

export interface Fix {
  readonly library: Library;
  readonly commit: string;
  /** The bug that the commit fixed. */
  readonly title: string;
  /** Once the search has been changed with this bug in mind, it is `tuned`. */
  readonly group: 'tuned' | 'untuned';
  /** A miss fails the benchmark. */
  readonly mustBeFound?: true;
  readonly edits: readonly Edit[];
}

export const FIXES: readonly Fix[] = [
  {
    library: 'omnipaxos',
    commit: '974b7ff',
    title: 'a promise without entries displaces the highest one',
    group: 'untuned',
    edits: [
      [
        'src/util.rs',
        138,
        'promise_meta > self.max_promise_meta',
        '($& || UNDONE && prom.log_sync.is_none() && Some(prom.decided_idx) >= self.get_decided_idx(self.n_leader.pid))',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '245fe1f',
    title: "a promise omits entries, because the leader's decided ones count twice",
    group: 'untuned',
    edits: [
      [
        'src/sequence_paxos/follower.rs',
        29,
        'prep.accepted_idx',
        '$& + (if UNDONE { prep.decided_idx } else { 0 })',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: 'b67716a',
    title: 'a leader adopts a log only if it is both newer and longer',
    group: 'untuned',
    edits: [
      [
        'src/util.rs',
        43,
        'else if',
        'else if UNDONE && !(self.n_accepted > other.n_accepted && self.accepted_idx > other.accepted_idx) && other.pid != 0 { Ordering::Less } $&',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '244071d',
    title: 'a follower does not notice a lost accept',
    group: 'untuned',
    edits: [
      [
        'src/sequence_paxos/follower.rs',
        231,
        'self.current_seq_num.check_msg_status(seq_num)',
        'if UNDONE { MessageStatus::Expected } else { $& }',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: 'e281f51',
    title: 'a follower answers duplicate prepares, and never resends its promise',
    group: 'untuned',
    edits: [
      ['src/sequence_paxos/follower.rs', 15, 'self.state.1 == Phase::Recover', '(UNDONE || $&)'],
      [
        'src/sequence_paxos/follower.rs',
        242,
        'Phase::Prepare',
        'Phase::Prepare if UNDONE => (), $&',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '39c2b5d',
    title: 'a restart resets the promise',
    group: 'untuned',
    edits: [
      [
        'src/sequence_paxos/mod.rs',
        76,
        '(state, b)',
        '(state, if UNDONE { Ballot::default() } else { b })',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '457d6e8',
    title: 'a restarted leader keeps its ballot in the election, but never leads',
    group: 'untuned',
    edits: [
      [
        'src/ballot_leader_election.rs',
        113,
        'RECOVERY_ROUND',
        'if UNDONE && b.pid == pid { b.n } else { $& }',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '13aac73',
    title: 'a late follower keeps entries that the leader did not adopt',
    group: 'untuned',
    edits: [
      [
        'src/sequence_paxos/leader.rs',
        171,
        '*prev_round_max_accepted_idx.min(followers_accepted_idx)',
        'if UNDONE { *followers_accepted_idx } else { $& }',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '25b1a56',
    title: 'the first leader restarts with its initial ballot, but never leads',
    group: 'untuned',
    edits: [
      [
        'src/ballot_leader_election.rs',
        113,
        'RECOVERY_ROUND',
        'if UNDONE { INITIAL_ROUND } else { $& }',
      ],
    ],
  },
  {
    library: 'omnipaxos',
    commit: '4b52854',
    title: 'a follower swaps its answers to lower and higher ballots',
    group: 'untuned',
    edits: [
      [
        'src/sequence_paxos/follower.rs',
        198,
        'my_promise.cmp(&message_ballot)',
        'if UNDONE { message_ballot.cmp(&my_promise) } else { $& }',
      ],
    ],
  },
  {
    library: 'etcd-raft',
    commit: 'a370b6f',
    title: 'a refused change of members uses up the quota of uncommitted bytes',
    group: 'tuned',
    edits: [
      [
        'raft.go',
        1341,
        'm.GetEntries()',
        'if UNDONE && !r.increaseUncommittedSize([]*pb.Entry{e}) { return ErrProposalDropped }; $&',
      ],
    ],
  },
  {
    library: 'etcd-raft',
    commit: '3189a66',
    title: 'a leader drops reads before its first commit',
    group: 'tuned',
    edits: [['raft.go', 1365, 'InCurrentTerm() {', '$& if UNDONE { return nil }']],
  },
  {
    library: 'etcd-raft',
    commit: '2f28e8a',
    title: 'a voter refuses a snapshot that makes it a learner',
    group: 'tuned',
    edits: [
      [
        'raft.go',
        1921,
        'r.raftLog.restore',
        'if UNDONE && !r.isLearner && slices.Contains(cs.Learners, r.id) { return false }; $&',
      ],
    ],
  },
  {
    library: 'etcd-raft',
    commit: '9d2a465',
    title: 'a node forgets its vote when its role changes within a term',
    group: 'tuned',
    mustBeFound: true,
    edits: [['raft.go', 786, 'r.lead = None', '$&; if UNDONE { r.Vote = None }']],
  },
  {
    library: 'etcd-raft',
    commit: '2902537',
    title: 'waiting entries are not committed when a removal shrinks the quorum',
    group: 'tuned',
    edits: [['raft.go', 2014, 'r.maybeCommit()', '!UNDONE && $&']],
  },
  {
    library: 'etcd-raft',
    commit: '3c7359d',
    title: 'pre-votes and appends of an older term get no answer',
    group: 'tuned',
    edits: [
      ['raft.go', 1134, 'r.preVote', '$& && !UNDONE'],
      ['raft.go', 1161, 'last :=', 'if UNDONE { return nil }; $&'],
    ],
  },
  {
    library: 'hashicorp-raft',
    commit: '6b4e320',
    title: 'the higher term of a non-voter that asks for votes is ignored',
    group: 'tuned',
    edits: [
      [
        'raft.go',
        1667,
        'if len(',
        'if c := r.configurations.latest; UNDONE && req.Term > r.getCurrentTerm() && inConfiguration(c, candidateID) && !hasVote(c, candidateID) { return }; $&',
      ],
    ],
  },
  {
    library: 'hashicorp-raft',
    commit: '0f31a01',
    title: 'a follower truncates its log at every overlap',
    group: 'tuned',
    edits: [['raft.go', 1541, 'storeEntry.Term', '$& || UNDONE']],
  },
  {
    library: 'hashicorp-raft',
    commit: '441bd09',
    title: 'a shorter log with a newer last term gets no vote',
    group: 'tuned',
    edits: [['raft.go', 1740, 'lastTerm == req.LastLogTerm', '(UNDONE || $&)']],
  },
  {
    library: 'hashicorp-raft',
    commit: 'f2fdbd6',
    title: 'a leader refuses writes after a failed transfer of leadership',
    group: 'tuned',
    edits: [
      [
        'raft.go',
        678,
        'lease :=',
        'if UNDONE { defer r.setLeadershipTransferInProgress(false) }; $&',
      ],
      [
        'raft.go',
        727,
        'r.setLeadershipTransferInProgress(false)',
        'func() { if !UNDONE || r.getState() != Leader { $& } }()',
      ],
    ],
  },
];
