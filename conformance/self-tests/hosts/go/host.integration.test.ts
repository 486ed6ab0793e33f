// Go nodes that use package variables, run by paxcheck itself.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { driveEditedStarter } from '../edited-starter.js';
import { type Edit, findLanguages } from '../languages.js';

const go = findLanguages(['go'])[0]!;
const isInstalled = spawnSync('bash', ['-c', go.requires]).status === 0;

const folder = temporaryFolder();

const driveWith = (tool: string, ...edits: Edit[]) =>
  driveEditedStarter(
    go,
    folder,
    `${tool} build -buildvcs=false -o node.exe ./paxoscluster 2>build.log`,
    [{ file: 'go.mod', from: '', to: 'module example\ngo 1.25\n' }, ...edits],
  );
const drive = (...edits: Edit[]) => driveWith('go', ...edits);

const after = (from: string, code: string, file = 'node.go'): Edit => ({
  file: `paxoscluster/${file}`,
  from,
  to: `${from}\n${code}`,
});
const imported = (path: string, file?: string) => after('package main', `import "${path}"`, file);
const declared = (code: string): Edit => ({
  ...after('type message struct', ''),
  to: `${code}\ntype message struct`,
});
const onStart = (code: string) => after('n := &node{host: host}', code);
const onCall = (code: string) => after('answer(request message) reply {', code);

const PROCESS_PER_NODE = after('Options{', 'Caps: Fields{"cluster": false},', 'main.go');
const SHARED_CHANNEL = [
  declared('var turn chan bool'),
  onStart('turn = make(chan bool, 1)'),
  onCall('turn <- true; <-turn'),
];
const SHARED_WAIT_GROUP = [
  declared('var group *sync.WaitGroup'),
  onStart('group = new(sync.WaitGroup)'),
  onCall('group.Add(1)'),
];

describe.skipIf(!isInstalled)('the Go host', { timeout: 180_000 }, () => {
  test('redirects a logger that an imported package has made', () => {
    const logs = 'package logs\nimport ("log"; "os")\nvar Log = log.New(os.Stdout, "", 0)\n';
    const result = drive(
      { file: 'logs/logs.go', from: '', to: logs },
      imported('example/logs'),
      declared('func init() { logs.Log.Print("loading") }'),
      onCall('logs.Log.Print("called")'),
    );
    expect(result).toMatchObject({ status: 0 });
  });

  test.each([
    ['a shared channel', SHARED_CHANNEL],
    ['a shared WaitGroup', SHARED_WAIT_GROUP],
    ['a channel from outside', [declared('var turn = make(chan bool)'), onCall('<-turn')]],
    ['setup that works only once', [imported('flag'), onStart('flag.Int("port", 0, "")')]],
  ])('names the option, and blames no node, for %s', (_, edits) => {
    const { status, stdout, stderr } = drive(...edits);
    expect(stdout + stderr).toMatch(/"cluster":\s+false/);
    expect(stdout + stderr).not.toMatch(/Fix|assertion/);
    expect(status).toBe(4);
  });

  test('blames a later node for a panic of its own at its start', () => {
    const { stdout, stderr } = drive(onStart('if host.ID == "n2" { panic("planted") }'));
    expect(stdout + stderr).toContain('planted');
    expect(stdout + stderr).not.toContain('limit of the host');
  });

  test('runs package variables in one process per node', () => {
    const result = drive(...SHARED_CHANNEL, ...SHARED_WAIT_GROUP, PROCESS_PER_NODE);
    expect(result).toMatchObject({ status: 0 });
  });

  test('lets a node propose a value of its own', () => {
    const own = after('propose(value any) {', 'value = n.host.ID; n.host.Report.Propose(value)');
    expect(drive(own)).toMatchObject({ status: 0 });
  });
});

describe.skipIf(!isInstalled)('the repeatable build', { timeout: 300_000 }, () => {
  const REPEATABLE = 'go run ./paxoscluster/repeatable';
  const buildLog = () => readFileSync(join(folder, 'build.log'), 'utf8');

  test('seeds the order of maps and select cases, and math/rand/v2', ({ skip }) => {
    const edits = [
      imported('math/rand/v2'),
      imported('fmt'),
      // A loop that runs only once in a process must not shift the others.
      declared('var fillCache = sync.OnceFunc(func() { for range map[int]int{1: 1, 2: 2} {} })'),
      onCall(`fillCache()
        keys, ready, choices := map[string]bool{}, make(chan bool), fmt.Sprint(rand.Int())
        close(ready)
        for key := range 20 { keys[fmt.Sprint(key)] = true }
        for key := range keys { select { case <-ready: choices += key; case <-ready: } }
        n.host.SetTimer(choices, time.Hour, func() {})`),
    ];
    const result = driveWith(REPEATABLE, ...edits);
    skip(buildLog().includes('it is tested with'), buildLog());
    expect(result).toMatchObject({ status: 0 });
    expect(result.stdout).not.toContain('not deterministic');
    expect(drive(...edits).stdout).toContain('not deterministic');
  });

  test.each([
    ['one map', 'first(table) != first(table)'],
    ['maps of two types', 'first(table) != first(map[int]bool{1: true, 2: true, 3: true})'],
    ['a reflected map', 'reflected() != reflected()'],
    ['one map in two steps at the same time', 'hasChanged(n)'],
  ])('gives different orders to loops over %s', (_, differs) => {
    const { stdout } = driveWith(
      REPEATABLE,
      imported('reflect'),
      declared(`var table, earlier = map[int]int{1: 1, 2: 2, 3: 3}, map[[2]any]int{}
        func first[V any](m map[int]V) int { for key := range m { return key }; return 0 }
        func reflected() int64 { return reflect.ValueOf(table).MapKeys()[0].Int() }
        func hasChanged(n *node) bool {
          instant := [2]any{n, time.Now()}
          previous := earlier[instant]
          earlier[instant] = first(table)
          return previous != 0 && previous != earlier[instant]
        }`),
      onCall(`if ${differs} { panic("orders-differ") }`),
    );
    expect(stdout).toContain('orders-differ');
  });

  test.each([
    ['Mutex', 'Lock', 'Unlock'],
    ['RWMutex', 'RLock', 'RUnlock'],
  ])('lets a node wait for its %s, which is held across calls', (type, lock, unlock) => {
    const edits = [
      after('type node struct {', `leading sync.${type}`),
      after(
        'tryBallot(value any) bool {',
        `n.leading.Lock(); defer n.leading.Unlock()
        n.host.Go(func() { n.leading.${lock}(); n.leading.${unlock}() })`,
      ),
    ];
    expect(driveWith(REPEATABLE, ...edits)).toMatchObject({ status: 0 });
    const { status, stdout, stderr } = drive(...edits);
    expect(stdout + stderr).toMatch(/build\s+with\s+\.\/repeatable/);
    expect(status).toBe(4);
  });

  test('still explains an endless wait', () => {
    const { stdout, stderr } = driveWith(
      REPEATABLE,
      declared('var turn = make(chan bool)'),
      onCall('<-turn'),
    );
    expect(stdout + stderr).toMatch(/"cluster":\s+false/);
  });

  test.each([
    ['is untested', '"go1.', '"go0.'],
    ['has other text', 'func retake(', 'func renamed('],
    ['has other fields', 'schedtick', 'renamed'],
  ])('falls back visibly on a Go that %s', (_, from, to) => {
    const result = driveWith(REPEATABLE, { file: 'paxoscluster/repeatable/main.go', from, to });
    expect(buildLog()).toContain('Building without the overlay');
    expect(result).toMatchObject({ status: 0 });
  });
});
