/** node:fs in its three styles. Each start gets a copy, since packages such as graceful-fs patch it. */

import { EventEmitter } from 'node:events';
import type { CopyOptions, ReadStream, WriteStream } from 'node:fs';
import { type Interface, createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { abortError, refusing } from '../failures.js';
import { real } from '../real.js';
import { withResultNames } from '../replace.js';
import { type Options, checkArguments, invalidArgument, optionsOf } from './calls.js';
import { askFilter } from './copy.js';
import { type CallName, type Callback, CALL_NAMES, callLater, callNow, promised } from './later.js';
import type { PathLike } from './overlay.js';

type Members = Record<string, unknown>;
type FileStream = ReadStream | WriteStream;
type StreamClass = (this: FileStream, path: unknown, options: object) => unknown;

const LEND = Symbol('lend');
const DEFAULT_READ_BYTES = 16_384;

/** Their callbacks also get the buffer, and their promises give an object with these names. */
const COUNTS: Partial<Record<CallName, readonly [count: string, buffer: string]>> = {
  read: ['bytesRead', 'buffer'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

/** An asynchronous `read` may leave out its buffer, or name it among the options. */
function withBuffer(name: CallName, args: unknown[]): unknown[] {
  if (name !== 'read' || ArrayBuffer.isView(args[1])) return args;
  const options = (args[1] ?? {}) as { buffer?: Buffer };
  return [args[0], options.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES), options];
}

async function promisedCount(name: CallName, ...given: unknown[]): Promise<object> {
  const [args, [count, buffer]] = [withBuffer(name, given), COUNTS[name]!];
  return { [count]: await promised(name, ...args), [buffer]: args[1] };
}

async function promisedCopy(from: PathLike, to: PathLike, options?: CopyOptions): Promise<void> {
  await promised('cp', from, to, options?.filter ? await askFilter(from, to, options) : options);
}

function withCallback(name: CallName): (...args: unknown[]) => void {
  const call = (...given: unknown[]): void => {
    const hasCallback = typeof given.at(-1) === 'function';
    if (!hasCallback && name !== 'close') throw invalidArgument('cb', 'a function');
    const callback = (hasCallback ? given.pop() : () => undefined) as Callback;
    checkArguments(name, given);
    const args = withBuffer(name, given);
    if (name === 'cp') {
      const answer = (error: unknown = null): void => process.nextTick(callback, error);
      promisedCopy(...(args as Parameters<typeof promisedCopy>)).then(answer, answer);
      return;
    }
    callLater(name, args, (error, result) => {
      if (name === 'exists') callback(result);
      else if (error !== null || result === undefined) callback(error);
      else callback(null, result, ...(name in COUNTS ? [args[1]] : []));
    });
  };
  return name === 'exists'
    ? Object.assign(call, { [promisify.custom]: promised.bind(null, name) })
    : withResultNames(call, real.fs[name]);
}

/** Whatever the layer does not simulate ends the test. */
function refuseFunctions(module: object, prefix: string): Members {
  const entries = Object.entries(module).map(([name, value]: [string, unknown]) => [
    name,
    typeof value === 'function' && /^[a-z]/.test(name) ? refusing(`${prefix}.${name}`) : value,
  ]);
  return Object.fromEntries(entries) as Members;
}

const fs = refuseFunctions(real.fs, 'fs');
const promises = refuseFunctions(real.fs.promises, 'fs.promises');

/** Node's own streams accept another implementation of the calls. */
function withOwnCalls(stream: FileStream, options: unknown): object {
  const given = (typeof options === 'string' ? { encoding: options } : (options ?? {})) as Members;
  return {
    ...given,
    ...(given.fd instanceof FileHandle ? given.fd[LEND](stream) : { fs: given.fs ?? fs }),
  };
}

const isSequence = (data: unknown): data is AsyncIterable<unknown> =>
  typeof data === 'object' &&
  data !== null &&
  !ArrayBuffer.isView(data) &&
  (Symbol.iterator in data || Symbol.asyncIterator in data);

/** Only the promises also take a stream or an iterable. */
async function writeAll(
  name: 'writeFile' | 'appendFile',
  file: unknown,
  data: unknown,
  given?: Options | BufferEncoding | null,
): Promise<unknown> {
  if (!isSequence(data)) return promised(name, file, data, given);
  const {
    flag = name === 'writeFile' ? 'w' : 'a',
    mode,
    encoding,
    flush,
    signal,
  } = optionsOf(given);
  if (signal?.aborted === true) throw abortError(signal);
  const descriptor = file instanceof FileHandle ? file.fd : file;
  const own =
    typeof descriptor === 'number' ? descriptor : await promised('open', file, flag, mode);
  try {
    for await (const chunk of data) await promised('writeFile', own, chunk, { encoding, signal });
    if (flush === true) await promised('fsync', own);
  } finally {
    if (own !== descriptor) await promised('close', own);
  }
  return undefined;
}

class FileHandle extends EventEmitter {
  readonly #pending = new Set<Promise<unknown>>();
  #closed = Promise.resolve();

  constructor(public fd: number) {
    super();
  }

  #track<Result>(result: Promise<Result>): Promise<Result> {
    this.#pending.add(result);
    return result.finally(() => this.#pending.delete(result));
  }

  #call(name: CallName, args: unknown[]): Promise<unknown> {
    return this.#track((name in COUNTS ? promisedCount : promised)(name, this.fd, ...args));
  }

  read = (...args: unknown[]): Promise<unknown> => this.#call('read', args);
  write = (...args: unknown[]): Promise<unknown> => this.#call('write', args);
  writev = (...args: unknown[]): Promise<unknown> => this.#call('writev', args);
  readFile = (...args: unknown[]): Promise<unknown> => this.#call('readFile', args);
  writeFile = (data: unknown, options?: Options): Promise<unknown> =>
    this.#track(writeAll('writeFile', this.fd, data, options));
  appendFile = this.writeFile;
  truncate = (...args: unknown[]): Promise<unknown> => this.#call('ftruncate', args);
  stat = (...args: unknown[]): Promise<unknown> => this.#call('fstat', args);
  readv = refusing('FileHandle.readv');
  readableWebStream = refusing('FileHandle.readableWebStream');
  chown = (): Promise<unknown> => this.#call('fchown', []);
  chmod = (...args: unknown[]): Promise<unknown> => this.#call('fchmod', args);
  utimes = (...args: unknown[]): Promise<unknown> => this.#call('futimes', args);
  sync = (): Promise<unknown> => this.#call('fsync', []);
  datasync = (): Promise<unknown> => this.#call('fdatasync', []);

  createReadStream(options?: object): ReadStream {
    return new (fs.ReadStream as new (...args: unknown[]) => ReadStream)('', {
      ...options,
      fd: this,
    });
  }

  createWriteStream(options?: object): WriteStream {
    return new (fs.WriteStream as new (...args: unknown[]) => WriteStream)('', {
      ...options,
      fd: this,
    });
  }

  /** Returns a stream's options. Closing either closes both, and the descriptor only once. */
  [LEND](stream: FileStream): object {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    void this.#track(promise);
    this.once('close', () =>
      'end' in stream && !stream.writableFinished ? stream.close() : stream.destroy(),
    );
    const close = (_: number, callback: Callback): void => {
      resolve(undefined);
      this.close().then(() => callback(null), callback);
    };
    return { fd: this.fd, fs: { ...fs, close } };
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  /** As in Node, it waits for the calls and streams that are under way. */
  close(): Promise<void> {
    const descriptor = this.fd;
    if (descriptor < 0) return this.#closed;
    this.fd = -1;
    this.#closed = Promise.allSettled(this.#pending).then(async () => {
      await promised('close', descriptor);
    });
    this.emit('close');
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

for (const name of CALL_NAMES) {
  fs[`${name}Sync`] = (...args: unknown[]): unknown => callNow(name, args);
  fs[name] = withCallback(name);
  if (name in promises) promises[name] = promised.bind(null, name);
}
promises.cp = promisedCopy;
promises.writeFile = writeAll.bind(null, 'writeFile');
promises.appendFile = writeAll.bind(null, 'appendFile');
promises.open = async (...args: unknown[]): Promise<FileHandle> =>
  new FileHandle((await promised('open', ...args)) as number);
for (const name of ['realpath', 'realpathSync'])
  Object.assign(fs[name] as object, { native: fs[name] });
for (const name of ['ReadStream', 'WriteStream'] as const) {
  const RealStream = real.fs[name] as unknown as StreamClass;
  function Stream(this: unknown, path: unknown, options: unknown): unknown {
    const { prototype } = real.fs[name];
    const stream = (this instanceof real.fs[name] ? this : Object.create(prototype)) as FileStream;
    RealStream.call(stream, path, withOwnCalls(stream, options));
    return stream;
  }
  Stream.prototype = real.fs[name].prototype;
  fs[name] = fs[`File${name}`] = Stream;
  fs[`create${name}`] = (path: unknown, options: unknown): unknown =>
    Stream.call(undefined, path, options);
}
fs.Utf8Stream = refusing('fs.Utf8Stream');

export const createFsModule = (): Members => ({ ...fs, promises: { ...promises } });
