format: paxcheck-map
version: 1
name: phxpaxos
about: >
  PhxPaxos 1.0 and later, with Options::eLogLevel = LogLevel::LogLevel_Verbose or a pLogFunc that keeps all levels.
  Supply the log files of all nodes. Each group is checked as a separate trace.
experimental: true
requires: PhxPaxos logs every Paxos step only with Options::eLogLevel = LogLevel::LogLevel_Verbose.
signature: '\([0-9]+\): PN8phxpaxos'
blind:
  - Values are identified by size and checksum, or only by ballot if a node has lost the previous checksum.
  - Membership changes are ignored. Every node in the log files counts as a member.
  - Restarts and values learned from a checkpoint are not checked.
header:
  profile: multi
  quorums: { kind: majority }
  complete: [prepare, promise, accept, accepted]
ballots: numbers # proposal.node
prefix: '\((?<group>[0-9]+)\): \w+::'
scope: [group]
trace: 'group {group}'
patterns:
  state: 'Persist .*InstanceID %{int:slot} PromiseID %{int:proposal} PromiseNodeID %{int:proposer} AccectpedID'
lines:
  # These rules capture the node's id, its leader's current slot, and the request that its acceptor is handling.
  - match: 'My\.nodeid %{int:at}'
    sample: 'Showy(0): PN8phxpaxos8InstanceE::OnReceivePaxosMsg Now.InstanceID 7 Msg.InstanceID 7 MsgType 1 Msg.from_nodeid 1 My.nodeid 2 Seen.LatestInstanceID 7'
  - match: 'Prepare START Now\.InstanceID %{int:mine} MyNodeID %{int:at} State\.ProposalID %{int:number}'
    sample: 'Imp(0): PN8phxpaxos8ProposerE::Prepare START Now.InstanceID 7 MyNodeID 1 State.ProposalID 3 State.ValueLen 20'
  - match: 'NewPrepare END New\.ProposalID %{int:number}'
    sample: 'Imp(0): PN8phxpaxos13ProposerStateE::NewPrepare END New.ProposalID 4'
  - match: 'New paxos instance has started, Now\.Proposer\.InstanceID %{int:mine}'
    sample: 'Imp(0): PN8phxpaxos8InstanceE::ReceiveMsgForLearner [Learned] New paxos instance has started, Now.Proposer.InstanceID 8 Now.Acceptor.InstanceID 8 Now.Learner.InstanceID 8'
  - match: '(?<asked>OnPrepare|OnAccept) START'
    sample: 'Imp(0): PN8phxpaxos8AcceptorE::OnPrepare START Msg.InstanceID 7 Msg.from_nodeid 1 Msg.ProposalID 4'
  # A promise also covers all later slots, where the leader skips phase 1.
  - match: 'Proposer\w*::Prepare END OK'
    sample: 'Imp(0): PN8phxpaxos8ProposerE::Prepare END OK'
    events: [{ kind: prepare, ballot: '{number}.{at}', from: '{mine}' }]
  - match: '%{state} 0 '
    sample: 'Showy(0): PN8phxpaxos13AcceptorStateE::Persist GroupIdx 0 InstanceID 7 PromiseID 4 PromiseNodeID 1 AccectpedID 0 AcceptedNodeID 0 ValueLen 0 Checksum 0'
    events: [{ kind: promise, ballot: '{proposal}.{proposer}', from: '{slot}', votes: [] }]
  - match: '%{state} %{int:voted} AcceptedNodeID %{int:voter}'
    when: ['{asked}', '=', 'OnPrepare']
    events: [{ kind: promise, ballot: '{proposal}.{proposer}', from: '{slot}', votes: [{ slot: '{slot}', ballot: '{voted}.{voter}' }] }]
  - match: 'Proposer\w*::Accept START ProposalID %{int:number}'
    sample: 'Imp(0): PN8phxpaxos8ProposerE::Accept START ProposalID 4 ValueSize 20 ValueLen 20'
    events: [{ kind: accept, ballot: '{number}.{at}', slot: '{mine}' }]
  - match: '%{state} .* ValueLen %{int:size} Checksum (?<sum>[1-9][0-9]*)'
    sample: 'Showy(0): PN8phxpaxos13AcceptorStateE::Persist GroupIdx 0 InstanceID 7 PromiseID 4 PromiseNodeID 1 AccectpedID 4 AcceptedNodeID 1 ValueLen 20 Checksum 915'
    events: [{ kind: accepted, ballot: '{proposal}.{proposer}', slot: '{slot}', value: '{size} bytes, checksum {sum}' }]
  - match: '%{state}' # the node has lost the previous checksum
    events: [{ kind: accepted, ballot: '{proposal}.{proposer}', slot: '{slot}' }]
  - match: 'LearnValue OK, InstanceID %{int:slot} ValueLen %{int:size} checksum (?<sum>[1-9][0-9]*)'
    sample: 'DEBUG(0): PN8phxpaxos12LearnerStateE::LearnValue OK, InstanceID 7 ValueLen 20 checksum 915'
    events: [{ kind: decided, slot: '{slot}', value: '{size} bytes, checksum {sum}' }]
  - match: 'OnProposerSendSuccess START Msg\.InstanceID %{int:learned} .*Msg\.ProposalID %{int:proposal} .*Msg\.from_nodeid %{int:proposer}'
    sample: 'Imp(0): PN8phxpaxos7LearnerE::OnProposerSendSuccess START Msg.InstanceID 7 Now.InstanceID 7 Msg.ProposalID 4 State.AcceptedID 4 State.AcceptedNodeID 1, Msg.from_nodeid 1'
  - match: 'OnProposerSendSuccess END Learn value OK'
    events: [{ kind: decided, ballot: '{proposal}.{proposer}', slot: '{learned}' }]
