/** Where the page starts, and where its worker does: they share one script. */
import { render } from 'preact';
import type { Given } from './explorer.js';
import { Explorer } from './explorer.js';
import type { Scope } from './run/search-worker.js';
import { serveSearch } from './run/search-worker.js';
import { STYLE } from './diagram/style.js';

/** The logs that `paxcheck web` put into the page. */
function givenLogs(): Given | null {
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
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);
  document.adoptedStyleSheets = [sheet];
  render(<Explorer given={givenLogs()} />, document.getElementById('page')!);
}

if (typeof document === 'undefined') serveSearch(globalThis as unknown as Scope);
else startPage();
