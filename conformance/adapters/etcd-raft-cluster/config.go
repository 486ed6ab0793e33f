package main

import (
	"encoding/json"
	"io"
	"log"

	"go.etcd.io/raft/v3"
)

func configFor(host *Host) *raft.Config {
	messageSizes, readySizes := []uint64{32, 1, 1024}, []uint64{0, 1024}
	if *operated {
		// By default, entries can then arrive faster than they are applied.
		messageSizes, readySizes = []uint64{1024, 1, 32}, []uint64{1, 1024}
	}
	config := &raft.Config{
		ID:                        number(host.ID),
		ElectionTick:              5,
		HeartbeatTick:             1,
		MaxSizePerMsg:             Choose(host, "MaxSizePerMsg", messageSizes...),
		MaxCommittedSizePerReady:  Choose(host, "MaxCommittedSizePerReady", readySizes...),
		MaxUncommittedEntriesSize: Choose[uint64](host, "MaxUncommittedEntriesSize", 0, 16, 64),
		MaxInflightMsgs:           Choose(host, "MaxInflightMsgs", 8, 1, 2),
		CheckQuorum:               *leased || Choose(host, "CheckQuorum", *advised, !*advised),
		PreVote:                   Choose(host, "PreVote of "+host.ID, *advised, !*advised), // Nodes differ during an upgrade.
		DisableProposalForwarding: Choose(host, "DisableProposalForwarding", false, true),
		Logger:                    &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if *leased {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	// Release 3.4 lacks these fields, and ignores them.
	must(0, json.Unmarshal(encodeJSON(object{
		"StepDownOnRemoval": *advised,
		"MaxInflightBytes":  Choose[uint64](host, "MaxInflightBytes, in messages", 0, 1, 2) * config.MaxSizePerMsg,
	}), config))
	return config
}
