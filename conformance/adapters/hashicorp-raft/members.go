package main

import (
	"slices"

	"github.com/hashicorp/raft"
)

const minVoters = 2

var commands = []string{"add", "remove", "demote", "transfer"}

func votersOf(configuration raft.Configuration) (voters []string) {
	for _, server := range configuration.Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, string(server.ID))
		}
	}
	return voters
}

func (s *server) operate(command, target string) bool {
	id, address := raft.ServerID(target), raft.ServerAddress(target)
	voters := votersOf(s.raft.GetConfiguration().Configuration())
	switch {
	case slices.Contains(voters, target) == (command == "add"):
		return false
	case command == "add":
		return s.raft.AddVoter(id, address, 0, 0).Error() == nil
	case command == "transfer":
		return s.transfer(id, address)
	case len(voters) <= minVoters, !*hastyRemovals && s.leavesLaggingVoter(voters, target):
		return false
	case command == "demote":
		return s.raft.DemoteVoter(id, 0, 0).Error() == nil
	default:
		return s.raft.RemoveServer(id, 0, 0).Error() == nil
	}
}

// transfer starts at most one transfer to each peer in a term. One that times out can leave its
// request in the library's triggerDeferErrorCh. The next then blocks on that channel, for good if
// the term ends first, and the node refuses all requests whenever it leads again.
func (s *server) transfer(id raft.ServerID, address raft.ServerAddress) bool {
	term := s.raft.CurrentTerm()
	if previous, _ := s.transfers.Swap(id, term); previous == term && !*hastyTransfers {
		return false
	}
	err := s.raft.LeadershipTransferToServer(id, address).Error()
	if err == raft.ErrNotLeader || err == raft.ErrLeadershipTransferInProgress {
		s.transfers.CompareAndDelete(id, term) // It never started.
	}
	return err == nil
}

// leavesLaggingVoter tells whether a voter other than the target may have an older configuration.
// It would refuse its vote to nodes that are no voters there, which can deadlock the cluster.
func (s *server) leavesLaggingVoter(voters []string, target string) bool {
	// Find the latest change, or the entry with which this leader began its term.
	index := s.raft.LastIndex()
	var entry raft.Log
	for s.replica.log.GetLog(index, &entry) == nil && entry.Type != raft.LogConfiguration && entry.Type != raft.LogNoop {
		index--
	}
	return slices.ContainsFunc(voters, func(voter string) bool {
		return voter != target && voter != s.network.host.ID && !s.network.hasAcknowledged(voter, s.raft.CurrentTerm(), index)
	})
}

// StoreConfiguration makes the replica a raft.ConfigurationStore. Entry 1 has the first members.
func (r *replica) StoreConfiguration(index uint64, configuration raft.Configuration) {
	if index > 1 {
		r.report.Event("configure", Fields{"from": index, "members": votersOf(configuration)})
	}
}

// reportRestoredMembers reports the members with which the state machine restarts. The library
// calls StoreConfiguration again only for the changes after the snapshot.
func reportRestoredMembers(host *Host, disk *storage) {
	from, members := uint64(0), host.Members
	if len(disk.snapshots) > 0 && disk.snapshots[0].Meta.ConfigurationIndex > 1 {
		meta := disk.snapshots[0].Meta
		from, members = meta.ConfigurationIndex, votersOf(meta.Configuration)
	}
	host.Report.Event("configure", Fields{"from": from, "members": members})
}
