/** Serves one page to this machine, and to nobody else: it listens on loopback, and answers requests for its own name only. */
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
const NAMES = [HOST, 'localhost', '[::1]'];

/** The trace goes into the page. */
export const MAX_TRACE_BYTES = 64 * 2 ** 20;

export interface GivenTrace {
  readonly name: string;
  /** As they are: the page looks for itself whether they are text. */
  readonly bytes: Buffer;
}

/** Throws UsageError for a file that cannot be read, or is too large for a page. */
export function loadTrace(file: string): GivenTrace {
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

/** The same as the page can read it: unpacked, and without what a log has around it. What is wrong with a file, the page says. */
export async function loadPlain(file: string): Promise<GivenTrace> {
  const given = loadTrace(file);
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const chunk of openTrace(file).input) {
      bytes += chunk.length;
      if (bytes > MAX_TRACE_BYTES) return given;
      chunks.push(chunk);
    }
  } catch (error) {
    if (error instanceof TraceError) return given;
    throw error;
  }
  return { ...given, bytes: Buffer.concat(chunks) };
}

export interface Served {
  readonly address: string;
  /** When it does not serve any more. */
  readonly closed: Promise<void>;
  readonly close: () => void;
}

/** Port 0: any that is free. Rejects with UsageError if the port is taken. */
export async function servePage(
  page: string,
  given: readonly GivenTrace[] = [],
  port = 0,
): Promise<Served> {
  const body = given.length === 0 ? page : withTraces(page, given);
  const server = createServer((request, response) => answer(request, response, body, allowed));
  const allowed = new Set<string>();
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
  const { port: actual } = server.address() as AddressInfo;
  for (const name of NAMES) allowed.add(`${name}:${actual}`);
  return {
    address: `http://${HOST}:${actual}/`,
    closed: new Promise((resolve) => server.once('close', resolve)),
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Data in an element that no browser runs. */
const withTraces = (page: string, given: readonly GivenTrace[]): string =>
  page.replace(
    '<script id="code">',
    () =>
      `<script type="application/json" id="given">${JSON.stringify(given.map(({ name, bytes }) => ({ name, base64: bytes.toString('base64') }))).replaceAll('<', '\\u003c')}</script>\n<script id="code">`,
  );

function answer(
  { method, url, headers }: IncomingMessage,
  response: ServerResponse,
  body: string,
  allowed: ReadonlySet<string>,
): void {
  const refusal = refusalOf(method, url, allowed.has(headers.host ?? ''));
  if (refusal !== null) {
    response
      .writeHead(refusal.status, { ...HEADERS, 'Content-Type': 'text/plain; charset=utf-8' })
      .end(`${refusal.text}\n`);
    return;
  }
  response.writeHead(200, {
    ...HEADERS,
    'Content-Security-Policy': policyOf(body),
    'Content-Type': 'text/html; charset=utf-8',
    'Content-Length': Buffer.byteLength(body),
  });
  response.end(method === 'HEAD' ? undefined : body);
}

function refusalOf(
  method: string | undefined,
  url: string | undefined,
  isOurs: boolean,
): { readonly status: number; readonly text: string } | null {
  // A page of somebody else that had its name lead here would be asked for under that name.
  if (!isOurs) return { status: 403, text: 'This page is for this machine only.' };
  if (method !== 'GET' && method !== 'HEAD')
    return { status: 405, text: 'There is nothing to change here.' };
  return url === '/' || url === '/index.html'
    ? null
    : { status: 404, text: 'There is only one page here: /' };
}

const HEADERS = {
  'Cache-Control': 'no-store',
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
};

/** What the page says of itself, and that nobody may put it in a frame. */
function policyOf(body: string): string {
  const script = /<script id="code">([\s\S]*?)<\/script>/.exec(body)?.[1] ?? '';
  return `default-src 'none'; script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'; worker-src blob:; connect-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`;
}
