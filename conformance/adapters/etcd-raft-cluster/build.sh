#!/bin/sh
# Usage: sh build.sh RELEASE. Builds the adapter for that release of etcd's raft as build/RELEASE.
set -eu
case $1 in
  3.4.*) library=go.etcd.io/etcd/raft ;;
  *) library=go.etcd.io/raft/v3 ;;
esac
mkdir -p "build/source-$1"
for file in ./*.go ../../starters/cluster/go/paxoscluster/host.go; do
  sed "s|go.etcd.io/raft/v3|$library|" "$file" >"build/source-$1/${file##*/}"
done
go build -buildvcs=false -modfile "raft-$1.mod" -tags "raft$1" -o "build/$1" "./build/source-$1"
