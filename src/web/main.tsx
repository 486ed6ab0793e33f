/** The entry point of both the page and its search worker, which share one script. */

import { options, render } from 'preact';
import { App } from './app.js';
import { PAGE_STYLE } from './diagram/style.js';
import { ErrorBoundary } from './error-boundary.js';
import { escapeTextOf } from './escape-text.js';
import { MODEL_STYLE } from './models/style.js';
import { type WorkerScope, serveSearch } from './run/search-worker.js';

function startPage(): void {
  const styleSheet = new CSSStyleSheet();
  styleSheet.replaceSync(PAGE_STYLE + MODEL_STYLE);
  document.adoptedStyleSheets = [styleSheet];
  options.vnode = escapeTextOf;
  render(
    <ErrorBoundary>
      <App />
    </ErrorBoundary>,
    document.getElementById('page')!,
  );
}

if (typeof document === 'undefined') serveSearch(globalThis as unknown as WorkerScope);
else startPage();
