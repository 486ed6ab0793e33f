/** Finds and compiles each file of the program once, for all starts. */

import { createRequire, findPackageJSON } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Module, compileFunction } from 'node:vm';
import { isTypeScript } from '../../../../src/cli/loader/files.mjs';
import { compiledFileAt } from '../../../../src/cli/loader/loader.mjs';
import { missingAddon } from '../failures.js';
import { isInPackage, noteProgramFile } from '../frames.js';
import { real } from '../real.js';
import { outside } from '../start.js';
import { unwatched } from '../watchdog.js';

export type Importer = (specifier: string, parent: string) => Promise<Module>;
export type Peek = (expression: string) => unknown;

export interface Source {
  readonly code: string;
  /** Runs a CommonJS module. An ES module has none. */
  readonly evaluate?: (this: unknown, ...parameters: unknown[]) => void;
  /** V8's bytecode for an ES module, from the first start that has linked it. */
  cachedData?: Buffer;
  /** The URLs of the files that the imports of TypeScript name. */
  readonly imports: Readonly<Record<string, string>>;
}

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname', '$expose'];
const DIRECTIVE = /^(?:(?:\s|\/\/[^\n]*\n|\/\*(?:(?!\*\/)[^])*\*\/)*(['"])use strict\1;?)?/;

/** With it, `node.peek` sees a module's variables. It stands last, so that all lines keep their numbers. */
const PEEK = '\nfunction $peek() { return eval(arguments[0]); }';

const sources = new Map<string, Source>();
const resolutions = new Map<string, string | { message: string; code: unknown }>();

function declaredFormatOf(path: string): unknown {
  if (/\.[cm]js$/.test(path)) return path.endsWith('.mjs') ? 'module' : 'commonjs';
  const manifest = real.fs.existsSync(path) ? findPackageJSON(pathToFileURL(path)) : undefined;
  if (manifest?.endsWith('package.json') !== true) return undefined;
  return (JSON.parse(real.fs.readFileSync(manifest, 'utf8')) as { type?: unknown }).type;
}

function readCode(path: string, text?: string): [code: string, format: unknown, Source['imports']] {
  if (!isTypeScript(path))
    return [text ?? real.fs.readFileSync(path, 'utf8'), declaredFormatOf(path), {}];
  const { source, commonJs, imports, error } = unwatched(() => compiledFileAt(path));
  if (error !== undefined) throw new SyntaxError(error);
  return [commonJs ?? source, commonJs === undefined ? 'module' : 'commonjs', imports];
}

function compile(path: string, importer: Importer, text?: string): Source {
  const [whole, format, imports] = readCode(path, text);
  noteProgramFile(path, whole);
  const plain = whole.replace(/^\uFEFF?(#!)?/, (_, mark) => (mark === undefined ? '' : '//'));
  const isOwn = !isInPackage(path);
  const asModule = { code: isOwn ? `import.meta.expose($peek);${plain}${PEEK}` : plain, imports };
  if (format === 'module') return asModule;
  try {
    const code = isOwn ? plain.replace(DIRECTIVE, '$&;$$expose($$peek);') + PEEK : plain;
    const evaluate = compileFunction(code, PARAMETERS, {
      filename: path,
      importModuleDynamically: (specifier) => importer(specifier, path),
    }) as NonNullable<Source['evaluate']>;
    return { code, evaluate, imports };
  } catch (error) {
    // Without a declared type, Node goes by the syntax.
    if (format === undefined && /\b(import|export|await)\b/.test(String(error))) return asModule;
    throw error;
  }
}

/** `text` is that of a file which the node itself has got or written. */
export function sourceOf(path: string, importer: Importer, text?: string): Source {
  if (path.endsWith('.node')) throw missingAddon(path);
  const key = text === undefined ? path : `${path}\n${text}`;
  if (!sources.has(key))
    sources.set(
      key,
      outside(() => compile(path, importer, text)),
    );
  return sources.get(key)!;
}

function lookUp(specifier: string, parent: string, isImport: boolean): string {
  if (!isImport) return createRequire(parent).resolve(specifier);
  const path = fileURLToPath(import.meta.resolve(specifier, pathToFileURL(parent).href));
  if (real.fs.statSync(path, { throwIfNoEntry: false })?.isFile() === true) return path;
  const error = new Error(`Cannot find module '${path}' imported from ${parent}`);
  throw Object.assign(error, { code: 'ERR_MODULE_NOT_FOUND' });
}

/** Returns the path of the file that a specifier names. Throws as Node does. */
export function resolveFile(specifier: string, parent: string, isImport: boolean): string {
  const imports = sources.get(parent)?.imports ?? {};
  if (Object.hasOwn(imports, specifier)) return fileURLToPath(imports[specifier]!);
  const key = `${isImport} ${dirname(parent)} ${specifier}`;
  if (!resolutions.has(key))
    try {
      resolutions.set(
        key,
        outside(() => lookUp(specifier, parent, isImport)),
      );
    } catch (error) {
      // The error's frames would keep a start alive.
      const { message, code } = error as NodeJS.ErrnoException;
      resolutions.set(key, { message, code });
    }
  const found = resolutions.get(key)!;
  if (typeof found === 'string') return found;
  throw Object.assign(new Error(found.message), { code: found.code });
}
