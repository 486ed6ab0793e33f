format: paxcheck-map
version: 1
name: etcd-raft
about: >
  The TLA+ trace events of etcd's Raft (go.etcd.io/raft/v3, 3.6 and later). Build with -tags with_tla, and set a
  TraceLogger in Config that writes {"event": ...} lines. All nodes must write to one file, from the cluster's first start.
blind:
  - A node's state after a restart is not logged, so lost state shows only in the node's later actions.
  - A node's initial log entries are assumed to have term 1.
header: { profile: whole-log, stamp: entry, order: total }
input: json
text: event.name
first: [{ at: '{event.nid}', kind: restart, log: [['1', '{event.log}']] }]
lines:
  - match: '^ChangeConf$'
    refuse: This line changes the cluster's members, which this map does not support. Check a run with fixed members.
  - match: '^BecomeCandidate$'
    events: [{ at: '{event.nid}', kind: prepare, ballot: '{event.state.term}' }]
  - match: '^SendRequestVoteRequest$' # a candidate votes for itself, reporting the last entry in its request
    events: [{ at: '{event.nid}', kind: promise, ballot: '{event.msg.term}', to: '{event.nid}', last: ['{event.msg.logTerm}', '{event.msg.index}'] }]
    once: true
  - match: '^SendRequestVoteResponse$'
    when: ['{event.msg.reject}', '=', 'false']
    events: [{ at: '{event.nid}', kind: promise, ballot: '{event.msg.term}', to: '{event.msg.to}' }]
  - match: '^BecomeLeader$'
    events: [{ at: '{event.nid}', kind: accept, ballot: '{event.state.term}', upto: '{event.log}' }]
  - match: '^SendAppendEntriesResponse$' # a reply to the leader of an older term is not a vote
    when: ['{event.msg.type} {event.msg.index}', '=', 'MsgAppResp 0']
  - match: '^SendAppendEntriesResponse$' # the leader acknowledges its own write
    when: ['{event.msg.type} {event.msg.to}', '=', 'MsgAppResp {event.nid}']
    events:
      - { at: '{event.nid}', kind: accept, ballot: '{event.msg.term}', upto: '{event.msg.index}' }
      - { at: '{event.nid}', kind: accepted, ballot: '{event.msg.term}', upto: '{event.msg.index}' }
  - match: '^SendAppendEntriesResponse$'
    when: ['{event.msg.type} {event.msg.reject}', '=', 'MsgAppResp false']
    events:
      - { at: '{event.nid}', kind: accepted, ballot: '{event.msg.term}', upto: '{event.msg.index}', last: '{event.log}' }
      - { at: '{event.nid}', kind: decided, upto: '{event.state.commit}' }
  - match: '^(?:Commit|SendAppendEntriesResponse)$'
    events: [{ at: '{event.nid}', kind: decided, upto: '{event.state.commit}' }]
    once: true
