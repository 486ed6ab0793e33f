// What becomes of a build that cannot finish.

import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type CliResult, runPaxcheck, startPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { isRunning } from './processes.js';
import { BUILD_MS, Project, canBuild } from './project.js';

const WAIT_MS = 30_000;
const SHORT_TEST = ['drive', '--nodes=3', '--random-runs=1', '--max-schedules=0'];

function writeScript(name: string, body: string): string {
  const path = join(temporaryFolder(), name);
  writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return path;
}

function createProject(): Project {
  const project = new Project('go-rpc');
  project.addAdapter('go_rpc.go', 'paxos');
  return project;
}

const drive = (
  { folder }: Project,
  env: NodeJS.ProcessEnv = {},
  adapter = 'paxos/go_rpc.go',
): CliResult => runPaxcheck([...SHORT_TEST, '--program', adapter], { cwd: folder, env });

/** Returns the message, without the line breaks that depend on the terminal. */
function refusalOf({ status, stdout, stderr }: CliResult): string {
  expect(status).toBe(4);
  return (stdout + stderr).replaceAll(/\s+/g, ' ');
}

describe.skipIf(!canBuild || process.platform !== 'linux')(
  'a Go build',
  { timeout: BUILD_MS },
  () => {
    /** Go runs each tool through this script, which hangs if `condition` holds. */
    async function startEndlessBuild(condition: string) {
      const temporary = temporaryFolder();
      const idsFile = join(temporaryFolder(), 'ids');
      const compiler = writeScript(
        'compiler',
        `if ${condition}; then echo $$ >>${idsFile}; exec sleep 600; fi; exec "$@"`,
      );
      const paxcheck = startPaxcheck([...SHORT_TEST, '--program=paxos/go_rpc.go'], {
        cwd: createProject().folder,
        env: { TMPDIR: temporary, GOFLAGS: `-toolexec=${compiler}` },
      });
      const listCompilers = (): number[] =>
        existsSync(idsFile)
          ? readFileSync(idsFile, 'utf8').trim().split('\n').map(Number).filter(isRunning)
          : [];
      onTestFinished(() => {
        paxcheck.kill('SIGKILL');
        for (const id of listCompilers()) process.kill(id, 'SIGKILL');
      });
      await vi.waitFor(() => expect(listCompilers()).not.toEqual([]), 4 * WAIT_MS);
      const listFolders = (): string[] => readdirSync(temporary);
      expect(listFolders()).not.toEqual([]);
      return { paxcheck, listCompilers, listFolders };
    }

    describe.each([
      ['the builder', 'true'],
      ['the program', '[ "$GOTOOLCHAIN $CGO_ENABLED" = "local 0" ] && [ "${PWD##*/}" != builder ]'],
    ])('of %s', (_, condition) => {
      test.each(['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'] as const)(
        'leaves no compiler and no folder after %s',
        async (signal) => {
          const { paxcheck, listCompilers, listFolders } = await startEndlessBuild(condition);
          paxcheck.kill(signal);
          await once(paxcheck, 'exit');
          await vi.waitFor(
            () => expect([...listFolders(), ...listCompilers()]).toEqual([]),
            WAIT_MS,
          );
        },
      );
    });

    test.each([{}, { GO111MODULE: 'off' }])('leaves no folder after a pass with %j', (env) => {
      const temporary = temporaryFolder();
      const { stdout, stderr } = drive(createProject(), { ...env, TMPDIR: temporary });
      expect(stdout, stderr).toMatch(/^CONFORMS/);
      expect(readdirSync(temporary)).toEqual([]);
    });

    test('names a missing Go', () => {
      const PATH = temporaryFolder();
      symlinkSync('/usr/bin/env', join(PATH, 'env'));
      expect(refusalOf(drive(createProject(), { PATH }))).toMatch(
        /Go is missing.*Install Go 1\.26 or later/,
      );
    });

    // The complaints are those of Go 1.19, and of a Go 1.25 that may not fetch a newer one.
    test.each([
      'flag provided but not defined: -C',
      'go: go.mod requires go >= 1.26.0 (running go 1.25.3; GOTOOLCHAIN=local)',
    ])('names a Go that is too old: %s', (complaint) => {
      const oldGo = writeScript('go', `echo '${complaint}' >&2; exit 2`);
      const PATH = [dirname(oldGo), process.env.PATH].join(delimiter);
      const message = refusalOf(drive(createProject(), { PATH }));
      expect(message).toContain(`too old: ${complaint}`);
      expect(message).toContain('Install Go 1.26 or later');
    });

    test.each([
      ['func main() {} // ServeProgram', 'has no function paxcheckMain'],
      ['var count = 1\nfunc paxcheckMain() {} // ServeProgram', 'declare this one inside it'],
      ['func paxcheckMain() { ServeProgram() }', 'adapter.go:2: undefined: ServeProgram'],
    ])('refuses the adapter %j', (code, advice) => {
      const project = new Project('go-rpc');
      const adapter = project.write('paxos/adapter.go', `package paxos\n${code}\n`);
      expect(refusalOf(drive(project, {}, adapter))).toContain(advice);
    });

    test("shows a compile error with the program's own file and line", () => {
      const project = createProject();
      project.write('paxos/broken.go', 'package paxos\n\nvar quorum int = "two"\n');
      const message = refusalOf(drive(project));
      expect(message).toMatch(
        /cannot be built with its adapter.*broken\.go:3:\d+: cannot use "two"/,
      );
      expect(message).not.toMatch(/exit status|Install Go/);
    });

    test('says how to leave out a second program of the folder', () => {
      const project = new Project('go-store');
      project.addAdapter('go_store.go', '.');
      const client = 'package main\n\nfunc main() {}\n';
      project.write('client.go', client);
      const message = refusalOf(drive(project, {}, 'go_store.go'));
      expect(message).toMatch(/main in each of client\.go, main\.go.*"\/\/go:build ignore"/);
      expect(message).not.toMatch(/adapter/i);
      project.write('client.go', `//go:build ignore\n${client}`);
      expect(drive(project, {}, 'go_store.go').stdout).toMatch(/^(CONFORMS|INCONCLUSIVE)/);
    });

    test("refuses cgo in the program's own module", () => {
      const project = createProject();
      project.write('paxos/native.go', 'package paxos\n\nimport "C"\n');
      expect(refusalOf(drive(project))).toContain('/paxos uses cgo');
    });

    test('warns of a dependency that loses its cgo', () => {
      const project = createProject();
      const module = readFileSync(join(project.folder, 'go.mod'), 'utf8');
      project.write('go.mod', `${module}require native v0.0.0\nreplace native => ./native\n`);
      project.write('native/go.mod', 'module native\n');
      project.write('native/fast.go', 'package native\n\nimport "C"\n');
      project.write('native/plain.go', 'package native\n');
      project.write('paxos/uses.go', 'package paxos\n\nimport _ "native"\n');
      const { stdout, stderr } = drive(project);
      expect(stdout, stderr).toMatch(/^CONFORMS/);
      expect(stderr).toMatch(/native uses cgo.*built without/s);
    });
  },
);
