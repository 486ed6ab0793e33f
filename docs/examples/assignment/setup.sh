#!/bin/sh
# Creates the folder paxos-assignment for docs/guides/assignment.md.
set -eu

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

# Shows a command's output only if it fails. Standard input may hold the rest of this script.
quietly() {
  output=$("$@" 2>&1 </dev/null) || fail "The set-up failed at: $*
$output
Delete the folder paxos-assignment before you try again."
}

[ -f "${1-}" ] || fail "Give the path of paxcheck's archive: sh setup.sh paxcheck-VERSION.tgz"
[ ! -e paxos-assignment ] || fail 'paxos-assignment already exists. To start again, rename it.'
case $1 in
  /*) archive=$1 ;;
  *) archive=../$1 ;;
esac

mkdir paxos-assignment
cd ./paxos-assignment
quietly npm init --yes
quietly npm install --save-dev "$archive"
quietly npx --no paxcheck init --template cluster --language python --ci none
quietly npx --no paxcheck init --vectors --language python --ci none

# The skeleton and its adapters replace the starters' implementations of Paxos.
files=node_modules/paxcheck/docs/examples/assignment
cp "$files/paxos.py" .
cp "$files/paxos_node.py" paxos-cluster/
cp "$files/paxos_adapter.py" tests/paxos_vectors/
cp "$files/replay_roles.py" tests/paxos_vectors/test_paxos_vectors.py
rm tests/paxos_vectors/paxos_example.py

echo 'Created paxos-assignment. Write your solution in its file paxos.py.'
