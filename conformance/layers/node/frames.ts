/** Names the lines of the user's sources, also where Node runs what a compiler has made of them. */

import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, relative, resolve, basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { real } from './real.js';

const MAX_FRAMES = 20;
const MAX_STACK_LINES = 8;

/** A framework puts many frames between two of the program. */
const MAX_EXPLAINED_FRAMES = 200;
const MAX_CAUSES = 5;
const FRAME = /^\s+at (.*?)\(?(?:file:\/\/)?(?<![^ (/])(\/.*):(\d+):(\d+)\)?$/;

/** Node puts the place of a syntax error before its message. */
const SYNTAX_PLACE = /^(\/.*):(\d+)(?:\n|$)/;

/** Lines such as `node.ts:41`, innermost first. */
export type Stack = readonly string[];

let adapterFile = '';

export function noteAdapterFile(path: string): void {
  adapterFile = real.fs.realpathSync(path);
}

/** Each file of the program, with a function that finds its source map. */
const programFiles = new Map<string, () => SourceMap | undefined>();

export const isInPackage = (path: string): boolean => path.includes('/node_modules/');

function readSourceMap(path: string, code: string): SourceMap | undefined {
  const url = /\/\/# sourceMappingURL=(\S+)\s*$/.exec(code)?.[1];
  if (url === undefined || isInPackage(path)) return undefined;
  try {
    const text = url.startsWith('data:')
      ? Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString()
      : real.fs.readFileSync(resolve(dirname(path), url), 'utf8');
    return new SourceMap(JSON.parse(text) as SourceMapPayload);
  } catch {
    // The compiled file's own lines will do.
    return undefined;
  }
}

export function noteProgramFile(path: string, code: string): void {
  let found: [SourceMap | undefined] | undefined;
  programFiles.set(path, () => (found ??= [readSourceMap(path, code)])[0]);
}

function findSource(path: string, line: number, column: number): [path: string, line: number] {
  const origin = programFiles.get(path)?.()?.findOrigin(line, column);
  if (origin === undefined || !('fileName' in origin)) return [path, line];
  const { fileName, lineNumber } = origin;
  const name = fileName.startsWith('file:') ? fileURLToPath(fileName) : fileName;
  return [resolve(dirname(path), name), lineNumber];
}

/** Unlike `util.getCallSites`, this works out a frame's position only on request. */
function listCallSites(count: number): NodeJS.CallSite[] {
  const { stackTraceLimit } = Error;
  const prepareStackTrace: unknown = Reflect.get(Error, 'prepareStackTrace');
  const holder: { stack?: NodeJS.CallSite[] } = {};
  Error.stackTraceLimit = count;
  Error.prepareStackTrace = (_, sites) => sites;
  Error.captureStackTrace(holder, listCallSites);
  const { stack = [] } = holder;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return stack;
}

const isOwnFile = (path: string): boolean => programFiles.has(path) && !isInPackage(path);

function lineOf(site: NodeJS.CallSite): string {
  const [path, line] = findSource(
    site.getFileName()!,
    site.getLineNumber()!,
    site.getColumnNumber()!,
  );
  return `${basename(path)}:${line}`;
}

/** Returns the innermost line outside all packages, as in `node.ts:41`, or else an empty string. */
export function findOwnLine(): string {
  const site = listCallSites(MAX_FRAMES).find((each) => isOwnFile(each.getFileName() ?? ''));
  return site === undefined ? '' : lineOf(site);
}

/** Returns the innermost such lines outside the adapter, if there are any. */
export function listProgramLines(): Stack | undefined {
  const sites = listCallSites(MAX_EXPLAINED_FRAMES).filter(
    (site) => isOwnFile(site.getFileName() ?? '') && site.getFileName() !== adapterFile,
  );
  return sites.length === 0 ? undefined : sites.slice(0, MAX_STACK_LINES).map(lineOf);
}

/** Keeps only the frames of the program and its packages. */
export function formatFrames(stack = ''): string {
  const frames = stack.split('\n').flatMap((text) => {
    const [, name = '', file = '', line, column] = FRAME.exec(text) ?? [];
    if (!programFiles.has(file)) return [];
    const [path, sourceLine] = findSource(file, Number(line), Number(column));
    const place = `${relative(real.process.cwd(), path)}:${sourceLine}`;
    return [`\n  at ${name === '' ? place : `${name}(${place})`}`];
  });
  return frames.slice(0, MAX_FRAMES).join('');
}

export function listCauses(error: unknown): unknown[] {
  const causes = [error];
  for (let last = error; last instanceof Error && last.cause && causes.length < MAX_CAUSES;)
    causes.push((last = last.cause));
  return causes;
}

/**
 * The innermost frame outside Node itself decides. A package that the adapter calls may be the
 * program or a tool of the adapter. An assertion is about the program.
 */
export function findOrigin(error: unknown): 'adapter' | 'program' | undefined {
  if (error instanceof Error && error.name === 'AssertionError') return 'program';
  const files = listCauses(error)
    .reverse()
    .flatMap((cause) => (cause instanceof Error ? (cause.stack ?? '').split('\n') : []))
    .map((text) => FRAME.exec(text)?.[2] ?? SYNTAX_PLACE.exec(text)?.[1] ?? '')
    .filter((path) => programFiles.has(path));
  if (files[0] === adapterFile) return 'adapter';
  return (files.find(isOwnFile) ?? adapterFile) === adapterFile ? undefined : 'program';
}

function formatOne(error: unknown): string {
  if (!(error instanceof Error)) return inspect(error);
  const [, file, line] = SYNTAX_PLACE.exec(error.stack ?? '') ?? [];
  const place = file === undefined ? '' : `\n  at ${relative(real.process.cwd(), file)}:${line}`;
  return `${error.name}: ${error.message}${place}${formatFrames(error.stack)}`;
}

export const formatError = (error: unknown): string =>
  listCauses(error).map(formatOne).join('\nCaused by: ');
