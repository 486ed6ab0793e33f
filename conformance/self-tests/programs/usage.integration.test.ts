// What `paxcheck drive --program` refuses before it can test a node.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canRunPrograms } from './python/layer.js';

const FILES = {
  'adapter.py': 'serve_program()',
  'adapter.rb': 'serve_program',
  'node.py': 'open("has-run", "w")',
  'node.go': 'package main',
};

function drive(words: string, files: Record<string, string> = {}) {
  const cwd = temporaryFolder();
  for (const [name, text] of Object.entries({ ...FILES, ...files }))
    writeFileSync(join(cwd, name), text, { mode: 0o755 });
  const args = ['drive', '--program', ...words.split(' ')];
  const { status, stdout, stderr } = runPaxcheck(args, { cwd, env: { PATH: cwd } });
  expect(existsSync(join(cwd, 'has-run'))).toBe(false);
  return { status, message: (stdout + stderr).replaceAll(/\s+/g, ' ') };
}

describe.skipIf(process.platform === 'win32')('--program', () => {
  test.each([
    ['missing.py', /There is no file missing\.py.*init --template program/],
    ['.', /There is no file \./],
    ['adapter.rb', /ends in none of \.py, \.go, \.java, \.ts.*--template cluster/],
    ['node.py', /node\.py is no adapter, because it does not use serve_program/],
    ['node.go', /node\.go is no adapter, because it does not use ServeProgram/],
    ['adapter.py -- python3 node.py', /Both --program and a command were given/],
    ['adapter.py --module node.mjs', /Both --program and --module were given/],
    ['adapter.py --role leader', /cannot be used with --role leader/],
    ['adapter.py --role acceptor', /cannot be used with --role acceptor/],
    ['adapter.py --maelstrom', /--program.*--maelstrom|--maelstrom.*--program/],
    ['adapter.py --length 2', /--length/],
  ])('%s is a usage error', (words, message) => {
    expect(drive(words)).toEqual({ status: 64, message: expect.stringMatching(message) });
  });

  test.each(['', ' --role cluster', ' --role node'])('adapter.py%s looks for Python', (role) => {
    expect(drive(`adapter.py${role}`)).toEqual({
      status: 4,
      message: expect.stringMatching(/Cannot run python3.*Put Python 3\.9 or later on the path/),
    });
  });

  test.for(['exec("assert False")', '__import__("program").read()'])(
    'blames the program if on_step fails in %s',
    (call, { skip }) => {
      skip(!canRunPrograms);
      const cwd = temporaryFolder();
      const start = `def start(node):\n  node.on_request = print\n  node.on_step = lambda: ${call}`;
      const serve = 'serve_program({}, start, node_of=None)';
      writeFileSync(join(cwd, 'program.py'), 'def read():\n  return {}["chosen"]\n');
      writeFileSync(join(cwd, 'adapter.py'), `from paxos_program import *\n${start}\n${serve}\n`);
      const { stdout, stderr } = runPaxcheck(['drive', '--program=adapter.py'], { cwd });
      expect(stdout + stderr).toMatch(/AssertionError|KeyError/);
      expect(stdout + stderr).not.toContain('Fix that error in the adapter');
    },
  );

  test.for(['on_step = lambda: node.missing', 'on_request = lambda value: {}[value]'])(
    'blames the adapter for its mistake in %s',
    (handler, { skip }) => {
      skip(!canRunPrograms);
      const cwd = temporaryFolder();
      const start = `def start(node):\n  node.on_request = print\n  node.${handler}`;
      const serve = 'serve_program({}, start, node_of=None)';
      writeFileSync(join(cwd, 'adapter.py'), `from paxos_program import *\n${start}\n${serve}\n`);
      const { status, stdout, stderr } = runPaxcheck(['drive', '--program=adapter.py'], { cwd });
      expect([status, stdout]).toEqual([4, '']);
      expect(stderr).toMatch(/The adapter has failed with \w+Error.*adapter\.py", line 4/s);
    },
  );

  test('names a Python that refuses to run the layer', () => {
    const python3 = '#!/bin/sh\necho it is version 3.8.10 >&2; exit 1\n';
    expect(drive('adapter.py', { python3 })).toEqual({
      status: 4,
      message: expect.stringMatching(/Cannot use python3: it is version 3\.8\.10.*3\.9 or later/),
    });
  });
});
