/** Finds Markdown links to files and headings that do not exist. */

import { posix } from 'node:path';
import { type MarkedToken, marked, Parser } from 'marked';

export interface Files {
  readonly exists: (path: string) => boolean;
  readonly read: (path: string) => string;
}

interface Page {
  readonly links: readonly string[];
  readonly anchors: ReadonlySet<string>;
}

const isExternal = (link: string): boolean => /^[a-z][a-z0-9+.-]*:/i.test(link);

/** Derives a heading's anchor as GitHub does, which numbers repeated headings. */
function anchorOf(headingHtml: string, earlierAnchors: ReadonlySet<string>): string {
  const stem = headingHtml
    .toLowerCase()
    .replace(/<[^>]*>|&#?\w+;|[^\p{L}\p{N}\s_-]/gu, '')
    .trim()
    .replaceAll(/\s/g, '-');
  let anchor = stem;
  for (let repeat = 1; earlierAnchors.has(anchor); repeat++) anchor = `${stem}-${repeat}`;
  return anchor;
}

function parsePage(markdown: string): Page {
  const links: string[] = [];
  const anchors = new Set<string>();
  void marked.walkTokens(marked.lexer(markdown), (anyToken) => {
    const token = anyToken as MarkedToken;
    if (token.type === 'heading') anchors.add(anchorOf(Parser.parseInline(token.tokens), anchors));
    if (token.type === 'link' || token.type === 'image') links.push(token.href);
  });
  return { links: links.filter((link) => !isExternal(link)), anchors };
}

/** Returns a message for each dead link in the start pages and the pages reachable from them. */
export function findDeadLinks(startPaths: readonly string[], files: Files): string[] {
  const pages = new Map(startPaths.map((path) => [path, parsePage(files.read(path))]));
  const problems: string[] = [];
  // The loop also visits the pages that it adds to the map.
  for (const [path, { links }] of pages) {
    for (const link of links) {
      const [file = '', anchor] = link.split('#');
      const target = file === '' ? path : posix.join(posix.dirname(path), file);
      if (!files.exists(target)) {
        problems.push(`${path} links to ${link}, but there is no file ${target}`);
        continue;
      }
      if (target.endsWith('.md') && !pages.has(target))
        pages.set(target, parsePage(files.read(target)));
      if (anchor !== undefined && pages.get(target)?.anchors.has(anchor) !== true)
        problems.push(`${path} links to ${link}, but ${target} has no such heading`);
    }
  }
  return problems;
}
