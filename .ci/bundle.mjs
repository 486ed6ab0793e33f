// Compiles the sources into few files, for Node takes longer to find hundreds of modules than to run them. What users, workers and
// adapters name keeps its place, so that a path relative to it is the same as in the sources; the rest is in dist/parts.
import { cpSync, readdirSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const root = fileURLToPath(new URL('..', import.meta.url));

const NAMED = ['src/index.ts', 'src/drive.ts', 'src/model.ts', 'src/cli/main.ts', 'src/cli/check/worker.ts', 'src/engine/threads/worker.ts', ...['compiler', 'loader', 'register'].map((name) => `src/cli/loader/${name}.mjs`)];
const subjects = ['conformance/subjects', 'conformance/adapters/typescript'].flatMap((folder) => readdirSync(root + folder, { recursive: true }).filter((name) => /(?<!\.test)\.ts$/.test(name)).map((name) => `${folder}/${name}`));
export const entries = [...NAMED, ...subjects];

const named = (file) => file.replace(/ts$/, 'js');

/** What a module finds beside itself it still finds from where it has come to. */
const places = {
  name: 'places',
  transform(code, id) {
    return code.includes('import.meta.url') ? code.replaceAll('import.meta.url', `import.meta.urlOf(${JSON.stringify(named(relative(root, id)))})`) : null;
  },
  renderChunk(code, { fileName }) {
    return code.replace(/import\.meta\.urlOf\("([^"]*)"\)/g, (_, place) => (place === fileName ? 'import.meta.url' : `new URL(${JSON.stringify(relative(dirname(fileName), place))}, import.meta.url).href`));
  },
};

/** Of Node's own modules those that take long to load and are seldom used, with the functions that we take from them: they are loaded by the first call. */
const SELDOM = { 'node:crypto': ['createHash', 'randomBytes', 'randomUUID'], 'node:http': ['createServer'] };
const late = {
  name: 'late',
  resolveId: (id) => (id in SELDOM ? `\0${id}` : null),
  load: (id) => SELDOM[id.slice(1)]?.map((name) => `export const ${name} = (...args) => process.getBuiltinModule('${id.slice(1)}').${name}(...args);`).join('\n') ?? null,
};

/** Small modules that most commands need; the others lie with those that are needed by the same commands. */
const TOGETHER = [
  { name: 'start', test: /node:|src.(base|cli.terminal.(exit-code|failure|paths|print|usage-error|version))/ },
  { name: 'model', test: /\/model.(?!lease|mutants|refinement)/ },
  { name: 'trace-writing', test: /src.trace.(from-|write)/ },
  { name: 'trace', test: /src.trace/ },
];

/** Writes into the folder all that runs. */
export async function bundle(folder) {
  const bundled = await rolldown({
    cwd: root,
    input: Object.fromEntries(entries.map((file) => [named(file), file])),
    platform: 'node',
    external: (id) => /^[^./\0]/.test(id) && !(id in SELDOM),
    plugins: [places, late],
  });
  await bundled.write({ dir: folder, comments: false, entryFileNames: '[name]', chunkFileNames: 'parts/[name].js', codeSplitting: { groups: TOGETHER } });
  await bundled.close();
  for (const data of ['spec/schema', 'src/map/maps']) cpSync(root + data, `${folder}/${data}`, { recursive: true });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundle(process.argv[2]);
