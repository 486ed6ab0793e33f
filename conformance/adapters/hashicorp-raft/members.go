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
		return s.raft.LeadershipTransferToServer(id, address).Error() == nil
	case len(voters) <= minVoters:
		return false
	case command == "demote":
		return s.raft.DemoteVoter(id, 0, 0).Error() == nil
	default:
		return s.raft.RemoveServer(id, 0, 0).Error() == nil
	}
}

// StoreConfiguration makes the replica a raft.ConfigurationStore. Entry 1 has the first members.
func (r *replica) StoreConfiguration(index uint64, configuration raft.Configuration) {
	if index > 1 {
		r.report.Event("configure", Fields{"from": index, "members": votersOf(configuration)})
	}
}
