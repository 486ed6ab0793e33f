format: paxcheck-map
version: 1
name: hashicorp-raft
about: >
  HashiCorp's Raft (github.com/hashicorp/raft), patched with the TLA+ trace events of
  specula-org/specula-case-studies. All nodes must write to one file.
blind:
  - A node's state after a restart is not logged, so lost state shows only in the node's later actions.
header: { profile: whole-log, stamp: entry, quorums: { kind: majority }, order: total, complete: [promise, accept, accepted] }
partial: [restart] # only the first start is logged
input: json
text: event.name
first: [{ at: '{event.nid}', kind: restart, log: [['{event.state.lastLogTerm}', '{event.state.lastLogIndex}']] }]
lines:
  - match: '^ProposeConfigChange$'
    refuse: This line changes the cluster's members, which this map does not support. Check a run with fixed members.
  - match: '^BecomeCandidate$'
    events: [{ at: '{event.nid}', kind: prepare, ballot: '{event.state.term}' }]
  - match: '^HandleRequestVoteResponse$' # the candidate's own vote
    when: ['{event.msg.from} {event.msg.voteGranted}', '=', '{event.nid} true']
    events: [{ at: '{event.nid}', kind: promise, ballot: '{event.msg.term}', to: '{event.nid}', last: ['{event.state.lastLogTerm}', '{event.state.lastLogIndex}'] }]
  - match: '^HandleRequestVoteRequest$'
    when: ['{event.msg.voteGranted}', '=', 'true']
    events: [{ at: '{event.nid}', kind: promise, ballot: '{event.msg.term}', to: '{event.msg.from}', last: ['{event.state.lastLogTerm}', '{event.state.lastLogIndex}'] }]
  - match: '^BecomeLeader$'
    events: [{ at: '{event.nid}', kind: accept, ballot: '{event.state.term}', upto: '{event.state.lastLogIndex}' }]
  - match: '^AdvanceCommitIndex$'
    events:
      - { at: '{event.nid}', kind: accept, ballot: '{event.state.term}', upto: '{event.state.lastLogIndex}' }
      - { at: '{event.nid}', kind: accepted, ballot: '{event.state.term}', upto: '{event.state.lastLogIndex}' }
      - { at: '{event.nid}', kind: chosen, ballot: '{event.state.term}', upto: '{event.state.commitIndex}' }
  - match: '^SendReplicateEntries$' # a leader stores entries before it sends them
    when: ['{event.state.role}', '=', 'Leader']
    events:
      - { at: '{event.nid}', kind: accept, ballot: '{event.state.term}', upto: '{event.state.lastLogIndex}' }
      - { at: '{event.nid}', kind: accepted, ballot: '{event.state.term}', upto: '{event.state.lastLogIndex}' }
    once: true
  - match: '^HandleAppendEntriesRequest$' # fields that are 0 or false are not logged
    when: ['{event.msg.success} {event.msg.prevLogIndex}', '!=', '']
    events:
      - { at: '{event.nid}', kind: accepted, ballot: '{event.msg.term}', upto: '{event.msg.prevLogIndex+event.msg.entries}', last: '{event.state.lastLogIndex}' }
      - { at: '{event.nid}', kind: decided, upto: '{event.state.commitIndex}' }
  - match: '^HandleAppendEntriesRequest$' # entries from the start of the replicated log; a heartbeat has no entries
    when: ['{event.msg.success} {event.msg.entries}', '!=', 'true 0']
    events: [{ at: '{event.nid}', kind: accepted, ballot: '{event.msg.term}', upto: '{event.msg.entries}', last: '{event.state.lastLogIndex}' }]
