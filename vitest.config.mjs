// A test file's name decides its suite, and `vitest --mode` selects the suite (see CONTRIBUTING.md).
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { bundled } from './src/testing/bundled.mjs';

const root = fileURLToPath(new URL('./.', import.meta.url));
const register = new URL('./src/cli/loader/register.mjs', import.meta.url).href;

const testFiles = ['model', 'src', 'conformance'].flatMap((folder) =>
  readdirSync(root + folder, { recursive: true })
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .filter((file) => file.endsWith('.test.ts') && !file.includes('/node_modules/')),
);

// `paxcheck init` copies these tests into users' projects, so they keep their plain names.
const isTemplate = (file) =>
  file.startsWith('conformance/starters/') ||
  file === 'conformance/vectors/typescript/vectors.test.ts';
const isIntegrationTest = (file) => file.endsWith('.integration.test.ts') || isTemplate(file);
const isSlowTest = (file) => file.endsWith('.slow.test.ts');
const isUnitTest = (file) => !isIntegrationTest(file) && !isSlowTest(file);

/** A unit test that reads PAXCHECK_SLOW runs a sample of its cases in `npm test`. */
const isSampled = (file) =>
  isUnitTest(file) && readFileSync(root + file, 'utf8').includes('PAXCHECK_SLOW');

/** The suites by Vitest mode. `size` is the value of PAXCHECK_SLOW; `test` is the default mode. */
const SUITES = {
  test: { includes: isUnitTest },
  // The unit tests that the slow suite omits. CI runs both suites on the newest Node.
  unsampled: { includes: (file) => isUnitTest(file) && !isSampled(file) },
  integration: { includes: isIntegrationTest, size: '1' },
  slow: { includes: (file) => isSlowTest(file) || isSampled(file), size: '1' },
  exhaustive: { includes: () => true, size: 'all' },
};

/** Knip loads this file in Vite's two standard modes. */
const KNIP_MODES = ['development', 'production'];

export default defineConfig(({ mode }) => {
  const suite = KNIP_MODES.includes(mode) ? SUITES.test : SUITES[mode];
  if (suite === undefined)
    throw new Error(`Unknown test mode "${mode}". Use one of: ${Object.keys(SUITES).join(', ')}.`);
  const { includes, size } = suite;
  const isUnitSuite = size === undefined;
  return {
    test: {
      root,
      include: testFiles.filter(includes),
      // Unit tests start no programs, so they do not wait for the bundle.
      globalSetup: isUnitSuite ? [] : [`${root}src/testing/bundle-tests.mjs`],
      setupFiles: [`${root}src/testing/fast-check.mjs`],
      // The timeouts only catch hangs: on a busy machine a test can take ten times as long.
      testTimeout: isUnitSuite ? 180_000 : 600_000,
      hookTimeout: 180_000,
      maxWorkers: '100%',
      // Modules keep no state between tests, so each worker loads them only once.
      isolate: false,
      // Our loader is faster than Vitest's module runner, which only coverage needs.
      experimental: process.argv.includes('--coverage')
        ? {}
        : { viteModuleRunner: false, nodeLoader: false },
      // Worker threads started by the code under test load TypeScript without Vitest.
      execArgv: ['--import', register],
      env: {
        // The templates read the paxcheck command and the vectors' folder from these variables.
        PAXCHECK: `"${process.execPath}" "${bundled('src/cli/main.js')}"`,
        PAXOS_VECTORS: `${root}traces/vectors`,
        ...(!isUnitSuite && { PAXCHECK_SLOW: size }),
      },
      coverage: {
        provider: 'v8',
        include: ['{model,src,conformance}/**/*.ts'],
        exclude: ['**/*.test.ts'],
      },
    },
  };
});
