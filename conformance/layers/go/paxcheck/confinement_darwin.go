//go:build paxcheck

package paxcheck

func isConfined() bool { return false }

func confine(string) error { return nil }

func superviseStarts() {}
