import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { CLI_MAIN, resultOf, startPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

/** The user's project. It is outside the checkout, so Node itself cannot resolve `paxcheck`. */
const folder = temporaryFolder();

const BUILT_CLI = [CLI_MAIN];
const SOURCE_CLI = [
  '--import',
  new URL('../loader/register.mjs', import.meta.url).href,
  fileURLToPath(new URL('../main.ts', import.meta.url)),
];

function write(file: string, text: string): string {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), text);
  return file;
}

/** Runs `explore`, and presses Ctrl-C as soon as the model prints "interrupt me". */
function explore(args: readonly string[], cli = BUILT_CLI) {
  const child = startPaxcheck(['explore', ...args], { cwd: folder, nodeArgs: cli });
  child.stderr.on('data', (text: string) => {
    if (text.includes('interrupt me')) child.kill('SIGINT');
  });
  return resultOf(child);
}

async function exploreJson(args: readonly string[], cli = BUILT_CLI) {
  const { status, stdout, stderr } = await explore([...args, '--json'], cli);
  expect(stdout, stderr).not.toBe('');
  return { status, stderr, ...(JSON.parse(stdout) as object) };
}

/** Two counters from 0 to `max`: (max + 1)^2 states, or (max + 1)(max + 2) / 2 up to symmetry. */
const COUNTERS = `({ max = 3, sum = Infinity, name = 'Bounded' } = {}) => ({
  initial: { counts: [0, 0], unchanged: true },
  next: (state) => [0, 1].filter((i) => state.counts[i] < max).map((i) => ({
    action: { counter: i },
    next: { ...state, counts: state.counts.map((count, j) => (i === j ? count + 1 : count)) },
  })),
  describeAction: ({ counter }) => name + ' counter ' + counter,
  properties: [
    { name, kind: 'state', holds: ({ counts }) => counts[0] + counts[1] < sum },
    { name: 'CanReachThree', kind: 'possibility', holds: ({ counts }) => counts.includes(3) },
  ],
  exchanges: [(state) => ({ ...state, counts: [state.counts[1], state.counts[0]] })],
})`;
const counters = ['--module', write('counters.mjs', `export default ${COUNTERS};`)];

describe('explore --module', () => {
  it('finds the violation of a property that hides the failure of a saved structuredClone', async () => {
    write(
      'copy.mjs',
      `const clone = structuredClone;
      export function copy(value) { try { return clone(value); } catch { return {}; } }`,
    );
    const file = write(
      'copying.mjs',
      `import { copy } from './copy.mjs';
      import { nodeProtocol } from 'paxcheck/model';
      export default nodeProtocol({
        nodes: { counters: { names: ['c'], initial: 0, steps: { up: (n) => (n < 4 ? { state: n + 1 } : []) } } },
        properties: [{ name: 'NeverFour', kind: 'state', holds: ({ nodes }) => copy(nodes.counters).c !== 4 }],
      });`,
    );
    expect(await exploreJson(['--module', file])).toMatchObject({ status: 1, verdict: 'unsafe' });
  });

  it.each([
    ['async.mts', `const make: unknown = ${COUNTERS};\nexport default async () => make();`],
    ['named.js', `console.log('not in the report');\nexport const model = (${COUNTERS})();`],
    ['whole.cjs', `module.exports = ${COUNTERS};`],
    ['named.cjs', `exports.model = ${COUNTERS};`],
  ])('loads %s', async (file, text) => {
    expect(await exploreJson([`--module=${write(file, text)}`])).toMatchObject({
      status: 0,
      verdict: 'conforms',
      distinct: 10,
      symmetry: 'verified',
      limit: null,
    });
  });

  it.each([
    [['--symmetry', 'none', '--threads', '1'], { status: 0, distinct: 16, symmetry: 'none' }],
    [
      ['--param', 'max=4', '--exact'],
      { distinct: 15, params: { max: 4 }, collisionProbability: 0 },
    ],
    [['--param', 'max=2', '--strict'], { status: 1, verdict: 'deviates' }],
    [
      ['--param', 'max=2', '--invariant', 'Bounded'],
      { verdict: 'conforms', skipped: ['CanReachThree'] },
    ],
    [
      ['--param', 'sum=2'],
      { status: 1, violation: { length: 2 }, invariants: [{ holds: false }, { holds: null }] },
    ],
    [
      ['--param', 'sum=2', '--continue'],
      { status: 1, complete: true, invariants: [{ holds: false }, { holds: true }] },
    ],
    [
      ['--param', 'sum=6', '--random', '1', '--seed', '7'],
      { status: 1, format: 'paxcheck-random', violation: { length: 6 } },
    ],
    [['--param', 'sum=6', '--random', '3', '--depth', '5'], { status: 2, runs: 3, steps: 15 }],
    [['--param', 'max=1e9', '--max-states', '50'], { status: 2, limit: 'states' }],
    [['--param', 'max=1e9', '--max-seconds', '0.05'], { status: 2, limit: 'time' }],
    [['--param', 'max=1e9', '--max-memory', '1k'], { status: 2, limit: 'memory' }],
    [
      ['--param', 'maks=9'],
      { stderr: expect.stringContaining('never read --param maks') as unknown },
    ],
  ])('applies %j', async (args, expected) => {
    expect(await exploreJson([...counters, ...args])).toMatchObject(expected);
  });

  it('shows the steps of a counterexample with only the changed parts of the state', async () => {
    const { stdout } = await explore([...counters, '--param', 'sum=1']);
    expect(stdout).toMatch(/^UNSAFE {2}counters.mjs: Bounded is violated\n/);
    expect(stdout).toMatch(/ 1\. Bounded counter 0\n +counts\[0\]: 0 -> 1\n\n/);
  });

  it('states the assumptions of a pass', async () => {
    const { status, stdout } = await explore([
      ...counters,
      '--param',
      'max=150',
      '--assume-symmetry',
    ]);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^Assumed: +The model's symmetries/m);
    expect(stdout).toMatch(/fingerprint collision[^]*\de-\d+/);
  });

  it('does not pass a model without an invariant', async () => {
    const file = write(
      'empty.mjs',
      'export default { initial: 0, next: () => [], properties: [] };',
    );
    const { status, stdout } = await explore(['--module', file, '--verbose']);
    expect([status, stdout]).toEqual([5, expect.stringContaining('The model has no invariant')]);
    expect(stdout).toMatch(/^INCONCLUSIVE .*no invariant was checked/);
  });

  it('still counts states and decides other properties if no invariant is selected', async () => {
    expect(await exploreJson([...counters, '--invariant', 'CanReachThree'])).toMatchObject({
      status: 5,
      verdict: 'inconclusive',
      complete: true,
      distinct: 10,
      invariants: [{ name: 'CanReachThree', holds: true }],
    });
  });

  it("escapes the user's text in the report and in DOT labels", async () => {
    const name = `name=${JSON.stringify('a"\u001b[2J\n::error::')}`;
    const { stdout } = await explore([
      ...counters,
      '--param',
      name,
      '--param',
      'sum=1',
      '--verbose',
      '--graph',
      'g.dot',
    ]);
    const dot = readFileSync(join(folder, 'g.dot'), 'utf8');
    expect(stdout + dot).not.toContain('\u001b');
    expect(stdout).not.toMatch(/^\s*::/m);
    expect(dot).toContain(String.raw`s0 -> s1 [label="a\"\\u001b[2J\n::error:: counter 0"];`);
  });

  it('writes the state graph as NDJSON', async () => {
    await explore([...counters, '--param', 'max=1', '--symmetry', 'none', '--graph', 'g.ndjson']);
    const lines = readFileSync(join(folder, 'g.ndjson'), 'utf8').trimEnd().split('\n');
    expect(lines).toHaveLength(1 + 4 + 4);
    expect(lines.slice(0, 2).map((line): unknown => JSON.parse(line))).toMatchObject([
      { format: 'paxcheck-graph', states: 4, edges: 4 },
      { state: 0, level: 0, value: { counts: [0, 0] } },
    ]);
  });
});

describe('paxcheck/model in a module is the running copy', () => {
  const importLine = "import { nodeProtocol } from 'paxcheck/model';\nexport default ";
  const requireLine = "const { nodeProtocol } = require('paxcheck/model');\nmodule.exports = ";
  const model = `nodeProtocol({
    nodes: { lamps: { names: ['lamp'], initial: 0, steps: { light: () => ({ state: 1 }) } } },
    properties: [{ name: 'Dark', kind: 'state', holds: ({ nodes }) => nodes.lamps.lamp === 0 }],
  });`;
  write('other/node_modules/paxcheck/package.json', '{ "exports": { "./model": "./model.js" } }');
  write('other/node_modules/paxcheck/model.js', 'throw new Error("another copy");');

  it.each([
    ['built', 'lamp.ts', importLine, BUILT_CLI],
    ['built', 'other/lamp.mjs', importLine, BUILT_CLI],
    ['built', 'other/lamp.cjs', requireLine, BUILT_CLI],
    ['source', 'source-lamp.mjs', importLine, SOURCE_CLI],
  ])('%s CLI, %s', async (_, file, firstLine, cli) => {
    const { stdout, stderr } = await explore(['--module', write(file, firstLine + model)], cli);
    // The report omits the prefix `nodes.lamps.` only if it recognizes the node model by identity.
    expect(stdout, stderr).toMatch(/^ +lamp: 0 -> 1$/m);
  });
});

describe('the report of a node model', () => {
  const ping = write(
    'ping.mjs',
    `import { nodeProtocol } from 'paxcheck/model';
    export default ({ type = 'ping', max = 1, fault, crashes = 0 }) => {
      const visit = (place, { pings }) => { if (fault === place && pings > 0) throw 'oops'; };
      return nodeProtocol({
        crashes,
        nodes: {
          clients: { names: ['c1', 'c2'], initial: 0, steps: {
            start: () => ({ state: 1, send: { to: 's', message: { ballot: 1, type } } }),
          } },
          servers: {
            names: ['s'],
            initial: { pings: 0, other: 0 },
            receive: (s, m) => visit('receive', s) ?? (m.type === 'ping' ? { state: { ...s, pings: 1 } } : []),
            steps: { wait: (s) => visit('step', s) },
            restart: (s) => visit('restart', s) ?? s,
          },
        },
        properties: [
          { name: 'Few', kind: 'state', holds: ({ nodes: { servers: { s } } }) => visit('property', s) ?? s.pings <= max },
          { name: 'Starts', kind: 'possibility', holds: ({ nodes }) => nodes.clients.c2 === 1 },
        ],
      });
    };`,
  );
  const withParams = (...params: string[]) => [
    '--module',
    ping,
    ...params.map((param) => `--param=${param}`),
  ];

  it('names what never ran, and gives witnesses with --verbose', async () => {
    const args = [...withParams('type=pnig'), '--verbose'];
    expect(await exploreJson(args)).toMatchObject({
      status: 0,
      warnings: [
        /wait of servers was never enabled/,
        /pnig to servers was always ignored/,
        /never ran; set "crashes"/,
      ].map((pattern): unknown => expect.stringMatching(pattern)),
      invariants: [{}, { witness: { actions: [{ node: 'c2' }] } }],
    });
    expect((await explore(args)).stdout).toMatch(
      /step start \(8\)[^]*Warning: +Message pnig[^]*Shortest run that satisfies Starts, 1 step/,
    );
  });

  it('ends a counterexample with what the property read', async () => {
    const { stdout } = await explore(withParams('max=0'));
    expect(stdout).toMatch(/c1, c2 = 0\n[^]*sends \{type: "ping", ballot: 1\}/);
    expect(stdout).toContain('Few read:\n  nodes.servers.s.pings = 1\n\n');
    expect(await exploreJson(withParams('max=0'))).toMatchObject({
      violation: {
        steps: [expect.anything(), 's receives {ballot: 1, type: "ping"} from c1'],
        read: [{ path: ['nodes', 'servers', 's', 'pings'], value: 1 }],
      },
    });
  });

  it.each([
    ['receive', '--threads=2', /s of servers, in receive\n.*pings: 1\}\n.*"ping".* from c1/],
    ['step', '--random=9', /s of servers, in step wait/],
    ['restart', '--exact', /s of servers, in restart/],
    ['property', '--threads=1', /Property: Few/],
  ])('locates an exception in a %s with %s', async (fault, option, place) => {
    const { status, stderr } = await explore([
      ...withParams(`fault=${fault}`, 'crashes=1'),
      option,
    ]);
    expect([status, stderr]).toEqual([3, expect.stringMatching(place)]);
    expect(stderr).toMatch(/takes step start[^]*s.pings: 0 -> 1/);
    expect(stderr).not.toContain('next');
  });
});

describe('the report points out slips in a node model', () => {
  const relay = write(
    'relay.mjs',
    `import { nodeProtocol } from 'paxcheck/model';
    export default ({ slip }) => nodeProtocol({
      nodes: {
        clients: { names: ['c'], initial: 0, steps: {
          start: () => ({ state: 1, send: slip === 'unsent' ? [] : { to: 's', message: 'ping' } }),
        } },
        servers: { names: ['s'], initial: 0, receive: (_, message) => ({
          state: slip === 'nan' ? message.count + 1 : 1,
          send: { to: 'log', message: 'done' },
        }) },
        observers: { names: ['log'], initial: null },
      },
      properties: [
        { name: 'Once', kind: 'state', holds: (s) => slip === 'unread' || (slip === 'field' && !s.inboxes.log.size) || s.inboxes.log.length < 2 },
        { name: 'Starts', kind: 'possibility', holds: (s) => s.nodes.clients.c === (slip === 'unreached' ? 2 : 1) },
      ],
    });`,
  );
  const withSlip = (slip: string) => ['--module', relay, `--param=slip=${slip}`];

  it.each([
    ['none', [], []],
    ['unread', [], []],
    ['unsent', [], ['The receive handler of servers never got a message.']],
    ['unreached', ['--random=5'], ['No state satisfied Starts in these runs.']],
  ])('warns of the slip %s', async (slip, args, warnings) => {
    expect(await exploreJson([...withSlip(slip), ...args])).toMatchObject({ warnings });
  });

  it('qualifies the headline of a pass only if there is a warning', async () => {
    expect((await explore(withSlip('unsent'))).stdout).toMatch(/^CONFORMS.*holds, but part/);
    expect((await explore(withSlip('none'))).stdout).toMatch(
      /^CONFORMS.*holds\n[^]*Note: +No handler of observers uses done; only properties see it/,
    );
  });

  it('names a missing field in the headline', async () => {
    expect((await explore(withSlip('field'))).stdout).toMatch(
      /^CONFORMS[^]*missing\s+field\s+size\n[^]*Warning: +Property Once reads state.inboxes.\*.size/,
    );
  });

  it.each([
    ['False', false],
    ['TRUE', true],
    ['"False"', 'False'],
  ])('reads the parameter %s as %j', async (text, slip) => {
    expect(await exploreJson(withSlip(text))).toMatchObject({ params: { slip } });
  });

  it('locates the handler that returned a value that is not plain data', async () => {
    const { status, stderr } = await explore(withSlip('nan'));
    expect(status).toBe(3);
    expect(stderr).toMatch(/NaN[^]*s of servers, in receive[^]*"ping" from c[^]*takes step start/);
  });

  it('asks for nodeProtocol if the module exports only its argument', async () => {
    const file = write('bare.mjs', 'export default { nodes: {}, properties: [] };');
    const { status, stderr } = await explore(['--module', file]);
    expect([status, stderr]).toEqual([3, expect.stringContaining('Export nodeProtocol(')]);
  });
});

describe('the report says how orders were checked', () => {
  const race = write(
    'race.mjs',
    `import { nodeProtocol } from 'paxcheck/model';
    export default ({ isSorted }) => nodeProtocol({
      nodes: {
        clients: { names: ['a', 'b'], initial: 0, steps: {
          start: () => ({ state: 1, send: { to: 's', message: 'hello' } }),
        } },
        servers: {
          names: ['s'],
          initial: { heard: {}, first: null },
          receive: (s, _, { from }) => ({ state: { ...s, heard: { ...s.heard, [from]: true } } }),
          steps: { pick(s) {
            const names = Object.keys(s.heard);
            return names.length === 2 ? { state: { ...s, first: (isSorted ? names.sort() : names)[0] } } : [];
          } },
        },
      },
      properties: [{ name: 'True', kind: 'state', holds: () => true }],
    });`,
  );

  it('adds no line if every order was compared', async () => {
    const args = ['--module', race, '--param=isSorted=true'];
    expect(await exploreJson(args)).toMatchObject({ keyOrder: 'compared', inboxOrder: 'compared' });
    expect((await explore(args)).stdout).not.toContain('Order:');
  });

  it('draws the states of the search if key order matters', async () => {
    const { stdout } = await explore(['--module', race, '--graph=race.ndjson']);
    expect(stdout).toMatch(/Checked: +12 states[^]*Order: +The model depends on key order/);
    const [header] = readFileSync(join(folder, 'race.ndjson'), 'utf8').split('\n');
    expect(JSON.parse(header!)).toMatchObject({ states: 12 });
  });

  it('admits a sample', async () => {
    const args = [...counters, '--param=max=250', '--symmetry=none', '--threads=1'];
    expect(await exploreJson(args)).toMatchObject({ keyOrder: 'sampled' });
    expect((await explore(args)).stdout).toMatch(/Order: .*key order was checked on a sample/);
  });

  it('omits the fields for a built-in model', async () => {
    expect(await exploreJson(['-p', 'execution', '--slots', '1'])).not.toHaveProperty('keyOrder');
  });
});

describe('--graph obeys the limits', () => {
  // The search stops at the violation, but the graph is endless.
  const endless = [...counters, '--param=max=1e9', '--param=sum=0'];
  it.each([
    [[...endless, '--max-states=50'], 1, 'limit of 50 states'],
    [[...endless, '--max-seconds=0.01'], 1, 'time limit'],
    [[...endless, '--max-memory=1M'], 1, 'memory limit'],
    [[...counters, '--max-states=5'], 2, 'state limit'],
    [[...counters, '--param=max=450', '--symmetry=none'], 2, 'limit of 200,000 states'],
    [['--reduce', '--symmetry=none', '-b2', '--max-states=3000'], 2, 'limit of 3,000 states'],
  ])('%j', async (args, expectedCode, message) => {
    const { status, stderr } = await explore([...args, '--graph=limited.dot']);
    expect([status, stderr]).toEqual([expectedCode, expect.stringContaining(message)]);
    expect(existsSync(join(folder, 'limited.dot'))).toBe(false);
  });
});

describe('a search that cannot finish is inconclusive', () => {
  const endless = write(
    'endless.mjs',
    `let calls = 0;
    export default ({ message = '' }) => ({
      initial: { id: 1, padding: [] },
      next({ id }) {
        if (++calls === 100) console.error(message);
        return [0, 1].map((bit) => ({
          action: bit,
          next: { id: (2 * id + bit) % 2 ** 40, padding: Array(300).fill(bit) },
        }));
      },
      properties: [{ name: 'True', kind: 'state', holds: () => true }],
    });`,
  );

  it.each([[[]], [['--random', '1000000000']]])(
    'after Ctrl-C, with %j',
    { tags: 'needs-signals' },
    async (args) => {
      expect(
        await exploreJson(['--module', endless, '--param', 'message=interrupt me', ...args]),
      ).toMatchObject({
        status: 2,
        verdict: 'inconclusive',
        limit: 'interrupt',
      });
    },
  );

  it("when Node's heap is full", async () => {
    expect(
      await exploreJson(['--module', endless], ['--max-old-space-size=128', ...BUILT_CLI]),
    ).toMatchObject({
      status: 2,
      verdict: 'inconclusive',
      limit: 'memory',
    });
  });
});

describe('a faulty module is invalid input, with exit code 3', () => {
  const withNext = (next: string, holds = '() => true'): string =>
    `export default {\n  initial: { n: 0 },\n  next: ${next},\n  properties: [{ name: 'P', kind: 'state', holds: ${holds} }],\n};`;

  it.each([
    ['missing.mjs', undefined, /missing.mjs: .*no such file/],
    ['syntax.mjs', '\nconst = 1;', /syntax.mjs:2: .*SyntaxError/],
    ['syntax.ts', '\nconst = 1;', /syntax.ts\(2,|line 2/],
    ['import.mjs', "\nimport { nothing } from 'paxcheck/model';", /import.mjs:2: .*nothing/],
    ['two.mjs', 'export const a = 1, b = 2;', /two.mjs: .*found a, b/],
    ['shape.mjs', withNext('[]'), /shape.mjs: .*"next" to be a function, but it is \[\]/],
    [
      'next.ts',
      `type Removed = 0;\n\n${withNext('(state: any) => state.a.b')}`,
      /next.ts:5: .*TypeError/,
    ],
    [
      'with space.mjs',
      withNext('() => []', '(state) => state.a.b'),
      /with space.mjs:4: .*TypeError/,
    ],
    ['string.mjs', withNext("() => { throw 'oops'; }"), /string.mjs: .*oops/],
    ['set.mjs', withNext('() => [{ action: 0, next: new Set() }]'), /set.mjs: .*Set/],
  ])('%s', async (file, text, message) => {
    if (text !== undefined) write(file, text);
    const { status, stdout, stderr } = await explore(['--module', file]);
    expect(stderr).toMatch(message);
    expect([status, stdout]).toEqual([3, '']);
  });
});

describe('the built-in models of the general model checker', () => {
  it('find a bug with random runs', async () => {
    expect(await exploreJson(['--mutant', 'M10', '--random', '1000'])).toMatchObject({
      status: 1,
      protocol: 'execution',
      violation: { invariant: 'ExecutedInOrder' },
    });
  });

  it.each([
    [['-p', 'execution', '--slots', '1'], false],
    [['-p', 'execution', '--slots', '1', '--symmetry', 'full'], true],
    [['-p', 'whole-log', '-b', '1'], true],
    [['-p', 'whole-log', '-b', '1', '--symmetry', 'none', '--exact'], false],
  ])('with %j merge symmetric states: %s', async (args, isMerged) => {
    expect(await exploreJson(args)).toMatchObject({
      status: 0,
      merged: { acceptors: isMerged },
      symmetry: isMerged ? 'verified' : 'none',
    });
  });
});

describe('an option that cannot apply is a usage error', () => {
  it.each([
    [[...counters, '-a', '3'], '--acceptors does not apply to --module'],
    [[...counters, '--exact', '--threads', '2'], 'uses one thread'],
    [[...counters, '--random', '2', '--exact'], '--random cannot be combined with --exact'],
    [[...counters, '--param', 'max'], 'expected name=value'],
    [[...counters, '--invariant', 'Typo'], 'Use one of: Bounded, CanReachThree'],
    [['--param', 'max=1'], '--param needs --module'],
  ])('%j', async (args, message) => {
    const { status, stderr } = await explore(args);
    expect([status, stderr]).toEqual([64, expect.stringContaining(message)]);
  });
});
