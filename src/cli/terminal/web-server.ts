/**
 * Serves a single page to the local machine only. The server listens on loopback and rejects
 * requests with a foreign Host header.
 */

import { createHash } from 'node:crypto';
import { type IncomingMessage, type ServerResponse, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { UsageError } from '../../base/usage-error.js';

const HOST = '127.0.0.1';
const LOOPBACK_NAMES = [HOST, 'localhost', '[::1]'];

export interface EmbeddedTrace {
  readonly name: string;
  readonly bytes: Buffer;
  /** Set if the page must check the trace as `check --strict` does. */
  readonly strict?: true;
}

export interface PageServer {
  readonly address: string;
  /** Resolves when the server has stopped. */
  readonly closed: Promise<void>;
  readonly close: () => void;
}

/**
 * Starts the server. Port 0 selects a free port. Rejects with UsageError if the port is
 * unavailable.
 */
export async function servePage(
  page: string,
  traces: readonly EmbeddedTrace[] = [],
  port = 0,
): Promise<PageServer> {
  const body = traces.length === 0 ? page : embedTraces(page, traces);
  const server = createServer((request, response) =>
    handleRequest(request, response, body, allowedHosts),
  );
  const allowedHosts = new Set<string>();
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(
        new UsageError(
          `Port ${port} is not available (${error.code ?? error.message}).`,
          'omit --port to use any free port',
        ),
      ),
    );
    server.listen(port, HOST, resolve);
  });
  const { port: actualPort } = server.address() as AddressInfo;
  for (const name of LOOPBACK_NAMES) allowedHosts.add(`${name}:${actualPort}`);
  return {
    address: `http://${HOST}:${actualPort}/`,
    closed: new Promise((resolve) => server.once('close', resolve)),
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Embeds the traces in the page as a JSON element, which browsers do not execute. */
export const embedTraces = (page: string, traces: readonly EmbeddedTrace[]): string =>
  page.replace(
    '<script id="code">',
    () =>
      '<script type="application/json" id="given">' +
      JSON.stringify(
        traces.map(({ name, bytes, strict }) => ({
          name,
          base64: bytes.toString('base64'),
          strict,
        })),
      ).replaceAll('<', '\\u003c') +
      '</script>\n<script id="code">',
  );

function handleRequest(
  { method, url, headers }: IncomingMessage,
  response: ServerResponse,
  body: string,
  allowedHosts: ReadonlySet<string>,
): void {
  const refusal = findRejectionResponse(method, url, allowedHosts.has(headers.host ?? ''));
  if (refusal !== null) {
    response
      .writeHead(refusal.status, {
        ...SECURITY_HEADERS,
        'Content-Type': 'text/plain; charset=utf-8',
      })
      .end(`${refusal.text}\n`);
    return;
  }
  response.writeHead(200, {
    ...SECURITY_HEADERS,
    'Content-Security-Policy': contentSecurityPolicy(body),
    'Content-Type': 'text/html; charset=utf-8',
    'Content-Length': Buffer.byteLength(body),
  });
  response.end(method === 'HEAD' ? undefined : body);
}

function findRejectionResponse(
  method: string | undefined,
  url: string | undefined,
  isAllowedHost: boolean,
): { readonly status: number; readonly text: string } | null {
  // Prevents DNS rebinding: a foreign site whose name resolves to this machine would send that name
  // as the Host.
  if (!isAllowedHost)
    return { status: 403, text: 'This server accepts requests only from this machine.' };
  if (method !== 'GET' && method !== 'HEAD')
    return { status: 405, text: 'This server accepts only GET and HEAD requests.' };
  return url === '/' || url === '/index.html'
    ? null
    : { status: 404, text: 'Not found. The teaching page is at /' };
}

const SECURITY_HEADERS = {
  'Cache-Control': 'no-store',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
};

/** Returns the page's content security policy, which also forbids embedding it in a frame. */
function contentSecurityPolicy(body: string): string {
  const script = /<script id="code">([\s\S]*?)<\/script>/.exec(body)?.[1] ?? '';
  return (
    `default-src 'none'; script-src ` +
    `'sha256-${createHash('sha256').update(script).digest('base64')}'; ` +
    `worker-src blob:; connect-src 'none'; base-uri 'none'; form-action 'none'; ` +
    `frame-ancestors 'none'`
  );
}
