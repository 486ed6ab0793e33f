/**
 * Serves a single page to the local machine only. The server listens on loopback and rejects
 * requests with a foreign Host header.
 */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import { openTrace } from '../../trace/files/files.js';
import { TraceError } from '../../trace/parse/errors.js';
import { UsageError } from './usage-error.js';

const HOST = '127.0.0.1';
const LOOPBACK_NAMES = [HOST, 'localhost', '[::1]'];

/** The size limit for a trace, which is embedded in the page. */
export const MAX_TRACE_BYTES = 64 * 2 ** 20;

export interface EmbeddedTrace {
  readonly name: string;
  /** The raw bytes of the trace file. The web page checks whether they are valid text. */
  readonly bytes: Buffer;
}

/** Reads a file unchanged. Throws UsageError if it is unreadable or too large to embed. */
export function loadTrace(file: string): EmbeddedTrace {
  try {
    const { size } = statSync(file);
    if (size > MAX_TRACE_BYTES)
      throw new UsageError(
        `${file} has ${size} bytes; the page takes at most ${MAX_TRACE_BYTES}`,
        'paxcheck shrink keeps the lines that matter',
      );
    return { name: basename(file), bytes: readFileSync(file) };
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new UsageError(
      `${file} cannot be read (${(error as NodeJS.ErrnoException).code ?? 'unknown reason'})`,
      'name a file with a trace',
    );
  }
}

/**
 * Reads a trace for the page, decompressed and extracted from any surrounding log lines. On a trace
 * error it returns the raw file, so that the page reports the error.
 */
export async function loadExtractedTrace(file: string): Promise<EmbeddedTrace> {
  const rawFile = loadTrace(file);
  const chunks: Uint8Array[] = [];
  let bytesRead = 0;
  try {
    for await (const chunk of openTrace(file).input) {
      bytesRead += chunk.length;
      if (bytesRead > MAX_TRACE_BYTES) return rawFile;
      chunks.push(chunk);
    }
  } catch (error) {
    if (error instanceof TraceError) return rawFile;
    throw error;
  }
  return { ...rawFile, bytes: Buffer.concat(chunks) };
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
          `port ${port} cannot be had (${error.code ?? error.message})`,
          'leave out --port for one that is free',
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
const embedTraces = (page: string, traces: readonly EmbeddedTrace[]): string =>
  page.replace(
    '<script id="code">',
    () =>
      '<script type="application/json" id="given">' +
      JSON.stringify(
        traces.map(({ name, bytes }) => ({ name, base64: bytes.toString('base64') })),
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
  if (!isAllowedHost) return { status: 403, text: 'This page is for this machine only.' };
  if (method !== 'GET' && method !== 'HEAD')
    return { status: 405, text: 'There is nothing to change here.' };
  return url === '/' || url === '/index.html'
    ? null
    : { status: 404, text: 'There is only one page here: /' };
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
