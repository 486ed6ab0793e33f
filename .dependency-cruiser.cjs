// Imports run conformance -> src -> model. This table lists the folders that each src folder may use.
const mayImport = {
  tools: ['cli', 'drive', 'report', 'prove', 'check', 'trace', 'engine'],
  cli: [
    'drive',
    'map',
    'web',
    'corpus',
    'vectors',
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
  drive: ['vectors', 'report', 'check', 'trace', 'engine'],
  report: ['prove', 'check', 'trace', 'engine'],
  check: ['trace', 'engine'],
  prove: ['engine'],
  map: ['trace'],
  vectors: ['engine'],
  trace: [],
  engine: [],
};

/**
 * The subfolders of each folder, in import order: each may import only later ones. '.' stands for
 * the files directly in the folder. A new subfolder must be added here, unless it is `testing`.
 */
const subfolderOrder = {
  model: [
    'mutants',
    'whole-log',
    'replica',
    'refinement',
    'properties',
    'rules',
    'deletion',
    'lease',
    'nodes',
    'liveness',
    '.',
    'util',
  ],
  'src/engine': [
    'threads',
    'walk',
    '.',
    'custom',
    'nodes',
    'general',
    'coverage',
    'liveness',
    'count',
    'sweep',
    'counterexample',
    'bfs',
    'invariants',
    'space',
  ],
  'src/trace': ['files', 'log-lines', '.', 'wire', 'parse'],
  'src/prove': ['.', 'system', 'formula'],
  'src/check': [
    '.',
    'precheck',
    'profiles',
    'clients',
    'single-decree',
    'types',
    'ordering',
    'diagnosis',
    'linearizability',
    'rules',
    'evidence',
  ],
  'src/check/profiles': ['.', 'synod', 'register', 'fast', 'whole-log', 'multi'],
  'src/check/profiles/multi': [
    '.',
    'nodes',
    'stream',
    'commands',
    'configurations',
    'trimming',
    'slots',
  ],
  'src/report': ['formats', 'html', 'check', 'explore', 'text'],
  'src/drive': [
    '.',
    'maelstrom',
    'schedules',
    'parallel',
    'simulation',
    'shrink',
    'cluster',
    'roles',
    'scenario',
    'suite',
    'learn',
    'acceptor',
    'module',
    'adapter',
  ],
  'src/drive/maelstrom': ['report', '.', 'network'],
  'src/web': [
    '.',
    'playground',
    'models',
    'views',
    'cluster',
    'diagram',
    'lessons',
    'playback',
    'run',
  ],
  'src/vectors': ['.', 'model', 'fixtures', 'cases', 'table'],
  'src/map': ['propose', 'history', '.', 'replies', 'fields', 'syntax', 'storage'],
  'src/cli': ['.', 'check', 'drive', 'init', 'explore', 'terminal', 'loader'],
  'src/tools': ['site', 'results', 'tla', 'bench'],
  'src/tools/bench': ['histories', '.', 'loops', 'peers'],
  conformance: [
    'routes',
    'erasure',
    'vectors',
    'systems',
    'mutation-score',
    'subjects',
    'adapters',
    'starters',
  ],
};

// The erasure properties and the mutation score are tests too, with commands of their own.
const test = '\\.test\\.ts$|/testing/|^conformance/(erasure|mutation-score)/';
const thirdPartyAdapter = '^conformance/adapters/gryadka/';
// The files directly in src are the package's entry points.
const entryPoints = '^src/[^/]+\\.ts$';
// Shared utilities and errors, which every folder may import.
const baseFolder = '^src/base/';
// These files are the lowest layer of src/drive, although they lie directly in that folder.
const driveBase = '^src/drive/(verdict|common-report)\\.ts$';
const nodeOnly = '^src/(engine/(threads|general)|prove/formula|web)/(worker[^/]*|[^/]*-node)\\.ts$';

const folderRules = Object.entries(mayImport).map(([folder, targets]) => ({
  name: `direction-of-src-${folder}`,
  severity: 'error',
  from: { path: `^src/${folder}/`, pathNot: test },
  to: {
    path: '^src/',
    pathNot: [baseFolder, `^src/(${[folder, ...targets].join('|')})/`],
  },
}));

const inSubfolder = (folder, subfolder) =>
  subfolder === '.' ? `^${folder}/[^/]+$` : `^${folder}/${subfolder}/`;
const subfolderRules = Object.entries(subfolderOrder).flatMap(([folder, names]) => [
  ...names.slice(1).map((subfolder, index) => ({
    name: `direction-inside-${folder}-from-${subfolder}`,
    from: { path: inSubfolder(folder, subfolder), pathNot: test },
    to: {
      path: names.slice(0, index + 1).map((above) => inSubfolder(folder, above)),
      pathNot: driveBase,
    },
  })),
  {
    name: `subfolder-of-${folder}-is-listed`,
    from: {
      path: `^${folder}/[^/]+/`,
      pathNot: [test, ...names.map((subfolder) => inSubfolder(folder, subfolder))],
    },
    to: {},
  },
]);

const rules = [
  {
    name: 'no-circular',
    from: {},
    to: { circular: true },
  },
  {
    name: 'resolvable',
    comment: 'Third-party adapters install their dependencies in their own folders.',
    from: { pathNot: thirdPartyAdapter },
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
    name: 'conformance-imports-drive-and-trace-only',
    from: { path: '^conformance/', pathNot: [test, thirdPartyAdapter] },
    to: { path: '^src/', pathNot: ['^src/(drive|trace|report/text)/', baseFolder, entryPoints] },
  },
  {
    name: 'src-does-not-import-conformance',
    from: { path: '^src/', pathNot: test },
    to: { path: '^conformance/' },
  },
  {
    name: 'cli-imports-the-entry-point-of-drive',
    from: { path: '^src/cli/', pathNot: test },
    to: { path: '^src/drive/', pathNot: '^src/drive/drive\\.ts$' },
  },
  {
    name: 'src-imports-neither-data-nor-tools',
    from: { path: '^src/', pathNot: test },
    to: { path: '^(traces|\\.ci)/' },
  },
  {
    name: 'base-imports-model-only',
    from: { path: baseFolder, pathNot: test },
    to: { path: '^src/', pathNot: baseFolder },
  },
  {
    name: 'entry-points-import-no-programs',
    from: { path: entryPoints },
    to: { path: '^src/(cli|tools|web)/' },
  },
  {
    name: 'only-the-drive-entry-point-needs-node',
    comment: 'The exports of `paxcheck` also run in a browser.',
    from: {
      path: '^src/(index|model|deprecated[^/]*|library/(?!drive)[^/]*)\\.ts$',
      pathNot: test,
    },
    to: { path: '^src/(drive/|drive\\.ts|library/drive\\.ts)' },
  },
  {
    name: 'folder-of-src-is-listed',
    comment: 'Add a new folder to the table above.',
    from: {
      path: '^src/[^/]+/',
      pathNot: [test, baseFolder, `^src/(${Object.keys(mayImport).join('|')})/`],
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
      'Exceptions: the page bundles its packages, tools are not shipped, and ts-node is optional.',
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
    ...[...rules, ...subfolderRules].map((rule) => ({
      severity: 'error',
      ...rule,
    })),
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
