#!/bin/sh
# Usage: sh build.sh RELEASE. Builds the adapter for that release of omnipaxos as build/RELEASE.
set -eu
case $1 in
  0.2.[012]) features=old-api,omnipaxos/batch_accept ;;
  *) features= ;;
esac
# A lock file holds only one 0.2 release, so a copy selects the release and keeps the other versions.
mkdir -p build/source
cp Cargo.lock build/source
sed 's|"src/|"../../src/|' Cargo.toml >build/source/Cargo.toml
cd build/source
cargo update --quiet omnipaxos --precise "$1"
cargo build --quiet --locked --target-dir ../target --features "$features"
cp -f ../target/debug/omnipaxos-node "../$1"
