import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { AdapterProcess } from './driver.js';

const HELLO = { version: 1, implementation: { name: 'saves at exit' }, roles: ['acceptor'] };
const SAVES_AT_EXIT = `
  process.stdin.once('data', (line) =>
    console.log(JSON.stringify({ id: JSON.parse(line).id, ...${JSON.stringify(HELLO)} })));
  process.stdin.on('end', () => require('node:fs').writeFileSync(process.argv[1], ''));`;

async function startBehind(launcher: readonly string[]) {
  const folder = temporaryFolder();
  const savedFile = join(folder, 'saved');
  const command = [...launcher, process.execPath, '-e', SAVES_AT_EXIT, savedFile];
  const adapter = new AdapterProcess(command, { startTimeout: 60_000 });
  onTestFinished(async () => {
    await adapter.close();
  });
  const hello = await adapter.start();
  return { adapter, hello, hasSaved: () => existsSync(savedFile) };
}

// conformance/self-tests/windows has the launchers of Windows.
describe.runIf(process.platform === 'linux')('a kill', () => {
  test.each([
    ['sh', '-c', '"$@"; exit', 'sh'],
    ['sh', '-c', 'timeout 100 "$@"; exit', 'sh'],
    ['sh', '-c', 'timeout 100 "$@" | cat', 'sh'],
    ['sh', '-c', 'cat | timeout 100 "$@"', 'sh'],
    ['setsid', '--wait'],
  ])('lets no program save behind %s %s %s', async (...launcher) => {
    const { adapter, hasSaved } = await startBehind(launcher);
    adapter.startSpareProcess();
    await adapter.kill();
    await adapter.start();
    await setTimeout(300);
    expect(hasSaved()).toBe(false);
  });

  test('is known not to reach behind a relay', async () => {
    const relay = join(temporaryFolder(), 'ssh');
    writeFileSync(relay, '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
    expect((await startBehind([relay])).hello.relay).toBe('ssh');
    expect((await startBehind([])).hello.relay).toBeUndefined();
  });

  test('ends the test for good if it cannot reach the program', async () => {
    const { adapter, hasSaved } = await startBehind(['env', '-i', 'setsid', '--wait']);
    const survived = 'a process that it started is still running';
    await expect(adapter.kill()).rejects.toThrow(survived);
    await expect(adapter.restartAfterFailure()).rejects.toThrow(survived);
    await expect.poll(hasSaved, { timeout: 60_000 }).toBe(true);
  });
});
