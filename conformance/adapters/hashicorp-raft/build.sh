#!/bin/sh
# Builds build/node from the files that a user would have: the Go starter, with these for its node.
set -e
cd "$(dirname "$0")"
rm -rf build
cp -R ../../starters/cluster/go/paxoscluster build
rm build/node.go
cp ./*.go build
cd build
go run ./repeatable build -buildvcs=false -o node .
