/** The traces that commands write are valid under the schema, and need no repair of their header. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { MEMBERSHIP_MUTANTS } from '../../model/whole-log/membership-mutants.js';
import { runPaxcheck } from '../testing/cli.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { expectWholeRunTrace, invalidLinesOf } from '../testing/trace-schema.js';

const COUNTEREXAMPLE = 'traces/rejected/mutant-A2.ndjson';

/** Runs a command that ends with an option for its output file, and returns that file's text. */
function outputOf(command: string, ...inputs: string[]): string {
  const file = join(temporaryFolder(), 'output');
  runPaxcheck([...command.split(' '), file, ...inputs]);
  return readFileSync(file, 'utf8');
}

function expectNoHeaderAdvice(trace: string): void {
  expectWholeRunTrace(trace);
  const { status, stdout } = runPaxcheck(['check', '-'], { input: trace });
  expect(status).toBe(1);
  expect(stdout).not.toContain('header');
}

it.each(['A1', 'C4', 'M15', 'snapshot-unchosen', MEMBERSHIP_MUTANTS[0]!.id])(
  'explore saves a whole run of %s',
  (id) => expectNoHeaderAdvice(outputOf(`explore --threads 1 --mutant ${id} --save-trace`)),
);

it('shrink writes a whole run', () => {
  expectNoHeaderAdvice(outputOf('shrink -o', COUNTEREXAMPLE));
});

it("convert imports a model checker's states as a whole run", () => {
  const states = join(temporaryFolder(), 'run.itf.json');
  writeFileSync(states, outputOf('convert --to itf -o', COUNTEREXAMPLE));
  expectNoHeaderAdvice(outputOf('convert --to paxos-trace -o', states));
});

it.each([
  'convert --to paxos-trace conformance/self-tests/loggers/captures/pino-fields/paxos-correct.txt -o',
  'check docs/examples/paxos-logs --linearize',
  'check --map docs/examples/raft.yaml docs/examples/raft-logs --linearize',
])('%s writes valid lines', (command) => {
  expect(invalidLinesOf(outputOf(command))).toEqual([]);
});
