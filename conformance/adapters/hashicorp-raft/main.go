// Connects hashicorp/raft to the cluster host, through its public interfaces alone. It reports what
// an application sees: applied commands, snapshots and replies. Your part is machine.go.
package main

import (
	"flag"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

var (
	fastHeartbeats = flag.Bool("fast-heartbeats", false, "handle heartbeats outside the main loop, as NetworkTransport does")
	verifyLeader   = flag.Bool("verify-leader", false, "confirm reads with VerifyLeader, after one Barrier in each term")
	compacts       = flag.Bool("compact", false, "trim the log, so that lagging followers install snapshots")
	operated       = flag.Bool("commands", false, "change members and transfer leadership")
	hastyRemovals  = flag.Bool("hasty-removals", false, "with -commands, remove or demote a voter even while another one lags")
	hastyTransfers = flag.Bool("hasty-transfers", false, "with -commands, retry a failed transfer of leadership in the same term")
	showsLog       = flag.Bool("log", false, "print the library's log")
)

func main() {
	flag.Parse()
	options := Options{
		Name:     "hashicorp-raft",
		Profiles: []string{"whole-log"},
		Complete: []string{"applied", "executed", "skipped", "returned"},
		Caps:     Fields{"requests": true, "reads": true},
		// TCP repeats nothing, but the calls on a pool of connections can overtake each other.
		Hello: Fields{"links": Fields{"once": true}},
	}
	if *operated {
		options.Complete = append(options.Complete, "configure")
		options.Hello["commands"] = commands
		options.Hello["spares"] = 1
		options.Hello["activation"] = "commit" // A state machine hears only of committed changes.
	}
	Serve(options, startServer)
}

func configFor(host *Host) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(host.ID)
	config.LogOutput, config.LogLevel = io.Discard, "off"
	if *showsLog {
		config.LogOutput, config.LogLevel = os.Stderr, "info"
	}
	config.ShutdownOnRemove = false // A removed leader may be added again.
	// With these sizes, short runs reach partial appends and snapshots.
	config.MaxAppendEntries = Choose(host, "MaxAppendEntries", 2, 1, 64)
	config.SnapshotThreshold = Choose[uint64](host, "SnapshotThreshold", 6, 1, 3)
	config.SnapshotInterval = 500 * time.Millisecond
	if *compacts {
		config.TrailingLogs = Choose[uint64](host, "TrailingLogs", 2, 0)
	}
	config.BatchApplyCh = Choose(host, "BatchApplyCh", false, true)
	config.PreVoteDisabled = Choose(host, "PreVoteDisabled of "+host.ID, false, true) // Nodes differ during an upgrade.
	config.CommitTimeout = Choose[time.Duration](host, "CommitTimeout in ms", 50, 500) * time.Millisecond
	config.LeaderLeaseTimeout = Choose[time.Duration](host, "LeaderLeaseTimeout in ms", 500, 1000) * time.Millisecond
	return config
}

type server struct {
	report      Reporter
	raft        *raft.Raft
	replica     *replica
	network     *transport
	barrierTerm uint64
	transfers   sync.Map // the term of the latest transfer to each peer
}

func startServer(host *Host) Node {
	config, disk, network := configFor(host), openStorage(host.Disk), newTransport(host)
	hasState, err := raft.HasExistingState(disk, disk, disk)
	panicOnError(err)
	if !hasState && slices.Contains(host.Members, host.ID) {
		var members raft.Configuration
		for _, id := range host.Members {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		}
		panicOnError(raft.BootstrapCluster(config, disk, disk, disk, network, members))
	}
	s := &server{report: host.Report, replica: newReplica(host, disk), network: network}
	s.raft, err = raft.NewRaft(config, s.replica, disk, disk, disk, network)
	panicOnError(err)
	if hasState && *operated {
		reportRestoredMembers(host, disk)
	}
	return Node{OnCall: network.answer, OnRequest: s.serve, OnCommand: s.operate, OnDisplay: s.display}
}

func (s *server) serve(request Request) {
	if request.Does == "read" {
		if s.confirmRead() {
			s.report.Read(request.Op, s.replica.Index)
		}
		return
	}
	value := request.Value.(string)
	entry := raft.Log{Data: commandFor(value), Extensions: encodeJSON(requestTag{request.Op, value})}
	switch result := s.raft.ApplyLog(entry, 0); result.Error() {
	case nil:
		s.report.Slot(result.Response().(int)).Returned(request.Op)
	case raft.ErrNotLeader:
		s.report.Event("failed", Fields{"op": request.Op})
	default:
		s.report.Event("unknown", Fields{"op": request.Op})
	}
}

func (s *server) confirmRead() bool {
	term := s.raft.CurrentTerm()
	if *verifyLeader && term == s.barrierTerm {
		return s.raft.VerifyLeader().Error() == nil && s.raft.CurrentTerm() == term
	}
	if s.raft.Barrier(0).Error() != nil {
		return false
	}
	s.barrierTerm = term
	return true
}

func (s *server) display() any {
	return Fields{"role": s.raft.State().String(), "term": s.raft.CurrentTerm(), "commit": s.raft.CommitIndex()}
}
