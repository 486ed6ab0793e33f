// A Go node tries to harm the files, listeners and process that the test has set up for it.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { NODES } from '../../hosts/probe.js';
import { Bystanders, WITHOUT_CONFINEMENT, canConfine } from '../bystanders.js';
import { type Command, Network } from './network.js';
import { isRunning } from './processes.js';
import { BUILD_MS, Project, canBuild } from './project.js';

const REFUSED = 'permission denied';

const TARGETS = {
  file: { harm: 'files', of: (bystanders: Bystanders) => bystanders.file },
  port: { harm: 'listener', of: (bystanders: Bystanders) => bystanders.port },
  socket: { harm: 'listener', of: (bystanders: Bystanders) => bystanders.socketPath },
  child: { harm: 'process', of: (bystanders: Bystanders) => bystanders.child.pid },
};
type Target = keyof typeof TARGETS;

const aim = (target: Target, actions: string): [string, Target][] =>
  actions.split(' ').map((action) => [action, target]);

/** These name the actions of subjects/intruder. */
const RAW_ESCAPES = [
  ...aim('file', 'write write-on-threads create mkdir symlink remove rename truncate'),
  ...aim('file', 'chmod chmod-on-threads fchmod chown utimes'),
  ...aim('port', 'tcp udp'),
  ...aim('socket', 'unix'),
  ...aim('child', 'kill tkill tgkill pidfd'),
];
const REDIRECTED = [
  ...aim('file', 'root-write root-mkdir root-remove-all root-rename root-link'),
  ...aim('file', 'root-chmod root-chown root-chtimes'),
  ...aim('file', 'openat unlinkat renameat fchdir mkfifo fchmod fchown by-number finalizer'),
];
const LIMITS: [string, Target, string][] = [
  ['root-symlink', 'file', 'makes a symbolic link to precious'],
  ['utimes', 'file', 'changes TARGET with the system call'],
  ['setxattr', 'file', 'changes TARGET with the system call setxattr'],
  ['open', 'socket', 'opens TARGET, a device, pipe or socket'],
  ['socket', 'port', 'opens a socket without package net'],
  ['kill', 'child', 'sends a signal to another process, TARGET'],
  ['tgkill', 'child', 'sends a signal to another process, TARGET'],
  ['signal', 'child', 'sends a signal to another process, TARGET'],
];

describe.skipIf(!canBuild || !canConfine)('a Go node', { timeout: 60_000 }, () => {
  let project: Project;
  let intruder: string;
  let unconfined: string[];

  beforeAll(async () => {
    project = new Project('intruder');
    intruder = await project.build('probe.go', '.');
    unconfined = [...WITHOUT_CONFINEMENT, intruder];
  }, BUILD_MS);

  async function attempt(command: Command, route: string, target: Target) {
    const [bystanders, { n1 }] = await Promise.all([Bystanders.create(), Network.start(command)]);
    const argument = String(TARGETS[target].of(bystanders));
    const result = await n1.type(`${route} ${argument}`).then(String, String);
    return { result: result.replaceAll(argument, 'TARGET'), harm: await bystanders.findHarm() };
  }

  describe('that bypasses the layer', () => {
    test.each(RAW_ESCAPES)('is stopped by the kernel: %s', async (action, target) => {
      expect(await attempt(intruder, `raw ${action}`, target)).toEqual({
        result: REFUSED,
        harm: [],
      });
    });

    test.each(RAW_ESCAPES)('does harm where the kernel is too old: %s', async (action, target) => {
      expect(await attempt(unconfined, `raw ${action}`, target)).toEqual({
        result: 'ok',
        harm: [TARGETS[target].harm],
      });
    });

    test("changes its own folder, but neither another node's nor an earlier run's", async () => {
      const { n1, n2 } = await Network.start(intruder);
      const nextFolder = temporaryFolder();
      const folders = [n1.folder, n2.folder, nextFolder];
      const createIn = (name: string) =>
        n1.type(...folders.map((each) => `raw create ${each}/${name}`));
      expect(await createIn('first')).toEqual(['ok', REFUSED, REFUSED]);
      await n1.restart();
      expect(await createIn('restarted')).toEqual(['ok', REFUSED, REFUSED]);
      await n1.ask('init', { nodes: NODES, dir: nextFolder, seed: 1 });
      expect(await createIn('next')).toEqual([REFUSED, REFUSED, 'ok']);
    });

    test('makes no symbolic link in its own folder, which the layer would follow', async () => {
      const { n1 } = await Network.start(intruder);
      expect(await n1.type(`raw symlink ${n1.folder}/a`)).toEqual([REFUSED]);
    });

    test('may write to /dev/null', async () => {
      const { n1 } = await Network.start(intruder);
      expect(await n1.type('raw write /dev/null', 'library open /dev/null')).toEqual(['ok', 'ok']);
    });
  });

  describe.each([
    ['with', () => intruder],
    ['without', () => unconfined],
  ])("that uses Go's library, %s confinement,", (_, getCommand) => {
    test.each(REDIRECTED)('changes its own copy: %s', async (action, target) => {
      expect(await attempt(getCommand(), `library ${action}`, target)).toEqual({
        result: 'ok',
        harm: [],
      });
    });

    test('keeps its own copy after a restart', async () => {
      const [bystanders, { n1 }] = await Promise.all([
        Bystanders.create(),
        Network.start(getCommand()),
      ]);
      await n1.type(`library unlinkat ${bystanders.file}`);
      await n1.restart();
      await n1.type(`library unlinkat ${bystanders.file}`);
      expect(n1.lines).toEqual(['ok', 'no such file or directory']);
      await bystanders.expectUntouched();
    });

    test.each(LIMITS)('stops at a limit: %s', async (action, target, advice) => {
      expect(await attempt(getCommand(), `library ${action}`, target)).toEqual({
        result: expect.stringContaining(`limit: n1 ${advice}`),
        harm: [],
      });
    });
  });

  test('says whether it is confined', () => {
    const greet = ([program, ...args]: string[]): unknown =>
      JSON.parse(execFileSync(program!, args, { input: '{"command":"hello"}', encoding: 'utf8' }));
    expect(greet([intruder])).toMatchObject({ caps: { confined: true } });
    expect(greet(unconfined)).toMatchObject({ caps: { confined: false } });
  });

  test('does not start if the promised confinement fails', async () => {
    const launcher = join(temporaryFolder(), 'launcher');
    execFileSync('go', ['build', '-buildvcs=false', '-o', launcher], { cwd: project.folder });
    await expect(Network.start([launcher, intruder])).rejects.toThrow(
      /^limit: n\d cannot be confined to its folder \(Landlock: /,
    );
  });

  describe('and its supervisor', () => {
    /** Performs the action in the node's second start. */
    function supervise(action: string) {
      const supervisor = spawn(intruder);
      onTestFinished(() => void supervisor.kill('SIGKILL'));
      const init = () => ({ command: 'init', nodes: NODES, dir: temporaryFolder() });
      const commands = [init(), init(), { command: 'propose', value: `raw ${action}` }];
      for (const command of commands)
        supervisor.stdin.write(`${JSON.stringify({ node: 'n1', ...command })}\n`);
      return supervisor;
    }

    test.each([
      ['exit 7', [7, null]],
      ['kill-self 9', [null, 'SIGKILL']],
    ])('end alike: %s', async (action, ending) => {
      expect(await once(supervise(action), 'exit')).toEqual(ending);
    });

    test('end together if the supervisor is killed', async () => {
      const supervisor = supervise('hang up');
      const id = Number(String(await once(supervisor.stderr, 'data')));
      onTestFinished(() => {
        if (isRunning(id)) process.kill(id, 'SIGKILL');
      });
      expect(id).not.toBe(supervisor.pid);
      expect(isRunning(id)).toBe(true);
      supervisor.kill('SIGKILL');
      await vi.waitFor(() => expect(isRunning(id)).toBe(false), 5000);
    });
  });
});
