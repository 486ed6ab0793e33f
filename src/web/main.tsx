/** The entry point of both the page and its search worker, which share one script. */

import { options, render } from 'preact';
import { type EmbeddedLogs, App } from './app.js';
import { PAGE_STYLE } from './diagram/style.js';
import { escapeTextOf } from './escape-text.js';
import { MODEL_STYLE } from './models/style.js';
import { type WorkerScope, serveSearch } from './run/search-worker.js';

/** Returns the log files that `paxcheck web` embedded in the page, or null if there are none. */
function readEmbeddedLogs(): EmbeddedLogs | null {
  const element = document.getElementById('given');
  if (element === null) return null;
  const files = JSON.parse(element.textContent) as readonly {
    readonly name: string;
    readonly base64: string;
    readonly strict?: true;
  }[];
  return files.map(({ base64, ...file }) => ({
    ...file,
    bytes: Uint8Array.from(atob(base64), (character) => character.charCodeAt(0)),
  }));
}

function startPage(): void {
  const styleSheet = new CSSStyleSheet();
  styleSheet.replaceSync(PAGE_STYLE + MODEL_STYLE);
  document.adoptedStyleSheets = [styleSheet];
  options.vnode = escapeTextOf;
  render(<App embeddedLogs={readEmbeddedLogs()} />, document.getElementById('page')!);
}

if (typeof document === 'undefined') serveSearch(globalThis as unknown as WorkerScope);
else startPage();
