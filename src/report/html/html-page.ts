/** Renders a self-contained HTML page that has no scripts and makes no network requests. */
import { createHash } from 'node:crypto';
import { STYLE } from './html-style.js';
import type { Content, Html } from './html.js';
import { html, verbatim } from './html.js';

export interface Page {
  /** The paxcheck version that generated the page. */
  readonly version: string;
  readonly title: string;
  readonly heading: string;
  readonly about: Content;
  readonly main: Content;
}

export function pageOf({ version, title, heading, about, main }: Page): Html {
  const styleHash = createHash('sha256').update(STYLE).digest('base64');
  return html`<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8"/>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'sha256-${verbatim(styleHash)}'; base-uri 'none'; form-action 'none'"/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<meta name="generator" content="paxcheck ${version}"/>
<title>${title}</title>
<style>${verbatim(STYLE)}</style>
</head>
<body>
<header><h1>${heading}</h1>
<p>${about}</p></header>
<main>
${main}
</main>
</body>
</html>
`;
}
