/** The README, and every file that a page links to, as HTML: Markdown is rendered, sources are shown as they are, folders as a list. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Tokens } from 'marked';
import { Marked } from 'marked';
import { pageOf } from '../../report/html/html-page.js';
import type { Html } from '../../report/html/html.js';
import { html, verbatim } from '../../report/html/html.js';

const START = 'README.md';
const HOME = 'index.html';
const VERSION_FILE = 'package.json';

/** What is on the site and is no file of the project. */
const MADE: readonly (readonly [path: string, name: string])[] = [
  [HOME, 'paxcheck'],
  ['learn.html', 'Learn Paxos step by step'],
  ['implementations.html', 'Implementations and their verdicts'],
];

const isPicture = (path: string): boolean => /\.(png|svg)$/.test(path);
const isElsewhere = (link: string): boolean => /^[a-z][a-z0-9+.-]*:/i.test(link);

/** Where a file of the project is on the site. */
const placeOf = (path: string): string =>
  path === START
    ? HOME
    : isPicture(path)
      ? path
      : `${path.replace(/\/$/, '/index').replace(/\.md$/, '')}.html`;

const up = (from: string): string => '../'.repeat(from.split('/').length - 1);

/** As GitHub names headings, so that links in the sources work in both. */
const anchorOf = (text: string): string =>
  text
    .toLowerCase()
    .replace(/<[^>]*>|&[a-z]+;|[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(/\s/g, '-');

/** Title and way home are the same on every page. `at`: the place of the page. */
export function sitePage(root: string, at: string, title: string, main: Html): string {
  const { version } = JSON.parse(readFileSync(join(root, VERSION_FILE), 'utf8')) as {
    readonly version: string;
  };
  const about = MADE.map(
    ([path, name], index) => html`${index > 0 ? ' · ' : ''}<a href="${up(at)}${path}">${name}</a>`,
  );
  return pageOf({
    version,
    title: title === 'paxcheck' ? title : `${title} - paxcheck`,
    heading: title,
    about,
    main,
  }).text;
}

/** Each page by its place; all links between them are relative. */
export function documentPages(root: string): Map<string, string | Uint8Array> {
  const pages = new Map<string, string | Uint8Array>();
  const waiting = [START];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
    const place = placeOf(path);
    if (pages.has(place)) continue;
    const follow = (link: string): string => {
      const target = linkedFrom(root, path, link);
      if (target === null) return link;
      waiting.push(target.path);
      return `${up(place)}${placeOf(target.path)}${target.anchor}`;
    };
    pages.set(place, contentOf(root, path, place, follow));
  }
  return pages;
}

function linkedFrom(
  root: string,
  page: string,
  link: string,
): { readonly path: string; readonly anchor: string } | null {
  if (isElsewhere(link) || link.startsWith('#')) return null;
  const [target = '', anchor] = link.split('#');
  const path = posix.join(posix.dirname(page), target);
  if (!existsSync(join(root, path)))
    throw new Error(`${page} links to ${link}, which is not there`);
  return {
    path: statSync(join(root, path)).isDirectory() ? `${path.replace(/\/$/, '')}/` : path,
    anchor: anchor === undefined ? '' : `#${anchor}`,
  };
}

function contentOf(
  root: string,
  path: string,
  place: string,
  follow: (link: string) => string,
): string | Uint8Array {
  const file = join(root, path);
  if (isPicture(path)) return readFileSync(file);
  if (path.endsWith('/')) {
    const names = readdirSync(file).sort();
    return sitePage(
      root,
      place,
      path,
      html`<ul>${names.map((name) => html`<li><code>${name}</code></li>`)}</ul>`,
    );
  }
  const text = readFileSync(file, 'utf8');
  if (!path.endsWith('.md'))
    return sitePage(
      root,
      place,
      path,
      html`<pre class="scroll" tabindex="0">${verbatim(escaped(text))}</pre>`,
    );
  const [, title = path, body = text] = /^# ([^\n]+)\n([^]*)$/.exec(text) ?? [];
  return sitePage(root, place, title.replaceAll('`', ''), verbatim(rendered(body, follow)));
}

const escaped = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');

/** The pages are ours; HTML in them is none but comments. */
function rendered(markdown: string, follow: (link: string) => string): string {
  const seen = new Map<string, number>();
  const marked = new Marked({
    renderer: {
      html: () => '',
      heading({ tokens, depth }: Tokens.Heading) {
        const text = this.parser.parseInline(tokens);
        const anchor = anchorOf(text);
        const before = seen.get(anchor) ?? 0;
        seen.set(anchor, before + 1);
        return `<h${depth} id="${anchor}${before > 0 ? `-${before}` : ''}">${text}</h${depth}>\n`;
      },
      link({ href, tokens }: Tokens.Link) {
        return `<a href="${escaped(follow(href))}">${this.parser.parseInline(tokens)}</a>`;
      },
      image: ({ href, text }: Tokens.Image) =>
        `<img src="${escaped(follow(href))}" alt="${escaped(text)}" style="max-width:100%">`,
      code: ({ text }: Tokens.Code) =>
        `<pre class="scroll" tabindex="0"><code>${escaped(text)}</code></pre>\n`,
    },
  });
  return marked.parse(markdown, { async: false });
}

/** Links that lead to no page, or to no heading of it, each as a sentence. */
export function deadLinks(pages: ReadonlyMap<string, string | Uint8Array>): string[] {
  const textOf = (place: string): string | undefined => {
    const content = pages.get(place);
    return typeof content === 'string' ? content : content === undefined ? undefined : '';
  };
  return [...pages].flatMap(([place, content]) => {
    if (typeof content !== 'string') return [];
    const links = [...content.matchAll(/ (?:href|src)="([^"]*)"/g)]
      .map(([, link]) => link!.replaceAll('&amp;', '&'))
      .filter((link) => !isElsewhere(link));
    return links
      .filter((link) => {
        const [target = '', anchor] = link.split('#');
        const found = textOf(target === '' ? place : posix.join(posix.dirname(place), target));
        return found === undefined || (anchor !== undefined && !found.includes(`id="${anchor}"`));
      })
      .map((link) => `${place} links to ${link}, which is not there`);
  });
}
