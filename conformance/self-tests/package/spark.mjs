// Lints the packaged Spark job, and runs it with PySpark in local mode on loopback.
// Usage: node conformance/self-tests/package/spark.mjs PAXCHECK PACKAGE_FOLDER. PAXCHECK is the path of an installed command.
// Python packages go into a temporary folder; SPARK_TOOLS names a folder that already has them.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const [paxcheck, packageFolder] = process.argv.slice(2).map((path) => resolve(path));
assert(
  packageFolder !== undefined,
  'Usage: node conformance/self-tests/package/spark.mjs PAXCHECK PACKAGE_FOLDER',
);

const tools = process.env.SPARK_TOOLS ?? newFolder();
// The versions are pinned, because new releases format and lint differently.
const install =
  process.env.SPARK_TOOLS === undefined
    ? `python3 -m pip install --no-compile --target "${tools}" pyspark~=4.3.0 ruff~=0.17.8 mypy~=2.5.0`
    : 'true';

/** `local[2,2]` runs two tasks at a time, and attempts each task twice. */
const SUBMIT_ARGUMENTS = [
  '--master local[2,2]',
  '--conf spark.ui.enabled=false',
  '--conf spark.driver.host=127.0.0.1',
  '--conf spark.driver.bindAddress=127.0.0.1',
  '--driver-java-options -XX:TieredStopAtLevel=1',
  'pyspark-shell',
].join(' ');

/** Starts paxcheck, but fails like a crashed Node process in the first attempt at shard 2. */
const FLAKY_PAXCHECK = `echo "$*" >> calls.txt
case "$*" in *"--shard 2/2"*) if mkdir failed-once; then printf '{"format":'; exit 1; fi ;; esac
exec "$PAXCHECK" "$@"`;

function createShell() {
  const shell = new UserShell(newFolder());
  shell.env = {
    ...shell.env,
    PAXCHECK: paxcheck,
    PACKAGE: packageFolder,
    JOB: join(packageFolder, 'conformance/spark/paxcheck_spark.py'),
    PYTHONPATH: tools,
    PYSPARK_PYTHON: 'python3',
    PYSPARK_SUBMIT_ARGS: SUBMIT_ARGUMENTS,
    SPARK_HOME: join(tools, 'pyspark'),
    SPARK_LOCAL_IP: '127.0.0.1',
    SPARK_LOCAL_DIRS: shell.folder,
  };
  writeFileSync(join(shell.folder, 'flaky.sh'), FLAKY_PAXCHECK);
  return shell;
}

function lint() {
  createShell().run(`cp "$JOB" "$PACKAGE/conformance/spark/pyproject.toml" .
    "$PYTHONPATH/bin/ruff" format --check paxcheck_spark.py
    "$PYTHONPATH/bin/ruff" check paxcheck_spark.py
    python3 -m mypy --strict paxcheck_spark.py`);
}

function splitSimulatedRuns() {
  const shell = createShell();
  shell.run(`python3 "$JOB" --out results --paxcheck 'sh flaky.sh' --shards 2 \\
    drive --role cluster --random-runs 10 --max-schedules 10 --max-kills 0 --actions 100 \\
    -- node "$PACKAGE/conformance/adapters/javascript/node.mjs"`);
  const attempts = readFileSync(join(shell.folder, 'calls.txt'), 'utf8').match(/--shard \S+/g);
  assert.deepEqual(attempts.sort(), ['--shard 1/2', '--shard 2/2', '--shard 2/2']);
  const merged = JSON.parse(shell.run('"$PAXCHECK" merge --json results'));
  assert.deepEqual(
    [merged.verdict, merged.complete, merged.reached.simulatedRuns],
    ['conforms', true, 10],
  );
}

/** An unsafe verdict must reach the exit code, and must not be retried. */
function checkFolders() {
  const shell = createShell();
  const output = shell.run(
    `mkdir good bad
    cp "$PACKAGE/traces/accepted/rule-agreement-kept.ndjson" good
    cp "$PACKAGE/traces/rejected/rule-agreement-broken.ndjson" bad
    python3 "$JOB" --out results --paxcheck 'sh flaky.sh' --folder good --folder bad check`,
    1,
  );
  assert.match(output, /2 traces: 1 conforms, 1 unsafe/);
  assert.deepEqual(readdirSync(join(shell.folder, 'results')).sort(), ['1.json', '2.json']);
  assert.equal(readFileSync(join(shell.folder, 'calls.txt'), 'utf8').match(/^check /gm).length, 2);
}

runIfInstalled('Spark job', `java -version && ${install}`, () => {
  lint();
  checkFolders();
  splitSimulatedRuns();
});
