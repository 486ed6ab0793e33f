const { readdirSync } = require('node:fs');

// The direction of imports: conformance -> src -> model, and inside src from the top of this table to its bottom.
const mayImport = {
  tools: ['cli', 'drive', 'report', 'prove', 'check', 'trace', 'engine'],
  cli: [
    'drive',
    'map',
    'web',
    'corpus',
    'convert',
    'report',
    'prove',
    'check',
    'trace',
    'engine',
  ],
  library: ['drive', 'report', 'check', 'trace', 'engine'],
  corpus: ['report', 'trace', 'engine'],
  convert: ['check', 'trace'],
  web: ['convert', 'report', 'check', 'trace', 'engine'],
  drive: ['report', 'check', 'trace', 'engine'],
  report: ['prove', 'check', 'trace', 'engine'],
  check: ['trace', 'engine'],
  prove: ['engine'],
  map: ['trace'],
  trace: [],
  engine: [],
};

/**
 * The direction of imports inside these folders, from the top of each list to its bottom; '.' are the files directly in the folder.
 * So there is no circle between rooms, and a new one needs a place here.
 */
const rooms = {
  model: ['whole-log', 'replica', 'mutants', 'refinement', 'properties', 'rules', 'lease', '.'],
  'src/engine': [
    'threads',
    '.',
    'liveness',
    'count',
    'sweep',
    'counterexample',
    'bfs',
    'invariants',
    'space',
  ],
  'src/trace': ['files', '.', 'wire', 'parse'],
  'src/prove': ['.', 'system', 'formula'],
  'src/check': [
    'testing',
    '.',
    'profiles',
    'single-decree',
    'types',
    'ordering',
    'diagnosis',
    'linearizability',
    'rules',
    'evidence',
  ],
  'src/check/profiles': ['.', 'synod', 'register', 'fast', 'whole-log', 'multi'],
  'src/check/profiles/multi': ['.', 'nodes', 'stream', 'configurations', 'slots'],
  'src/report': ['formats', 'html', 'check', 'explore', 'text'],
  'src/drive': [
    '.',
    'schedules',
    'cluster',
    'roles',
    'scenario',
    'suite',
    'learn',
    'acceptor',
    'module',
    'adapter',
  ],
  'src/web': ['.', 'playground', 'views', 'diagram', 'lessons', 'playback', 'run'],
  'src/map': ['propose', 'history', '.'],
  'src/cli': ['.', 'check', 'drive', 'explore', 'init', 'terminal', 'loader'],
  'src/tools': ['site', 'results', 'tla', 'bench'],
  'src/tools/bench': ['.', 'loops', 'peers'],
  conformance: ['systems', 'mutation-score', 'subjects', 'adapters', 'starters'],
};

/** No folder holds more source files than one can take in. */
const MOST_SOURCES = 20;

/** This folder and those in it, where they hold more. */
function crowdedFrom(folder) {
  const entries = readdirSync(folder, { withFileTypes: true });
  const sources = entries.filter(
    (entry) => entry.isFile() && /\.(tsx?|mjs)$/.test(entry.name) && !entry.name.includes('.test.'),
  );
  return [
    ...(sources.length > MOST_SOURCES ? [folder] : []),
    ...entries
      .filter((entry) => entry.isDirectory())
      .flatMap(({ name }) => crowdedFrom(`${folder}/${name}`)),
  ];
}

const test = '\\.test\\.ts$';
const theirs = '^conformance/adapters/gryadka/';
// The files directly in src are what users import.
const face = '^src/[^/]+\\.ts$';
// What all folders stand on, such as errors that several of them throw.
const ground = '^src/base/';
const nodeOnly = '^src/(engine/threads|prove/formula|web)/(worker[^/]*|[^/]*-node)\\.ts$';

const folderRules = Object.entries(mayImport).map(([folder, targets]) => ({
  name: `direction-of-src-${folder}`,
  severity: 'error',
  from: { path: `^src/${folder}/`, pathNot: test },
  to: {
    path: '^src/',
    pathNot: [ground, `^src/(${[folder, ...targets].join('|')})/`],
  },
}));

const inRoom = (folder, room) => (room === '.' ? `^${folder}/[^/]+$` : `^${folder}/${room}/`);
const roomRules = Object.entries(rooms).flatMap(([folder, names]) => [
  ...names.slice(1).map((room, index) => ({
    name: `direction-inside-${folder}-from-${room}`,
    from: { path: inRoom(folder, room), pathNot: test },
    to: { path: names.slice(0, index + 1).map((above) => inRoom(folder, above)) },
  })),
  {
    name: `room-of-${folder}-has-a-place`,
    from: {
      path: `^${folder}/[^/]+/`,
      pathNot: [test, ...names.map((room) => inRoom(folder, room))],
    },
    to: {},
  },
]);

const crowdRules = ['model', 'src', 'conformance/subjects', 'conformance/mutation-score']
  .flatMap(crowdedFrom)
  .map((folder) => ({
    name: `more-than-${MOST_SOURCES}-sources-in-${folder}`,
    comment: 'Join files that are one idea, or make two folders of it.',
    from: { path: `^${folder}/[^/]+$` },
    to: {},
  }));

const rules = [
  {
    name: 'no-circular',
    from: {},
    to: { circular: true },
  },
  {
    name: 'resolvable',
    comment: 'What adapters of packages that others wrote need is installed where they are.',
    from: { pathNot: theirs },
    to: { couldNotResolve: true },
  },
  {
    name: 'spec-imports-nothing',
    from: { path: '^spec/' },
    to: {},
  },
  {
    name: 'model-imports-model-only',
    from: { path: '^model/', pathNot: test },
    to: { pathNot: '^model/' },
  },
  {
    name: 'no-node-in-portable-code',
    comment: 'The teaching page runs this code in a browser.',
    from: { path: '^(model|src/(engine|check|web|prove))/', pathNot: [test, nodeOnly] },
    to: { dependencyTypes: ['core'] },
  },
  {
    name: 'conformance-imports-what-it-drives-with',
    from: { path: '^conformance/', pathNot: [test, theirs] },
    to: { path: '^src/', pathNot: ['^src/(drive|trace|report/text)/', ground, face] },
  },
  {
    name: 'src-does-not-import-conformance',
    from: { path: '^src/', pathNot: test },
    to: { path: '^conformance/' },
  },
  {
    name: 'cli-imports-the-face-of-drive',
    from: { path: '^src/cli/', pathNot: test },
    to: { path: '^src/drive/', pathNot: '^src/drive/drive\\.ts$' },
  },
  {
    name: 'src-imports-neither-data-nor-tools',
    from: { path: '^src/', pathNot: test },
    to: { path: '^(traces|\\.ci)/' },
  },
  {
    name: 'ground-of-src-imports-model-only',
    from: { path: ground, pathNot: test },
    to: { path: '^src/', pathNot: ground },
  },
  {
    name: 'face-of-src-hides-the-programs',
    from: { path: face },
    to: { path: '^src/(cli|tools|web)/' },
  },
  {
    name: 'only-the-face-of-drive-needs-node',
    comment: 'What `paxcheck` exports runs in a browser, too.',
    from: { path: '^src/(index|model|deprecated|library/(?!drive)[^/]*)\\.ts$', pathNot: test },
    to: { path: '^src/(drive/|drive\\.ts|library/drive\\.ts)' },
  },
  {
    name: 'folder-of-src-has-a-place',
    comment: 'Add a new folder to the table above.',
    from: {
      path: '^src/[^/]+/',
      pathNot: [test, ground, `^src/(${Object.keys(mayImport).join('|')})/`],
    },
    to: {},
  },
  {
    name: 'tests-are-not-imported',
    from: { pathNot: test },
    to: { path: test },
  },
  {
    name: 'shipped-code-needs-shipped-packages',
    comment:
      'The page is shipped as one file, with what it needs inside; a peer is one that users install where they want it; the loader does without ts-node where there is none.',
    from: {
      path: '^(model|src|conformance)/',
      pathNot: [
        test,
        '^src/(tools|web)/',
        '^src/cli/loader/compiler\\.mjs$',
        '^conformance/adapters/',
      ],
    },
    to: { dependencyTypes: ['npm-dev'], dependencyTypesNot: ['type-only', 'npm-peer'] },
  },
];

module.exports = {
  forbidden: [
    ...[...rules, ...roomRules, ...crowdRules].map((rule) => ({ severity: 'error', ...rule })),
    ...folderRules,
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
    },
    // Imports of types have a direction too.
    tsPreCompilationDeps: true,
  },
};
