// The teaching page in a real Chromium: every step of every lesson in every window, links, hostile traces, accessibility, and pictures of
// each view in screenshots/. Without Chromium this is skipped, and says how to get it. --find: only whether there is one; installs it on a machine of CI's own.
// --picture: no tests, but the picture in README.md and spec/teaching.md.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildPage } from './page.mjs';

const PICTURE = fileURLToPath(new URL('../src/web/page.png', import.meta.url));
const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

const works = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;
const installed = () =>
  [process.env.PAXCHECK_CHROMIUM, ...NAMES].find(
    (name) => name !== undefined && works(name, '--version'),
  );

function find() {
  const found = installed();
  if (found !== undefined || process.env.CI !== 'true' || process.getuid?.() !== 0) return found;
  const install = () => works('apt-get', 'install', '--yes', '--no-install-recommends', 'chromium');
  return install() || (works('apt-get', 'update') && install()) ? installed() : undefined;
}

const whereIs = (name) =>
  name.includes('/')
    ? name
    : spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim();

const launched = (executablePath) => ({
  executablePath,
  args: ['--no-sandbox', '--disable-dev-shm-usage'],
});

/** All test files share one browser. */
async function test(executablePath, page, options) {
  const { chromium: browsers } = await import('playwright-core');
  const server = await browsers.launchServer({ ...launched(executablePath), host: '127.0.0.1' });
  const vitest = [
    'vitest',
    'run',
    '--config',
    '.ci/vitest.config.mjs',
    '--testTimeout',
    '300000',
    '--hookTimeout',
    '60000',
    'src/web/chromium',
    ...options,
  ];
  const run = spawn('npx', vitest, {
    stdio: 'inherit',
    env: { ...process.env, PAXCHECK_PAGE: page, PAXCHECK_BROWSER: server.wsEndpoint() },
  });
  const [status] = await once(run, 'exit');
  process.exitCode = status ?? 1;
  await server.close();
}

/** Lesson 9, at its end. */
async function picture(executablePath, page) {
  const { chromium: browsers } = await import('playwright-core');
  const browser = await browsers.launch(launched(executablePath));
  const tab = await browser.newPage({
    viewport: { width: 1280, height: 720 },
    deviceScaleFactor: 1,
  });
  await tab.goto(`${pathToFileURL(page).href}#lesson=9&at=17&present`);
  await tab.getByRole('button', { name: 'Answer' }).first().click();
  await tab.mouse.move(0, 0);
  await tab.screenshot({ path: PICTURE });
  await browser.close();
  console.log(`${PICTURE}: ${statSync(PICTURE).size} bytes`);
}

const chromium = find();
const isAsked = process.argv.includes('--find');
if (chromium === undefined) {
  console.log(
    'skipped: no chromium; on Debian: apt-get install chromium, elsewhere: PAXCHECK_CHROMIUM=/path/to/chromium npm run test:page',
  );
  process.exitCode = isAsked ? 1 : 0;
} else if (!isAsked) {
  const folder = mkdtempSync(join(tmpdir(), 'paxcheck-page-'));
  const file = join(folder, 'page.html');
  await buildPage(file);
  if (process.argv.includes('--picture')) await picture(whereIs(chromium), file);
  else await test(whereIs(chromium), file, process.argv.slice(2));
  rmSync(folder, { recursive: true, force: true });
}
