// Compiles the sources into few files, for Node takes longer to find hundreds of modules than to run them. What users, workers and
// adapters name keeps its place, so that a path relative to it is the same as in the sources; the rest is in dist/parts.
import { cpSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const root = fileURLToPath(new URL('..', import.meta.url));

const NAMED = [
  'src/index.ts',
  'src/drive.ts',
  'src/model.ts',
  'src/cli/main.ts',
  'src/cli/check/worker.ts',
  'src/engine/threads/worker.ts',
  ...['compiler', 'loader', 'register'].map((name) => `src/cli/loader/${name}.mjs`),
];
const subjects = ['conformance/subjects', 'conformance/adapters/typescript'].flatMap((folder) =>
  readdirSync(root + folder, { recursive: true })
    .filter((name) => /(?<!\.test)\.ts$/.test(name))
    .map((name) => `${folder}/${name}`),
);
export const entries = [...NAMED, ...subjects];

const named = (file) => file.replace(/ts$/, 'js');

/** What a module finds beside itself it still finds from where it has come to. */
const places = (here) => ({
  name: 'places',
  transform(code, id) {
    return code.includes('import.meta.url')
      ? code.replaceAll(
          'import.meta.url',
          `urlOfSource(${JSON.stringify(named(relative(root, id)))})`,
        )
      : null;
  },
  renderChunk(code, { fileName }) {
    return code.replace(/urlOfSource\("([^"]*)"\)/g, (_, place) =>
      place === fileName
        ? here
        : `new URL(${JSON.stringify(relative(dirname(fileName), place))}, ${here}).href`,
    );
  },
});

/** Of Node's own modules those that take long to load and are seldom used, with the functions that we take from them: they are loaded by the first call. */
const SELDOM = {
  'node:crypto': ['createHash', 'randomBytes', 'randomUUID'],
  'node:http': ['createServer'],
  'node:child_process': ['execFileSync', 'spawn', 'spawnSync'],
};
const late = {
  name: 'late',
  resolveId: (id) => (id in SELDOM ? `\0${id}` : null),
  load: (id) =>
    SELDOM[id.slice(1)]
      ?.map(
        (name) =>
          `export const ${name} = (...args) => process.getBuiltinModule('${id.slice(1)}').${name}(...args);`,
      )
      .join('\n') ?? null,
};

/** Small modules that most commands need; the others lie with those that are needed by the same commands. */
const TOGETHER = [
  {
    name: 'start',
    test: /node:|src.(base|cli.terminal.(exit-code|failure|paths|print|usage-error|version))/,
  },
  { name: 'model', test: /\/model.(?!lease|mutants|refinement)/ },
  { name: 'trace-writing', test: /src.trace.(from-|write)/ },
  { name: 'trace', test: /src.trace/ },
];

const isExternal = (id) => /^[^./\0]/.test(id) && !(id in SELDOM);

/** Packages that scripts have in them, with their licences at the end. */
const TAKEN_IN = ['commander', '@commander-js/extra-typings'];
const licences = () =>
  TAKEN_IN.map(
    (name) => `/* ${name}\n${readFileSync(`${root}node_modules/${name}/LICENSE`, 'utf8')}*/`,
  ).join('\n');

/** A command once more, for src/cli/loader/scripts.ts: all that it always needs in one file. */
async function script(folder, command) {
  const entry = `\0${command}`;
  const text = `import ${JSON.stringify(`${root}src/cli/${command}/${command}.ts`)}; export * from ${JSON.stringify(`${root}src/cli/start.ts`)};`;
  const alone = {
    name: 'alone',
    resolveId: (id, importer, { kind }) =>
      id === entry
        ? id
        : kind === 'dynamic-import' && importer.endsWith('cli.ts') && !id.endsWith(`/${command}.js`)
          ? false
          : null,
    load: (id) => (id === entry ? text : null),
  };
  const bundled = await rolldown({
    cwd: root,
    input: entry,
    platform: 'node',
    external: (id) => isExternal(id) && !TAKEN_IN.includes(id),
    preserveEntrySignatures: 'allow-extension',
    checks: { ineffectiveDynamicImport: false },
    plugins: [alone, places('scriptUrl'), late],
  });
  await bundled.write({
    dir: folder,
    format: 'cjs',
    postFooter: ({ isEntry }) => (isEntry ? licences() : ''),
    comments: false,
    dynamicImportInCjs: false,
    entryFileNames: `scripts/${command}.cjs`,
    chunkFileNames: `scripts/${command}-[name].cjs`,
  });
  await bundled.close();
}

/** Writes into the folder all that runs. */
export async function bundle(folder) {
  const bundled = await rolldown({
    cwd: root,
    input: Object.fromEntries(entries.map((file) => [named(file), file])),
    platform: 'node',
    external: isExternal,
    plugins: [places('import.meta.url'), late],
  });
  await bundled.write({
    dir: folder,
    comments: false,
    entryFileNames: '[name]',
    chunkFileNames: 'parts/[name].js',
    codeSplitting: { groups: TOGETHER },
  });
  await bundled.close();
  for (const command of ['explore', 'check']) await script(folder, command);
  for (const data of ['spec/schema', 'src/map/maps'])
    cpSync(root + data, `${folder}/${data}`, { recursive: true });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundle(process.argv[2]);
