// Builds the teaching page: one HTML file with everything in it, for dist/. It may ask nobody for anything.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'vite';

const root = fileURLToPath(new URL('..', import.meta.url));

/** A script that holds `</script` or `<!--` would end, or begin a comment, too early. */
const inScript = (code) => code.replace(/<(?=\/script|!--)/gi, '\\x3C');

const sha256 = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

/**
 * What the page goes without: what is only quicker than something else that is there, which are the sweep and the reduction of the engine,
 * its masks for registers, and the readers of plain lines and of alike ones; and logs that are adopted as a whole, or have fast ballots, of which the page
 * has none. Those who import them do not notice.
 */
const LEFT_OUT = new Set(
  [
    'src/engine/sweep/sheets',
    'src/engine/sweep/sweep',
    'src/engine/space/reduce',
    'src/engine/space/leader-names',
    'src/engine/invariants/register',
    'src/trace/quick',
    'src/check/profiles/multi/stream/alike-events',
    'src/check/profiles/whole-log/whole-log',
    'src/check/profiles/whole-log/core',

    'src/report/check/whole',
    'src/report/text/whole-run',
    'src/trace/wire/whole-fields',
    'model/rules/whole-rules',
    'src/check/profiles/fast/fast',
    'src/check/rules/fast-stages',
    'src/trace/wire/fast',
    'model/fast',
  ].map((name) => `${root}${name}.js`),
);
const smaller = {
  name: 'smaller',
  enforce: 'pre',
  resolveId: (id, importer = root) =>
    id.startsWith('.') && LEFT_OUT.has(resolve(dirname(importer), id))
      ? `${root}src/web/left-out.ts`
      : null,
};

/** Styles without the spaces that people need, and the schema without what nobody reads here. What is around them in their modules does not need them either. */
const tight = {
  name: 'tight',
  enforce: 'pre',
  transform(code, id) {
    if (/(style[\w-]*|palette)\.ts$/.test(id))
      return code.replace(/ *([{}])\s*|([;:,]) +/g, '$1$2').replaceAll(';}', '}');
    if (!id.endsWith('.schema.json')) return null;
    // A description of an object is for people; messages have those of values.
    return JSON.stringify(
      JSON.parse(code, (_key, part) =>
        typeof part?.title === 'string'
          ? { ...part, title: undefined, ...(part.type === 'object' && { description: undefined }) }
          : part,
      ),
    );
  },
};

/** To see how large the rest is: these modules of src/web without what is in them. */
const hollow = (modules) => ({
  name: 'hollow',
  load(id) {
    if (!modules.includes(id.slice(`${root}src/web/`.length))) return null;
    const names = [
      ...readFileSync(id, 'utf8').matchAll(/^export (?:const|(?:async )?function) (\w+)/gm),
    ].map(([, name]) => name);
    return names.map((name) => `export const ${name} = globalThis.nothing;`).join('\n');
  },
});

async function bundle(without = []) {
  const result = await build({
    root,
    configFile: false,
    logLevel: 'error',
    plugins: [smaller, tight, hollow(without)],
    build: {
      write: false,
      target: 'es2022',
      modulePreload: false,
      rolldownOptions: { input: `${root}src/web/main.tsx`, output: { format: 'iife' } },
    },
  });
  const { output } = Array.isArray(result) ? result[0] : result;
  if (output.length !== 1)
    throw new Error(
      `the page must be one file, not ${output.map(({ fileName }) => fileName).join(', ')}`,
    );
  return inScript(output[0].code.trim());
}

const page = (script) => `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src ${sha256(script)}; worker-src blob:; connect-src 'none'; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>Paxos, step by step</title>
</head>
<body>
<div id="page"><noscript>This page needs JavaScript; it asks nobody for anything.</noscript></div>
<script id="code">${script}</script>
</body>
</html>
`;

const packed = (text) => gzipSync(text, { level: 9 }).length;

const LESSONS = ['lessons/basic.ts', 'lessons/deep.ts', 'lessons/registers.ts', 'lessons/logs.ts'];
/** Where the checker of traces comes in: the same that `paxcheck check` has, with all that it can say. */
const CHECKER = ['playback/trace-file.ts', 'views/trace.tsx', 'views/report.tsx', 'run/origin.ts'];

/** In bytes, packed: CONTRIBUTING.md says why. */
const LIMITS = { proper: 75_600, withoutLessons: 172_000 };

/** Writes the page to the file, and returns it. */
export async function buildPage(file) {
  const text = page(await bundle());
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return text;
}

/** How large it is, in a sentence. Throws if that is too much: for those who change the page, not for those who install it. */
async function sizeOf(text) {
  const withoutLessons = packed(page(await bundle(LESSONS)));
  const proper = packed(page(await bundle([...LESSONS, ...CHECKER])));
  const size = `the page: ${packed(text)} bytes with gzip; ${withoutLessons} without the lessons, ${proper} also without the checker of traces`;
  if (proper > LIMITS.proper || withoutLessons > LIMITS.withoutLessons)
    throw new Error(
      `${size}; at most ${LIMITS.withoutLessons} and ${LIMITS.proper}: see LIMITS in .ci/page.mjs`,
    );
  return size;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  console.log(
    await sizeOf(await buildPage(process.argv[2] ?? `${root}dist/src/web/page.html`)),
  );
