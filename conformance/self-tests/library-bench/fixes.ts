/** Fixes from the libraries' histories, and our edits that undo them in a pinned release. */

/** Each release conforms as long as no fix is undone. */
export const LIBRARIES = {
  omnipaxos: { release: 'omnipaxos@0.2.4', repository: 'haraldng/omnipaxos' },
  'etcd-raft': { release: 'etcd-raft@3.7.0', repository: 'etcd-io/raft' },
  'hashicorp-raft': { release: 'hashicorp-raft@1.8.0', repository: 'hashicorp/raft' },
  'tikv-raft': { release: 'tikv-raft@0.7.0', repository: 'tikv/raft-rs' },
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
  // The ten newest fixes up to 0.7.0 whose bug was in a tagged release, can be put back by a small
  // edit, and causes a safety violation, a panic, a lasting stall or an unanswered request.
  // Left out: 74f6aa4, 2672ac5 and 3012d3c, because the search was tuned on etcd's versions of those
  // bugs, and 326716a and 40157d8, which need a configuration that 0.7.0 refuses.
  {
    library: 'tikv-raft',
    commit: 'f737667', // The bug is in 0.6.0.
    title: 'a requested snapshot replaces entries that the follower has acknowledged',
    group: 'untuned',
    edits: [
      [
        'src/raft.rs',
        2433,
        'self.raft_log.last_index()',
        'if UNDONE { self.raft_log.committed } else { $& }',
      ],
      ['src/raft.rs', 2435, 'self.term', 'UNDONE || $&'],
      ['src/raft.rs', 2851, 'self.r.send', 'if UNDONE { m.log_term = 0 } $&'],
    ],
  },
  {
    library: 'tikv-raft',
    commit: 'c7c230f', // The bug is in 0.5.0.
    title: 'no node can win an election while a change is not known to be committed',
    group: 'untuned',
    edits: [['src/raft.rs', 2175, 'm.commit == 0', 'UNDONE || $&']],
  },
  {
    library: 'tikv-raft',
    commit: '4764a3b', // The bug is in 0.5.0.
    title: 'a read that is forwarded twice is answered to the wrong node',
    group: 'tuned',
    edits: [['src/raft.rs', 619, 'm.from', 'UNDONE || $&']],
  },
  {
    library: 'tikv-raft',
    commit: '2f5d963', // The bug is in 0.5.0.
    title: 'the application is not told to sync new entries',
    group: 'untuned',
    edits: [['src/raw_node.rs', 540, '= true', '|= !UNDONE']],
  },
  {
    library: 'tikv-raft',
    commit: '513b82c', // The bug is in 0.5.0.
    title: 'waiting reads are not answered when a removal shrinks the quorum',
    group: 'untuned',
    edits: [['src/raft.rs', 2713, 'last_pending_request_ctx()', '$&.filter(|_| !UNDONE)']],
  },
  {
    library: 'tikv-raft',
    commit: '0e6fe65', // The bug is in 0.5.0.
    title: "the only voter never answers a learner's reads",
    group: 'untuned',
    edits: [['src/raft.rs', 2112, 'let read_index', 'if UNDONE { m.from = INVALID_ID } $&']],
  },
  {
    library: 'tikv-raft',
    commit: 'e6784ab', // The bug is in 0.5.0.
    title: 'of the forwarded reads that one heartbeat confirms, only the last is answered',
    group: 'untuned',
    edits: [
      ['src/raft.rs', 1862, 'for rs', 'let earlier = self.msgs.len(); $&'],
      ['src/raft.rs', 1864, 'self.r.send', 'if UNDONE { self.msgs.truncate(earlier) } $&'],
    ],
  },
  {
    library: 'tikv-raft',
    commit: '37ad3a1', // The bug is in 0.3.0.
    title: "a pre-candidate still honours its lost leader's lease",
    group: 'tuned',
    edits: [['src/raft.rs', 1181, 'self.leader_id = INVALID_ID;', 'if !UNDONE { $& }']],
  },
  {
    library: 'tikv-raft',
    commit: '2f8ed16', // The bug is in 0.3.0.
    title: 'a pre-candidate keeps the answers to its previous campaign',
    group: 'tuned',
    edits: [['src/raft.rs', 1178, 'self.prs.reset_votes();', 'if !UNDONE { $& }']],
  },
  {
    library: 'tikv-raft',
    commit: 'a362370', // The bug is in 0.1.0.
    title: 'a learner that has missed its promotion does not vote',
    group: 'untuned',
    edits: [
      [
        'src/raft.rs',
        1464,
        'let can_vote',
        'if UNDONE && self.prs.conf().learners().contains(&self.id) { return Ok(()); } $&',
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
