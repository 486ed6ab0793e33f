# The record of passed steps, from which `.ci/run --full` resumes. It is kept in Git's folder, with
# one file for each state of the working tree.

record=
resumes=false

# Prints a hash of the files that Git does not ignore, and of the variables that choose samples.
hash_tree() {
  local index tree
  index=$(mktemp "$work/index.XXXXXX")
  cp -p "$(git rev-parse --git-path index)" "$index" &&
    tree=$(export GIT_INDEX_FILE=$index && git add --all && git write-tree) &&
    echo "$tree $sample_settings" | git hash-object --stdin
}

# open_record [--resume]: records each step's result from here on.
open_record() {
  local folder
  sample_settings=$(env | grep '^PAXCHECK_' | sort)
  # In a copy that another repository ignores, the hash would not follow the files.
  if ! git ls-files --error-unmatch .ci/run >/dev/null 2>&1 || ! tree_hash=$(hash_tree); then
    echo 'This is not a git checkout, so passed steps are not recorded.'
    return
  fi
  folder=$(cd "$(git rev-parse --git-common-dir)" && pwd)/paxcheck/ci
  mkdir -p "$folder" && touch "$folder/$tree_hash" || return
  record=$folder/$tree_hash
  if [ "${1:-}" = --resume ]; then resumes=true; fi
}

# record_step NAME RESULT SECONDS: a result does not count if the files have changed during the run.
record_step() {
  if [ -n "$record" ] && [ "$(hash_tree)" = "$tree_hash" ]; then
    echo "$2 $3 $1" >>"$record"
  fi
}

# recorded_seconds NAME: prints the time of the step's last run if that passed, and fails otherwise.
recorded_seconds() {
  local result seconds name last=
  $resumes || return 1
  while read -r result seconds name; do
    if [ "$name" = "$1" ]; then last="$result $seconds"; fi
  done <"$record"
  [[ $last == 'passed '* ]] && echo "${last#* }"
}

# always STEP...: a step that is never taken from the record, because later steps need its files.
always() {
  resumes=false "$@"
}
