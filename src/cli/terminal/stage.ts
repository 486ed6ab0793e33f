/** The teaching page in a browser, with traces to open in it. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { UsageError } from './usage-error.js';
import type { GivenTrace } from './web-server.js';
import { servePage } from './web-server.js';

/** Beside the code in dist/; from source, in the dist/ that was built last. */
const places = ['../../web/page.html', '../../../dist/src/web/page.html'].map(
  (path) => new URL(path, import.meta.url),
);
export const builtPage = (): URL | undefined => places.find((place) => existsSync(place));

export function pageText(): string {
  const file = builtPage() ?? buildPage();
  if (file === undefined)
    throw new UsageError(
      'the page was not built yet',
      'from source: npm run build; the package has it',
    );
  return readFileSync(file, 'utf8');
}

/** A clone has what it takes, once `npm start` has installed it. */
function buildPage(): URL | undefined {
  const tool = new URL('../../../.ci/page.mjs', import.meta.url);
  if (!existsSync(tool)) return undefined;
  console.error('paxcheck: building the page, this once ...');
  spawnSync(process.execPath, [fileURLToPath(tool), fileURLToPath(places.at(-1)!)], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return builtPage();
}

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>>> = {
  darwin: ['open'],
  win32: ['cmd', '/c', 'start', ''],
};

/** A browser that cannot be started is no error: the address is printed. */
function openInBrowser(address: string): void {
  const [command, ...args] = OPENERS[process.platform] ?? ['xdg-open'];
  const child = spawn(command, [...args, address], { stdio: 'ignore', detached: true });
  child.on('error', () =>
    console.error(`paxcheck: no browser could be started (${command}); open the address yourself`),
  );
  child.unref();
}

/** Until Ctrl-C. `print` is given the address. */
export async function serveStage(
  page: string,
  given: readonly GivenTrace[],
  { port = 0, open = true, print = console.log as (text: string) => void } = {},
): Promise<void> {
  const { address, closed, close } = await servePage(page, given, port);
  print(`${address}\nCtrl-C ends it.`);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, close);
  if (open) openInBrowser(address);
  await closed;
}

/** After a report: the run that it is about, if there is one. The report has stdout for itself. */
export async function openRun(name: string, trace: string | undefined): Promise<void> {
  const print = (text: string): void => console.error(text);
  if (trace === undefined) print('paxcheck: --open: there is no run to show');
  else await serveStage(pageText(), [{ name, bytes: Buffer.from(trace) }], { print });
}
