#!/bin/sh
# Builds the adapter as build/node. The build with undone fixes shares build/target.
set -eu
cargo build --quiet --locked --target-dir build/target
cp -f build/target/debug/tikv-raft-node build/node
