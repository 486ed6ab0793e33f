import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { bundled } from './bundled.mjs';

const register = new URL('../src/cli/loader/register.mjs', import.meta.url).href;

export default defineConfig({
  test: {
    root: fileURLToPath(new URL('..', import.meta.url)),
    include: ['{model,src,conformance}/**/*.test.ts'],
    globalSetup: fileURLToPath(new URL('bundle-tests.mjs', import.meta.url)),
    setupFiles: [fileURLToPath(new URL('fast-check.mjs', import.meta.url))],
    // For what hangs only: on a busy machine a test may take ten times as long as usual.
    testTimeout: 180_000,
    maxWorkers: '100%',
    // Modules keep no state between tests: a worker loads each of them once.
    isolate: false,
    // Node loads them through our loader, which is quicker; only coverage needs to have them from vitest.
    experimental: process.argv.includes('--coverage')
      ? {}
      : { viteModuleRunner: false, nodeLoader: false },
    // Code under test starts worker threads, and these load TypeScript without vitest's help.
    execArgv: ['--import', register],
    // The starters ask there for the command.
    env: { PAXCHECK: `"${process.execPath}" "${bundled('src/cli/main.js')}"` },
    coverage: {
      provider: 'v8',
      include: ['{model,src,conformance}/**/*.ts'],
      exclude: ['**/*.test.ts'],
    },
  },
});
