// Go skips a folder that has its own go.mod. This file therefore hides the adapters and starters
// from `go build ./...` in a project that has paxcheck in node_modules.
module paxcheck

go 1.21
