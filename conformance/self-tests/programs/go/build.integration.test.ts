// What becomes of a build that cannot finish.

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { isRunning } from './processes.js';
import { BUILD_MS, Project, canBuild } from './project.js';

const WAIT_MS = 30_000;

function writeScript(name: string, body: string): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return path;
}

describe.skipIf(!canBuild || process.platform !== 'linux')(
  'a Go build',
  { timeout: 60_000 },
  () => {
    const repeatable = join(temporaryFolder(), 'repeatable');
    const BUILD = [repeatable, 'program', '-o', 'node', './sample'];
    let cwd: string;
    let goCache: string;

    beforeAll(() => {
      cwd = join(new Project('probe').folder, 'paxosprogram');
      execFileSync('go', ['build', '-buildvcs=false', '-o', repeatable, './repeatable'], { cwd });
      goCache = execFileSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).trim();
    }, BUILD_MS);

    /** Returns once the build waits for a compiler that never ends. */
    async function startEndlessBuild([program, ...args]: string[] = BUILD) {
      const [cache, temporary] = [temporaryFolder(), temporaryFolder()];
      const idsFile = join(temporaryFolder(), 'ids');
      const compiler = writeScript('compiler', `echo $$ >>${idsFile}; exec sleep 600`);
      const env = { ...process.env, GOCACHE: goCache, XDG_CACHE_HOME: cache, TMPDIR: temporary };
      const build = spawn(program!, args, {
        cwd,
        env: { ...env, GOFLAGS: `-toolexec=${compiler}` },
        detached: true,
        stdio: 'ignore',
      });
      const listCompilers = () =>
        readFileSync(idsFile, 'utf8').trim().split('\n').map(Number).filter(isRunning);
      onTestFinished(() => {
        if (listCompilers().length > 0) process.kill(-build.pid!, 'SIGKILL');
      });
      await vi.waitFor(() => expect(listCompilers()).not.toEqual([]), WAIT_MS);
      const listFolders = () =>
        [temporary, `${cache}/paxcheck/builds`].flatMap((each) => readdirSync(each));
      const runFailingBuild = () =>
        expect(
          spawnSync(repeatable, ['program', '-adapter=missing', './sample'], { cwd, env }).status,
        ).toBe(1);
      expect(listFolders()).toHaveLength(1);
      return { build, listCompilers, listFolders, runFailingBuild };
    }

    test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)('cleans up after %s', async (signal) => {
      const { build, listCompilers, listFolders } = await startEndlessBuild();
      build.kill(signal);
      expect(await once(build, 'exit')).toEqual([1, null]);
      expect(listFolders()).toEqual([]);
      await vi.waitFor(() => expect(listCompilers()).toEqual([]));
    });

    test('cleans up if the command that has started it dies', async () => {
      const { build, listCompilers, listFolders } = await startEndlessBuild([
        'sh',
        '-c',
        '"$@"; exit',
        'sh',
        ...BUILD,
      ]);
      build.kill('SIGKILL');
      await vi.waitFor(() => expect([...listFolders(), ...listCompilers()]).toEqual([]), WAIT_MS);
    });

    test("removes a killed build's folder, but not a running one's", async () => {
      const { build, listFolders, runFailingBuild } = await startEndlessBuild();
      runFailingBuild();
      expect(listFolders()).toHaveLength(1);
      process.kill(-build.pid!, 'SIGKILL');
      await once(build, 'exit');
      runFailingBuild();
      expect(listFolders()).toEqual([]);
    });

    test('names a Go that is too old', () => {
      const settings = { GOROOT: '/missing', GOVERSION: 'go1.25.3', GOMODCACHE: '/modules' };
      const oldGo = writeScript('go', `echo '${JSON.stringify(settings)}'`);
      const env = { PATH: join(oldGo, '..'), XDG_CACHE_HOME: temporaryFolder() };
      const { stderr } = spawnSync(repeatable, BUILD.slice(1), { cwd, env, encoding: 'utf8' });
      expect(stderr).toContain('needs go1.26 or later, but this is go1.25.3');
    });
  },
);
