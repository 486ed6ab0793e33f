/** The entry point of both the page and its search worker, which share one script. */
import { render } from 'preact';
import type { Given } from './explorer.js';
import { Explorer } from './explorer.js';
import type { Scope } from './run/search-worker.js';
import { serveSearch } from './run/search-worker.js';
import { STYLE } from './diagram/style.js';

/** Returns the log files that `paxcheck web` embedded in the page, or null if there are none. */
function readEmbeddedLogs(): Given | null {
  const element = document.getElementById('given');
  if (element === null) return null;
  const files = JSON.parse(element.textContent) as readonly {
    readonly name: string;
    readonly base64: string;
  }[];
  return files.map(({ name, base64 }) => ({
    name,
    bytes: Uint8Array.from(atob(base64), (character) => character.charCodeAt(0)),
  }));
}

function startPage(): void {
  const styleSheet = new CSSStyleSheet();
  styleSheet.replaceSync(STYLE);
  document.adoptedStyleSheets = [styleSheet];
  render(<Explorer given={readEmbeddedLogs()} />, document.getElementById('page')!);
}

if (typeof document === 'undefined') serveSearch(globalThis as unknown as Scope);
else startPage();
