/**
 * Renders the README, and every file reachable from it by links, as HTML. Markdown is rendered,
 * source files are shown verbatim, and folders become lists.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Tokens } from 'marked';
import { Marked } from 'marked';
import { renderHtmlPage } from '../../report/html/html-page.js';
import type { Html } from '../../report/html/html.js';
import { html, verbatim } from '../../report/html/html.js';

const START_FILE = 'README.md';
const HOME_PAGE = 'index.html';
const VERSION_FILE = 'package.json';

/** The pages that the navigation bar links to. */
const NAVIGATION_PAGES: readonly (readonly [path: string, name: string])[] = [
  [HOME_PAGE, 'paxcheck'],
  ['learn.html', 'Learn Paxos step by step'],
  ['implementations.html', 'Implementations and their verdicts'],
];

const isPicture = (path: string): boolean => /\.(png|svg)$/.test(path);
const isExternalLink = (link: string): boolean => /^[a-z][a-z0-9+.-]*:/i.test(link);

/** Returns the site path of a project file. */
const sitePathOf = (path: string): string =>
  path === START_FILE
    ? HOME_PAGE
    : isPicture(path)
      ? path
      : `${path.replace(/\/$/, '/index').replace(/\.md$/, '')}.html`;

const pathToRoot = (pagePath: string): string => '../'.repeat(pagePath.split('/').length - 1);

/** Derives a heading's anchor as GitHub does, so that the same links work in both places. */
const anchorOf = (text: string): string =>
  text
    .toLowerCase()
    .replace(/<[^>]*>|&#?\w+;|[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(/\s/g, '-');

/** Wraps `main` in the common title and navigation. `pagePath` is the page's path on the site. */
export function renderSitePage(root: string, pagePath: string, title: string, main: Html): string {
  const { version } = JSON.parse(readFileSync(join(root, VERSION_FILE), 'utf8')) as {
    readonly version: string;
  };
  const summary = NAVIGATION_PAGES.map(
    ([path, name], index) =>
      html`${index > 0 ? ' · ' : ''}<a href="${pathToRoot(pagePath)}${path}">${name}</a>`,
  );
  return renderHtmlPage({
    version,
    title: title === 'paxcheck' ? title : `${title} - paxcheck`,
    heading: title,
    summary,
    main,
  }).text;
}

/** Renders all reachable documents, keyed by site path. All links between them are relative. */
export function documentPages(root: string): Map<string, string | Uint8Array> {
  const pages = new Map<string, string | Uint8Array>();
  const pendingFiles = [START_FILE];
  for (let path = pendingFiles.pop(); path !== undefined; path = pendingFiles.pop()) {
    const pagePath = sitePathOf(path);
    if (pages.has(pagePath)) continue;
    const rewriteLink = (link: string): string => {
      const target = resolveLink(root, path, link);
      if (target === null) return link;
      pendingFiles.push(target.path);
      return `${pathToRoot(pagePath)}${sitePathOf(target.path)}${target.anchor}`;
    };
    pages.set(pagePath, renderFile(root, path, pagePath, rewriteLink));
  }
  return pages;
}

function resolveLink(
  root: string,
  page: string,
  link: string,
): { readonly path: string; readonly anchor: string } | null {
  if (isExternalLink(link) || link.startsWith('#')) return null;
  const [target = '', anchor] = link.split('#');
  const path = posix.join(posix.dirname(page), target);
  if (!existsSync(join(root, path)))
    throw new Error(`${page} links to ${link}, which does not exist`);
  return {
    path: statSync(join(root, path)).isDirectory() ? `${path.replace(/\/$/, '')}/` : path,
    anchor: anchor === undefined ? '' : `#${anchor}`,
  };
}

function renderFile(
  root: string,
  path: string,
  pagePath: string,
  rewriteLink: (link: string) => string,
): string | Uint8Array {
  const file = join(root, path);
  if (isPicture(path)) return readFileSync(file);
  if (path.endsWith('/')) {
    const names = readdirSync(file).sort();
    return renderSitePage(
      root,
      pagePath,
      path,
      html`<ul>${names.map((name) => html`<li><code>${name}</code></li>`)}</ul>`,
    );
  }
  const text = readFileSync(file, 'utf8');
  if (!path.endsWith('.md'))
    return renderSitePage(
      root,
      pagePath,
      path,
      html`<pre class="scroll" tabindex="0">${verbatim(escapeHtml(text))}</pre>`,
    );
  const [, title = path, body = text] = /^# ([^\n]+)\n([^]*)$/.exec(text) ?? [];
  return renderSitePage(
    root,
    pagePath,
    title.replaceAll('`', ''),
    verbatim(renderMarkdown(body, rewriteLink)),
  );
}

const escapeHtml = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');

/**
 * Renders Markdown and rewrites its links. Raw HTML is dropped, because the project's pages use it
 * only for comments.
 */
function renderMarkdown(markdown: string, rewriteLink: (link: string) => string): string {
  const anchorCounts = new Map<string, number>();
  const markdownParser = new Marked({
    renderer: {
      html: () => '',
      heading({ tokens, depth }: Tokens.Heading) {
        const text = this.parser.parseInline(tokens);
        const anchor = anchorOf(text);
        const earlierCount = anchorCounts.get(anchor) ?? 0;
        anchorCounts.set(anchor, earlierCount + 1);
        return `<h${depth} id="${anchor}${earlierCount > 0 ? `-${earlierCount}` : ''}">${text}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link) {
        return `<a href="${escapeHtml(rewriteLink(href))}">${this.parser.parseInline(tokens)}</a>`;
      },
      image: ({ href, text }: Tokens.Image) =>
        `<img src="${escapeHtml(rewriteLink(href))}" alt="${escapeHtml(text)}" style="max-width:100%">`,
      code: ({ text }: Tokens.Code) =>
        `<pre class="scroll" tabindex="0"><code>${escapeHtml(text)}</code></pre>\n`,
    },
  });
  return markdownParser.parse(markdown, { async: false });
}

/** Returns a message for each link whose page or heading does not exist. */
export function findDeadLinks(pages: ReadonlyMap<string, string | Uint8Array>): string[] {
  const textOf = (pagePath: string): string | undefined => {
    const content = pages.get(pagePath);
    return typeof content === 'string' ? content : content === undefined ? undefined : '';
  };
  return [...pages].flatMap(([pagePath, content]) => {
    if (typeof content !== 'string') return [];
    const links = [...content.matchAll(/ (?:href|src)="([^"]*)"/g)]
      .map(([, link]) => link!.replaceAll('&amp;', '&'))
      .filter((link) => !isExternalLink(link));
    return links
      .filter((link) => {
        const [target = '', anchor] = link.split('#');
        const targetText = textOf(
          target === '' ? pagePath : posix.join(posix.dirname(pagePath), target),
        );
        return (
          targetText === undefined ||
          (anchor !== undefined && !targetText.includes(`id="${anchor}"`))
        );
      })
      .map((link) => `${pagePath} links to ${link}, which does not exist`);
  });
}
