/**
 * Helpers for testing the built page in Chromium. `npm run test:page` supplies the page and the
 * browser through environment variables.
 */

import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, BrowserType, Page } from 'playwright-core';

/** The path of the built page. The browser tests are skipped if it is not set. */
export const PAGE_PATH = process.env.PAXCHECK_PAGE;
/** The endpoint of the browser server that all tests share. */
const BROWSER_ENDPOINT = process.env.PAXCHECK_BROWSER;
/** The path of a Firefox to use instead of that server. Each test file starts its own. */
const FIREFOX_PATH = process.env.PAXCHECK_FIREFOX;

/** The folder that receives a screenshot of each view. */
const SCREENSHOT_DIR = fileURLToPath(new URL('../../../screenshots/', import.meta.url));

/** Saves a picture for a person to look at. No test reads the pictures, so CI takes none. */
export async function saveScreenshot(page: Page, name: string, fullPage = false): Promise<void> {
  if (process.env.CI !== 'true')
    await page.screenshot({ path: `${SCREENSHOT_DIR}${name}.png`, fullPage });
}

export const pageUrl = (hash = ''): string =>
  `${pathToFileURL(PAGE_PATH!).href}${hash === '' ? '' : `#${hash}`}`;

export async function connectBrowser(): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  if (FIREFOX_PATH === undefined) return chromium.connect(BROWSER_ENDPOINT!);
  // The two releases differ in no call that the tests make.
  const { firefox } = (await import('playwright-firefox-esr')) as unknown as {
    firefox: BrowserType;
  };
  return firefox.launch({
    // This channel drives an ordinary Firefox over WebDriver BiDi.
    channel: 'moz-firefox',
    executablePath: FIREFOX_PATH,
    firefoxUserPrefs: { 'ui.prefersReducedMotion': 1 },
  });
}

export interface OpenedPage {
  readonly page: Page;
  /** The URLs that the page requested. */
  readonly requests: readonly string[];
  /** The page's uncaught exceptions and console errors. */
  readonly errors: readonly string[];
}

/**
 * Opens the teaching page in a new browser context and records its requests and errors. `scripts`
 * run before the page's own script and are exempt from its content security policy.
 */
export async function openPage(
  browser: Browser,
  hash = '',
  options: BrowserContextOptions = {},
  scripts: readonly string[] = [],
): Promise<OpenedPage> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    // Firefox cannot emulate media features, so `connectBrowser` sets a preference instead.
    ...(FIREFOX_PATH === undefined && { reducedMotion: 'reduce' }),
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
  await page.goto(pageUrl(hash));
  return { page, requests, errors };
}

/** Returns the requested URLs other than those of the teaching page itself and its web worker. */
export const externalRequests = (requests: readonly string[]): string[] =>
  requests.filter((url) => url.split('#')[0] !== pageUrl() && !url.startsWith('blob:'));

/**
 * Uploads a trace file through the page's file input. If necessary, it first opens the side panel
 * (Lab or Report) that contains the input.
 */
export async function openTrace(
  page: Page,
  name: string,
  content: string | Uint8Array,
): Promise<void> {
  const drawerButton = page.getByRole('button', { name: /^(Lab|Report)$/ });
  if ((await page.locator('.drawer').count()) === 0) await drawerButton.click();
  await page.setInputFiles('input[type=file]', {
    name,
    mimeType: 'application/x-ndjson',
    buffer: Buffer.from(content),
  });
}
