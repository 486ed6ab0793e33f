/** Writes lines as container runtimes and journald store them, for tests. */

import { Buffer } from 'node:buffer';

export type Wrap = (line: string, stream?: string) => string[];

const TIME = '2026-03-01T10:00:00.000000001Z';
const FRAGMENT_LENGTH = 48;

/** Splits a line into fragments, and passes each to `format`. */
const inFragments =
  (format: (text: string, isLast: boolean, stream: string) => string): Wrap =>
  (line, stream = 'stdout') => {
    const count = Math.max(1, Math.ceil(line.length / FRAGMENT_LENGTH));
    return Array.from({ length: count }, (_, index) =>
      format(
        line.slice(index * FRAGMENT_LENGTH, (index + 1) * FRAGMENT_LENGTH),
        index === count - 1,
        stream,
      ),
    );
  };

const docker = inFragments((text, isLast, stream) =>
  JSON.stringify({ log: isLast ? `${text}\n` : text, stream, time: TIME }),
);
const cri = inFragments(
  (text, isLast, stream) => `${TIME} ${stream} ${isLast ? 'F' : 'P'} ${text}`,
);
const journald = inFragments((text, isLast, stream) =>
  JSON.stringify({
    _HOSTNAME: 'n1',
    _STREAM_ID: stream,
    MESSAGE: text.includes('\x1b') ? [...Buffer.from(text)] : text,
    ...(!isLast && { _LINE_BREAK: 'line-max' }),
  }),
);
const journaldDriver = inFragments((text, isLast, stream) =>
  JSON.stringify({
    PRIORITY: stream === 'stdout' ? '6' : '3',
    CONTAINER_PARTIAL_LAST: String(isLast),
    CONTAINER_PARTIAL_MESSAGE: 'true',
    MESSAGE: text,
  }),
);
const coloured: Wrap = (line) => [
  `\x1b[1;33m${line.slice(0, 3)}\x1b(B\x1b[m${line.slice(3)}\x1b[K`,
];
const nest =
  (outer: Wrap, inner: Wrap): Wrap =>
  (line, stream) =>
    inner(line, stream).flatMap((record) => outer(record));

export const WRAPPERS: Readonly<Record<string, Wrap>> = {
  Docker: docker,
  CRI: cri,
  journald,
  "Docker's journald driver": journaldDriver,
  'colour codes': coloured,
  'colour codes in Docker': nest(docker, coloured),
  'colour codes in journald': nest(journald, coloured),
  'Docker in journald': nest(journald, docker),
  'CRI in journald': nest(journald, cri),
};

export async function* inChunks(text: string, size = 1000): AsyncGenerator<Uint8Array> {
  const bytes = Buffer.from(text);
  for (let start = 0; start < bytes.length; start += size)
    yield await Promise.resolve(bytes.subarray(start, start + size));
}
