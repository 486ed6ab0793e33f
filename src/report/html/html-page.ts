/** Renders a self-contained HTML page that has no scripts and makes no network requests. */

import { createHash } from 'node:crypto';
import { REPORT_STYLE } from './html-style.js';
import { type HtmlContent, type Html, html, verbatim } from './html.js';

export interface HtmlPage {
  /** The paxcheck version that generated the page. */
  readonly version: string;
  readonly title: string;
  readonly heading: string;
  readonly summary: HtmlContent;
  readonly main: HtmlContent;
  /** Trusted style rules that only this page needs. */
  readonly extraStyle?: string | undefined;
}

export function renderHtmlPage(page: HtmlPage): Html {
  const { version, title, heading, summary, main, extraStyle = '' } = page;
  const style = REPORT_STYLE + extraStyle;
  const styleHash = createHash('sha256').update(style).digest('base64');
  return html`<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8"/>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; \
style-src 'sha256-${verbatim(styleHash)}'; base-uri 'none'; form-action 'none'"/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<meta name="generator" content="paxcheck ${version}"/>
<title>${title}</title>
<style>${verbatim(style)}</style>
</head>
<body>
<header><h1>${heading}</h1>
<p>${summary}</p></header>
<main>
${main}
</main>
</body>
</html>
`;
}
