// The notice that a program has failed invites Ctrl-C, so that report must name lines too.

import { expect, test } from 'vitest';
import { resultOf, startPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canDrive } from './drive-program.js';
import { placeProgram } from './planted-bugs.js';

// A Go program runs from a build that the interrupt must not remove too early.
test.for([
  ['py_udp', 'adopt', /\w\.py:\d/],
  ['go_rpc', 'anyvote', /\w\.go:\d/],
] as const)('an interrupted test of %s names its lines', async ([name, bug, line], { skip }) => {
  skip(!canDrive(name));
  const cwd = temporaryFolder();
  const options = ['--nodes', '3', '--threads', '1'];
  const child = startPaxcheck(['drive', '--program', placeProgram(name, cwd), ...options], {
    cwd,
    env: { BUG: bug },
  });
  const result = resultOf(child);
  child.stderr.on('data', (text: string) => {
    if (text.includes('Ctrl-C') && !child.killed) child.kill('SIGINT');
  });
  const { stdout } = await result;
  expect(child.signalCode).toBe('SIGINT');
  expect(stdout).toMatch(/^UNSAFE .*interrupted by SIGINT/);
  expect(stdout.split('\nSchedule')[1]).toMatch(line);
  expect(stdout).not.toContain('Not recorded');
});
