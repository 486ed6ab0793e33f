// What Windows does differently, tried with the installed package in the tutorial's project.

import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOnWindows, windowsPath } from './wine.mjs';

const PACKAGE = 'node_modules/paxcheck';
const ADAPTERS = `${PACKAGE}/conformance/adapters`;
const DRIVE = 'drive --timeout 60 --start-timeout 120';
const CRASH = `${DRIVE} --inputs "accept(1, x); crash and restart; prepare(2)"`;

const OPEN_JOURNAL = `import os, sys
sys.path.append("${PACKAGE}/conformance/starters/cluster/python/paxos-cluster")
from paxos_host import serve
from paxos_node import Node

def start(host):
    node = Node(host)
    node.journal = open(os.path.join(host.dir, "journal"), "ab")
    return node

if __name__ == "__main__":
    serve({"name": "journal", "caps": {"cluster": "alone" not in sys.argv}}, lambda host: start(host))
`;

const CASES = {
  'wildcards are expanded'({ folder, paxcheck }) {
    for (const name of ['run-1.ndjson', 'run-2.ndjson'])
      copyFileSync(join(folder, PACKAGE, 'docs/examples/run.ndjson'), join(folder, name));
    assert.match(paxcheck('check .\\run-*.ndjson', 1), /2 traces: 2 unsafe/);
  },

  'the command that init prints for a Python acceptor works'({ folder, paxcheck }) {
    const { next } = JSON.parse(paxcheck('init --template acceptor --language python --json'));
    assert.match(runOnWindows(folder, next.at(-1).replace(' drive ', ` ${CRASH} `)), /CONFORMS/);
  },

  'a traceback has plain line ends'({ paxcheck }) {
    assert.match(paxcheck(`${DRIVE} -- python -c 1/0`, 4), /division by zero\n/);
  },

  'a missing program is named'({ paxcheck }) {
    assert.match(paxcheck(`${DRIVE} -- missing`, 4), /"missing"[^]*not\s+found/);
  },

  'a crash reaches the program behind a launcher'({ read, write, paxcheck }) {
    const correct = read(`${ADAPTERS}/python/acceptor.py`).replace(
      '"crash": True',
      '"crash": False',
    );
    write('correct.py', correct);
    write('saves-at-exit.py', `${correct.replaceAll('        save()\n', '')}save()\n`);
    write('my launcher.cmd', '@python %*\r\n');
    for (const launcher of ['cmd /c python', '"my launcher"']) {
      assert.match(paxcheck(`${CRASH} -- ${launcher} correct.py`), /CONFORMS/);
      assert.match(
        paxcheck(`${CRASH} -- ${launcher} saves-at-exit.py`, 1),
        /promise-reports-highest-vote/,
      );
    }
  },

  'arguments stay text in a batch file'({ folder, read, write }) {
    const args = ['a b', '', 'ë', 'a&b|c', '^(x)', 'a b\\', '{"a":"b&c"}'];
    write('forward.cmd', '@node %*\r\n');
    write(
      'record.cjs',
      `require('fs').writeFileSync('args', JSON.stringify(process.argv.slice(2)))`,
    );
    // A script passes the arguments, so that no shell comes before paxcheck.
    const command = [
      `${PACKAGE}/dist/src/cli/main.js`,
      ...DRIVE.split(' '),
      '--',
      'forward',
      'record.cjs',
    ];
    write(
      'start.cjs',
      `require('child_process').spawnSync('node', ${JSON.stringify([...command, ...args])})`,
    );
    runOnWindows(folder, 'node start.cjs');
    assert.deepEqual(JSON.parse(read('args')), args);
  },

  'npx starts an adapter'({ paxcheck }) {
    const npx = `npx --call "node ${ADAPTERS}/javascript/acceptor.mjs"`;
    assert.match(paxcheck(`${CRASH} -- ${npx}`), /CONFORMS/);
  },

  'a node may keep a file open, with or without a process of its own'({ write, paxcheck }) {
    write('journal.py', OPEN_JOURNAL);
    const search = '--role cluster --threads 1 --max-schedules 1 --random-runs 1';
    for (const mode of ['shared', 'alone'])
      assert.match(paxcheck(`${DRIVE} ${search} -- python journal.py ${mode}`), /CONFORMS/);
  },

  "Maelstrom's pause is listed as untested"({ paxcheck }) {
    const options = '--maelstrom --out results --faults pause --time-limit 10 --start-timeout 120';
    assert.match(
      paxcheck(`drive ${options} -- node ${ADAPTERS}/maelstrom/caspaxos.mjs`),
      /pause\s+is\s+untested/,
    );
  },
};

/** @param {string} folder */
export function runCases(folder) {
  // The folder's name is not ASCII, like the temporary folder of many users.
  const temp = join(folder, 'temp');
  mkdirSync(temp);
  const program = `set "TEMP=${windowsPath(temp)}" && node ${PACKAGE}/dist/src/cli/main.js`;
  const project = {
    folder,
    read: (name) => readFileSync(join(folder, name), 'utf8'),
    write: (name, text) => writeFileSync(join(folder, name), text),
    paxcheck: (line, status) => runOnWindows(folder, `${program} ${line}`, status),
  };
  for (const [name, run] of Object.entries(CASES)) {
    try {
      run(project);
      assert.deepEqual(
        readdirSync(temp).filter((entry) => entry.startsWith('paxcheck-')),
        [],
      );
      console.log(`passed: ${name}`);
    } catch (error) {
      console.log(`FAIL ${name}: ${error.message}`);
      process.exitCode = 1;
    }
  }
}
