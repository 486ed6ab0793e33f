/** The built page in a real browser, for tests: `npm run test:page` says where both are. Every request that a page makes is written down. */
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';

/** The built page; without it the tests are skipped. */
export const PAGE = process.env.PAXCHECK_PAGE;
/** Where the browser listens that all tests share. */
const BROWSER = process.env.PAXCHECK_BROWSER;

/** Where a picture of each view goes. */
export const SCREENSHOTS = fileURLToPath(new URL('../../screenshots/', import.meta.url));

export const address = (hash = ''): string =>
  `${pathToFileURL(PAGE!).href}${hash === '' ? '' : `#${hash}`}`;

export async function findBrowser(): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  return chromium.connect(BROWSER!);
}

export interface Opened {
  readonly page: Page;
  /** Addresses that were asked for. */
  readonly requests: readonly string[];
  /** Errors that nobody caught, and what the console calls an error. */
  readonly errors: readonly string[];
}

/** `scripts` run before the page's own, where its policy does not reach them. */
export async function openPage(
  browser: Browser,
  hash = '',
  options: BrowserContextOptions = {},
  scripts: readonly string[] = [],
): Promise<Opened> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    reducedMotion: 'reduce',
    ...options,
  });
  for (const content of scripts) await context.addInitScript({ content });
  const page = await context.newPage();
  page.setDefaultTimeout(20_000);
  const requests: string[] = [];
  const errors: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  await page.goto(address(hash));
  return { page, requests, errors };
}

/** Requests for anything but the page itself and its own worker. */
export const foreign = (requests: readonly string[]): string[] =>
  requests.filter((url) => url.split('#')[0] !== address() && !url.startsWith('blob:'));

/** As somebody would who opens a file in the lab, or beside a log that is there already. */
export async function openTrace(
  page: Page,
  name: string,
  content: string | Uint8Array,
): Promise<void> {
  const drawer = page.getByRole('button', { name: /^(Lab|Report)$/ });
  if ((await page.locator('.drawer').count()) === 0) await drawer.click();
  await page.setInputFiles('input[type=file]', {
    name,
    mimeType: 'application/x-ndjson',
    buffer: Buffer.from(content),
  });
}
