/**
 * The modules of one start. Node's own cache cannot forget an ES module, so it holds nothing of the
 * program, and each start links and evaluates its own.
 */

import { isBuiltin } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import vm from 'node:vm';
import { isTypeScript } from '../../../../src/cli/loader/files.mjs';
import { callNow } from '../files/later.js';
import { overlay } from '../files/overlay.js';
import { isInPackage } from '../frames.js';
import { real } from '../real.js';
import { ownProcess } from '../runtime/process.js';
import { current, perStart } from '../start.js';
import { builtinOf } from './builtins.js';
import { listExports } from './exports.js';
import { type Importer, type Peek, type Source, resolveFile, sourceOf } from './sources.js';

type Members = Record<string, unknown>;

interface CommonJsModule {
  exports: unknown;
  loaded: boolean;
  require?: unknown;
}

export const ADAPTER_API = 'paxcheck/program';

const MIN_BUNDLE_LENGTH = 200_000;

/** Each start calls the same compiled code, so this must not belong to one. */
const importer: Importer = (specifier, parent) => modules().import(specifier, parent);

const readOwn = (path: string): string => callNow('readFile', [path, 'utf8']) as string;

/** Node keeps the place of an ES module's syntax error private, until the error leaves a script. */
function withPlace(error: SyntaxError): SyntaxError {
  try {
    vm.runInNewContext('throw error', { error });
  } catch {
    // Its stack now begins with the place.
  }
  return error;
}

/** V8 otherwise compiles a function at its first call, and so again in every start. */
function withAllFunctions(compile: () => vm.SourceTextModule): vm.SourceTextModule {
  setFlagsFromString('--no-lazy');
  try {
    return compile();
  } finally {
    setFlagsFromString('--lazy');
  }
}

function compileModule(
  source: Source,
  options: vm.SourceTextModuleOptions & { identifier: string },
): vm.SourceTextModule {
  const { code, cachedData } = source;
  try {
    if (cachedData !== undefined) return new vm.SourceTextModule(code, { ...options, cachedData });
  } catch {
    // V8 rejects its bytecode once the program has changed one of its flags.
  }
  const compile = (): vm.SourceTextModule => new vm.SourceTextModule(code, options);
  // Most functions of a package or bundle are never called, yet each start would load their bytecode.
  const isLibrary = isInPackage(options.identifier) || code.length >= MIN_BUNDLE_LENGTH;
  const module = isLibrary ? compile() : withAllFunctions(compile);
  // Node's types lack this method.
  source.cachedData = (module as unknown as vm.Script).createCachedData();
  return module;
}

class Registry {
  readonly peeks = new Map<string, Peek>();
  api: object = {};
  private main: string | undefined;
  private readonly cache = Object.create(null) as Record<string, CommonJsModule | undefined>;
  private readonly linked = new Map<string, vm.Module>();

  constructor() {
    const getBuiltinModule = (name: string): unknown =>
      isBuiltin(name) ? this.require(this.resolve(name, '', false)) : undefined;
    Object.defineProperty(ownProcess(), 'getBuiltinModule', { value: getBuiltinModule });
  }

  /** Returns a path, or a name with the prefix `node:`. */
  resolve(specifier: string, parent: string, isImport: boolean): string {
    if (specifier === ADAPTER_API) return specifier;
    if (isBuiltin(specifier)) return specifier.replace(/^(node:)?/, 'node:');
    // The adapter may have given the node a configuration that the program loads as a module.
    const named = /^\.{0,2}\//.test(specifier) && !isInPackage(parent);
    const candidates = named
      ? ['', '.js', '.json'].map((end) => resolve(dirname(parent), specifier + end))
      : [];
    const own = candidates.find((path) => /\.(json|[cm]?js)$/.test(path) && overlay().isOwn(path));
    return own ?? resolveFile(specifier, parent, isImport);
  }

  private sourceAt(path: string): Source | undefined {
    if (!path.startsWith('/') || path.endsWith('.json')) return undefined;
    const isOwn = !isInPackage(path) && overlay().isOwn(path);
    return sourceOf(path, importer, isOwn ? readOwn(path) : undefined);
  }

  private createRequire(parent: string): unknown {
    const find = (specifier: string): string => this.resolve(specifier, parent, false);
    return Object.assign((specifier: string) => this.require(find(specifier), parent), {
      resolve: Object.assign(find, { paths: () => [] }),
      cache: this.cache,
      main: this.cache[this.main ?? ''],
      extensions: { '.js': true, '.json': true },
    });
  }

  private builtinAt(name: string): unknown {
    const module = builtinOf(name.slice('node:'.length)) as Members;
    if (name !== 'node:module') return module;
    const createRequire = (from: string | URL): unknown =>
      this.createRequire(String(from).startsWith('file:') ? fileURLToPath(from) : String(from));
    return Object.assign(module, { createRequire, Module: module });
  }

  private require(path: string, parent?: string): unknown {
    if (path === ADAPTER_API) return this.api;
    if (path.startsWith('node:')) return this.builtinAt(path);
    const cached = this.cache[path];
    if (cached !== undefined) return cached.exports;
    const source = this.sourceAt(path);
    if (source !== undefined && source.evaluate === undefined) return this.requireModule(path);
    const folder = dirname(path);
    const module: CommonJsModule = { exports: {}, loaded: false };
    const family = { parent: this.cache[parent ?? ''] ?? null, children: [], paths: [] };
    this.cache[path] = Object.assign(module, { id: path, filename: path, path: folder, ...family });
    try {
      module.require = this.createRequire(path);
      const expose = (peek: Peek): unknown => this.peeks.set(path, peek);
      if (source === undefined) module.exports = readJson(path);
      else
        source.evaluate!.call(
          module.exports,
          module.exports,
          module.require,
          module,
          path,
          folder,
          expose,
        );
    } catch (error) {
      this.cache[path] = undefined;
      throw error;
    }
    module.loaded = true;
    return module.exports;
  }

  private requireModule(path: string): unknown {
    const module = this.link(path);
    if (module instanceof vm.SourceTextModule && module.hasAsyncGraph()) {
      const error = new Error(`require() cannot load ${path}, which has a top-level await.`);
      throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' });
    }
    if (module.status === 'linked') module.evaluate().catch(() => undefined);
    if (module.status === 'errored') throw module.error;
    const namespace = module.namespace as Members;
    if ('module.exports' in namespace) return namespace['module.exports'];
    if (!('default' in namespace)) return namespace;
    const getters = Object.keys(namespace).map((name) => [
      name,
      { enumerable: true, get: () => namespace[name] },
    ]);
    return Object.create(null, {
      ...Object.fromEntries(getters),
      __esModule: { value: true },
    } as PropertyDescriptorMap);
  }

  /** Presents anything but an ES module as one. */
  private wrap(path: string, source: Source | undefined): vm.Module {
    const names = source
      ? listExports(path, importer)
      : Object.keys(Object(this.require(path)) as object);
    // A start's `process` inherits most of its members.
    if (path === 'node:process') names.push(...Object.keys(real.process));
    const module: vm.SyntheticModule = new vm.SyntheticModule(
      [...new Set([...names, 'default'])],
      () => {
        const exports = Object(this.require(path)) as Members;
        for (const name of names) module.setExport(name, exports[name]);
        const hasOwnDefault = isTypeScript(path) && names.includes('default');
        if (!hasOwnDefault) module.setExport('default', this.require(path));
      },
    );
    return module;
  }

  private createModule(path: string, created: string[]): vm.Module {
    const known = this.linked.get(path);
    if (known !== undefined) return known;
    const source = this.sourceAt(path);
    created.push(path);
    if (source === undefined || source.evaluate !== undefined)
      return this.linked.set(path, this.wrap(path, source)).get(path)!;
    const module = compileModule(source, {
      identifier: path,
      importModuleDynamically: (specifier) => importer(specifier, path),
      initializeImportMeta: (meta) => this.describe(path, meta),
    });
    this.linked.set(path, module);
    module.linkRequests(
      module.moduleRequests.map(({ specifier }) =>
        this.createModule(this.resolve(specifier, path, true), created),
      ),
    );
    return module;
  }

  private describe(path: string, meta: object): void {
    Object.assign(meta, {
      url: pathToFileURL(path).href,
      filename: path,
      dirname: dirname(path),
      main: path === this.main,
      resolve: (specifier: string) => import.meta.resolve(specifier, pathToFileURL(path).href),
      expose: (peek: Peek) => this.peeks.set(path, peek),
    });
  }

  private link(path: string): vm.Module {
    const created: string[] = [];
    try {
      const module = this.createModule(path, created);
      if (module instanceof vm.SourceTextModule && module.status === 'unlinked')
        module.instantiate();
      return module;
    } catch (error) {
      for (const each of created) this.linked.delete(each);
      throw error instanceof SyntaxError ? withPlace(error) : error;
    }
  }

  async import(specifier: string, parent: string): Promise<vm.Module> {
    await new Promise<void>((resolve) => current().soon(resolve));
    const module = this.link(this.resolve(specifier, parent, true));
    await module.evaluate();
    return module;
  }

  /** Runs a file anew, as the main module. Resolves once its top level has ended. */
  async run(path: string): Promise<void> {
    this.main = path;
    this.cache[path] = undefined;
    this.linked.delete(path);
    // As in Node, an ES module runs among the promise callbacks, so its own precede its ticks.
    if (this.sourceAt(path)?.evaluate === undefined)
      await Promise.resolve(this.link(path)).then((module) => module.evaluate());
    else this.require(path);
  }

  exportsOf(path: string): unknown {
    return this.cache[path]?.exports ?? this.linked.get(path)?.namespace;
  }
}

/** The program's own files may hold state, so those are read as any other file is. */
function readJson(path: string): unknown {
  const text = isInPackage(path) ? real.fs.readFileSync(path, 'utf8') : readOwn(path);
  return JSON.parse(text.replace(/^\uFEFF/, ''));
}

export const modules = perStart(() => new Registry());
