// Tests the teaching page in Chromium: every lesson step at every viewport, links, malformed traces
// and accessibility. Outside CI, screenshots go to screenshots/. Without Chromium, prints how to
// install it and skips.
//
//   FILE...    Runs only these test files.
//   --find     Only reports whether Chromium is available.
//   --picture  Runs no tests; retakes the screenshot in README.md and docs/guides/teaching.md.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildPage } from '../../src/tools/build/page.mjs';

const webFile = (name) => fileURLToPath(new URL(`../../src/web/${name}`, import.meta.url));
/** The same engine without the browser's own interface, which takes half of the tests' time. */
const HEADLESS_SHELL = 'chromium-headless-shell';
const CHROMIUM_COMMANDS = [
  HEADLESS_SHELL,
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
];

const succeeds = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;
const findInstalledChromium = () =>
  [process.env.PAXCHECK_CHROMIUM, ...CHROMIUM_COMMANDS].find(
    (name) => name !== undefined && succeeds(name, '--version'),
  );

const resolveExecutable = (name) =>
  basename(name) !== name
    ? name
    : spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim();

const launchOptions = (executablePath) => ({
  executablePath,
  // Without a GPU, Chromium would emulate one, which is slower than its software renderer.
  args: ['--no-sandbox', '--disable-dev-shm-usage', '--disable-gpu'],
});

/** Runs the page tests. All test files share one browser. */
async function runPageTests(executablePath, page, extraArguments) {
  const { chromium: browsers } = await import('playwright-core');
  const server = await browsers.launchServer({
    ...launchOptions(executablePath),
    host: '127.0.0.1',
  });
  const namesFiles = extraArguments.some((argument) => /^[^-].*\.test\.ts$/.test(argument));
  const vitestArguments = [
    fileURLToPath(new URL('../../node_modules/vitest/vitest.mjs', import.meta.url)),
    'run',
    '--project',
    'integration',
    ...(namesFiles ? [] : ['src/web/chromium']),
    ...extraArguments,
  ];
  const vitestProcess = spawn(process.execPath, vitestArguments, {
    stdio: 'inherit',
    env: { ...process.env, PAXCHECK_PAGE: page, PAXCHECK_BROWSER: server.wsEndpoint() },
  });
  const [status] = await once(vitestProcess, 'exit');
  process.exitCode = status ?? 1;
  await server.close();
}

/** Saves a screenshot of the faulty proposal of lesson 5. */
async function takeScreenshot(executablePath, page) {
  const { chromium: browsers } = await import('playwright-core');
  const browser = await browsers.launch(launchOptions(executablePath));
  const tab = await browser.newPage({
    viewport: { width: 1280, height: 720 },
    deviceScaleFactor: 1,
  });
  await tab.goto(`${pathToFileURL(page).href}#lesson=5&at=10`);
  await tab.getByRole('button', { name: 'Show answer' }).click();
  await saveScreenshot(tab, webFile('page.png'));
  await browser.close();
}

async function saveScreenshot(tab, path) {
  await tab.mouse.move(0, 0);
  await tab.screenshot({ path, animations: 'disabled' });
  console.log(`${path}: ${statSync(path).size} bytes`);
}

const chromium = findInstalledChromium();
const isFindOnly = process.argv.includes('--find');
if (chromium === undefined) {
  console.log(
    'skipped: no chromium; on Debian: apt-get install chromium-headless-shell, elsewhere: ' +
      'set the environment variable PAXCHECK_CHROMIUM to its path',
  );
  process.exitCode = isFindOnly ? 1 : 0;
} else if (!isFindOnly) {
  const folder = mkdtempSync(join(tmpdir(), 'paxcheck-page-'));
  const file = join(folder, 'page.html');
  await buildPage(file);
  if (process.argv.includes('--picture')) await takeScreenshot(resolveExecutable(chromium), file);
  else await runPageTests(resolveExecutable(chromium), file, process.argv.slice(2));
  rmSync(folder, { recursive: true, force: true });
}
