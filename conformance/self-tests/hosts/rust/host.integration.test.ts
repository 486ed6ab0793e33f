// Rust nodes that use statics, run by paxcheck itself.

import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { driveEditedStarter } from '../edited-starter.js';
import { type Edit, findLanguages } from '../languages.js';

const rust = findLanguages(['rust'])[0]!;
const isInstalled = spawnSync('bash', ['-c', rust.requires]).status === 0;

const folder = temporaryFolder();

const MANIFEST = `[package]
name = "example"
version = "0.0.0"
edition = "2018"
[dev-dependencies]
serde_json = "1"
`;
const BUILD =
  'cargo build --quiet --examples --target-dir target && cp target/debug/examples/paxos_node node.exe';

const drive = (...edits: Edit[]) =>
  driveEditedStarter(rust, folder, BUILD, [
    { file: 'Cargo.toml', from: '', to: MANIFEST },
    ...edits,
  ]);

const MAIN = 'examples/paxos_node/main.rs';
const STATIC_ID: Edit = {
  file: MAIN,
  from: '|_host| node::PaxosNode::default()',
  to: `|host| {
    static ID: std::sync::OnceLock<String> = std::sync::OnceLock::new();
    assert_eq!(ID.get_or_init(|| host.id.clone()), &host.id);
    node::PaxosNode::default()
  }`,
};

describe.skipIf(!isInstalled)('the Rust host', { timeout: 300_000 }, () => {
  test('names the option, and blames no node, if a static keeps a node from starting', () => {
    const { status, stdout, stderr } = drive(STATIC_ID);
    expect(stdout + stderr).toMatch(/"cluster":\s+false/);
    expect(stdout + stderr).not.toContain('Fix');
    expect(status).toBe(4);
  });

  test('runs statics in one process per node', () => {
    const option = { file: MAIN, from: '"name"', to: '"caps": {"cluster": false}, "name"' };
    expect(drive(STATIC_ID, option)).toMatchObject({ status: 0 });
  });

  test('lets a node propose a value of its own', () => {
    const result = drive({
      file: 'examples/paxos_node/node.rs',
      from: 'self.request = request.value;',
      to: 'drop(request); self.request = json!(host.id); host.report().propose(&self.request);',
    });
    expect(result).toMatchObject({ status: 0 });
  });
});

describe.skipIf(!isInstalled)('a node with tokio tasks', { timeout: 300_000 }, () => {
  function driveAsync(...edits: (Omit<Edit, 'file'> & Partial<Edit>)[]) {
    cpSync(rust.probeFolder, folder, { recursive: true });
    return driveEditedStarter(
      rust,
      folder,
      'cargo build --quiet --bin async-node --target-dir target && cp target/debug/async-node node.exe',
      edits.map((edit) => ({ file: 'async_node.rs', ...edit })),
    );
  }

  test('conforms and is deterministic', () => {
    const { stdout } = driveAsync();
    expect(stdout).toMatch(/^CONFORMS/);
    expect(stdout).not.toContain('not deterministic');
  });

  test('is unsafe without its syncs', () =>
    expect(driveAsync({ from: 'host.disk.sync();', to: '' }).stdout).toMatch(/^UNSAFE/));

  test('blames a later node for a panic of its own at its start', () => {
    const to = 'assert!(host.id != "n2", "planted"); tasks::start';
    const { stdout, stderr } = driveAsync({ from: 'tasks::start', to });
    expect(stdout + stderr).toContain('planted');
    expect(stdout + stderr).not.toContain('limit of the host');
  });

  test.each([
    ['block_in_place(|| ())', 'forbids'],
    ['spawn_blocking(|| loop { std::thread::park() })', 'paused'],
  ])('gives advice, and blames no node, for %s', (call, advice) => {
    const { stdout, stderr, status } = driveAsync({
      from: 'let mut votes',
      to: `tokio::task::${call}; let mut votes`,
    });
    expect(stderr).toContain(advice);
    expect(stdout).not.toContain('FAILED');
    expect(status).toBe(4);
  });

  const DRIFT = { from: '"complete"', to: '"clocks": {"drift": 0.1}, "complete"' };

  test('with a bound on drift, ends a blocking task within its step', () => {
    const { stdout } = driveAsync(DRIFT, {
      from: 'let mut votes',
      to: `let start = tokio::time::Instant::now();
        tokio::task::spawn_blocking(|| std::thread::sleep(Duration::from_millis(2))).await.unwrap();
        assert!(start.elapsed().is_zero());
        let mut votes`,
    });
    expect(stdout).toMatch(/^CONFORMS/);
  });

  test('with a bound on drift, is refused if only host.rs was updated', () => {
    const file = 'examples/paxos_node/tasks.rs';
    const { stderr } = driveAsync(DRIFT, { file, from: 'host.has_exact_tasks = true;', to: '' });
    expect(stderr).toMatch(/tasks.rs\s+is\s+too\s+old/);
  });

  test('fails if a blocking task panics that nobody awaits', () => {
    const { stdout } = driveAsync({
      from: 'let mut votes',
      to: 'tokio::task::spawn_blocking(|| panic!("planted")); let mut votes',
    });
    expect(stdout).toMatch(/^FAILED[^]*planted/);
  });

  test('fails if a task panics that nobody awaits', () => {
    const { stdout, status } = driveAsync({
      from: 'let mut votes',
      to: 'tokio::spawn(async { sleep(TIMEOUT).await; panic!("planted") }); let mut votes',
    });
    expect(stdout).toMatch(/^FAILED.*planted/);
    expect(status).toBe(4);
  });
});
