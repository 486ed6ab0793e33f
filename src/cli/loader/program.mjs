// Compiles a user's TypeScript file together with the files that it imports. Only a compiler that
// sees them all knows, as tsc does, which imported names are types, and what a const enum holds.

import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL, URL } from 'node:url';
import { stampOf } from './cache.mjs';
import { wrapCommonJs } from './commonjs.mjs';
import { isEntryPoint, isOwnSource, isTypeScript } from './files.mjs';
import {
  emitOptionsOf,
  findConfig,
  findProject,
  runsAsModule,
  isModuleToNode,
} from './project.mjs';

/** @import * as TypeScript from 'typescript' */
/** @import { Stamps } from './cache.mjs' */
/** @import { Project } from './project.mjs' */

/**
 * @typedef {object} Workspace
 * @property {typeof TypeScript} ts
 * @property {TypeScript.System} system Notes every file that the result depends on.
 */

/**
 * @typedef {object} CompiledFile
 * @property {string} source An ES module.
 * @property {string} [definition] For CommonJS, the module that `source` runs. See commonjs.mjs.
 * @property {Record<string, string>} imports The URL of each import that names a project's file.
 * @property {string} [error] Why the file does not compile.
 */

/** Our files whose changes alter the output. */
const LOADER_FILES = ['program', 'project', 'commonjs'].map((name) =>
  fileURLToPath(new URL(`${name}.mjs`, import.meta.url)),
);

/** @type {(stamps: Stamps) => Workspace} */
function openWorkspace(stamps) {
  const require = /** @type {((name: string) => typeof TypeScript) & NodeJS.Require} */ (
    createRequire(import.meta.url)
  );
  const ts = require('typescript');
  for (const file of [require.resolve('typescript'), ...LOADER_FILES]) stamps[file] = stampOf(file);
  /** @type {<T>(access: (path: string) => T) => (path: string) => T} */
  const noting = (access) => (path) => {
    stamps[path] ??= stampOf(path);
    return access(path);
  };
  const system = {
    ...ts.sys,
    fileExists: noting((path) => ts.sys.fileExists(path)),
    directoryExists: noting((path) => ts.sys.directoryExists(path)),
    readFile: noting((path) => ts.sys.readFile(path)),
  };
  return { ts, system };
}

/** @type {(workspace: Workspace, project: Project, path: string) => { program: TypeScript.Program, resolve: (specifier: string, from: string) => string | undefined }} */
function createProgram(workspace, project, path) {
  const { ts, system } = workspace;
  const options = emitOptionsOf(workspace, project);
  // This kind of resolution finds all that the others find.
  const lookup = {
    ...options,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    customConditions: ['node', ...(options.customConditions ?? [])],
    resolveJsonModule: true,
  };
  const cache = ts.createModuleResolutionCache('', (name) => name, lookup);
  const find = (/** @type {string} */ specifier, /** @type {string} */ from) =>
    ts.resolveModuleName(specifier, from, lookup, system, cache);
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => system.readFile(name);
  host.resolveModuleNameLiterals = (literals, from) => literals.map(({ text }) => find(text, from));
  return {
    program: ts.createProgram([path], options, host),
    resolve(specifier, from) {
      if (isBuiltin(specifier) || isEntryPoint(specifier)) return undefined;
      // Outside a project, no tsc will overwrite a JavaScript file.
      const named = join(from, '..', specifier);
      if (
        project.configPath === undefined &&
        /^\..*\.[cm]?js$/.test(specifier) &&
        system.fileExists(named)
      )
        return named;
      const found = find(specifier, from).resolvedModule;
      const file = found?.resolvedFileName.replace(/\.d\.([cm]?)ts$/, '.$1js');
      // Node finds a package's JavaScript, which need not lie beside its types.
      const isPackage = found?.isExternalLibraryImport === true && !specifier.startsWith('.');
      if (file === undefined || isPackage || !system.fileExists(file)) return undefined;
      return join(system.realpath?.(file) ?? file);
    },
  };
}

/**
 * CommonJS has neither `import.meta` nor a top-level `await`.
 * @type {(ts: Workspace['ts'], node: TypeScript.Node, isTopLevel?: boolean) => boolean}
 */
function needsModule(ts, node, isTopLevel = true) {
  if (ts.isMetaProperty(node)) return node.keywordToken === ts.SyntaxKind.ImportKeyword;
  const awaits = ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword;
  if (awaits && isTopLevel) return true;
  const staysTopLevel = isTopLevel && !ts.isFunctionLike(node);
  return ts.forEachChild(node, (child) => needsModule(ts, child, staysTopLevel)) === true;
}

/**
 * Says whether `require` must be replaced with an `import`, as it must for all but plain CommonJS.
 * @type {(workspace: Workspace, specifier: string, from: string) => boolean}
 */
function needsImport(workspace, specifier, from) {
  if (isBuiltin(specifier)) return false;
  if (isEntryPoint(specifier)) return true;
  try {
    const path = createRequire(from).resolve(specifier);
    return isTypeScript(path) || (!path.endsWith('.json') && isModuleToNode(workspace, path));
  } catch {
    // The package may export files only for `import`.
    return true;
  }
}

/** @type {(ts: Workspace['ts'], program: TypeScript.Program, file: TypeScript.SourceFile) => string[]} */
function listExportedValues(ts, program, file) {
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(file);
  if (module === undefined) return [];
  const assigned = module.exports?.get(ts.InternalSymbolName.ExportEquals);
  const type = checker.getTypeOfSymbolAtLocation(assigned ?? module, file);
  return checker.getPropertiesOfType(type).map(({ name }) => name);
}

/** @type {(workspace: Workspace, project: Project, compilation: ReturnType<typeof createProgram>, file: TypeScript.SourceFile) => CompiledFile} */
function compileFile(workspace, project, { program, resolve }, file) {
  const { ts } = workspace;
  const path = join(file.fileName);
  const [problem] = program.getSyntacticDiagnostics(file);
  if (problem !== undefined) {
    const line = file.getLineAndCharacterOfPosition(problem.start).line;
    const reason = ts.flattenDiagnosticMessageText(problem.messageText, ' ');
    const error = `${path} does not compile\nline ${line + 1}: TS${problem.code}: ${reason}`;
    return { source: '', imports: {}, error: `${error}\n${file.text.split(/\r?\n/)[line]}` };
  }
  const specifiers = ts
    .preProcessFile(file.text, true, true)
    .importedFiles.map(({ fileName }) => fileName);
  const targets = new Map(specifiers.map((specifier) => [specifier, resolve(specifier, path)]));
  const imports = Object.fromEntries(
    [...targets].flatMap(([specifier, target]) =>
      target === undefined ? [] : [[specifier, pathToFileURL(target).href]],
    ),
  );
  const isImported = (/** @type {string} */ specifier) =>
    needsImport(workspace, targets.get(specifier) ?? specifier, path);
  const declarations = file.statements.filter(ts.isImportDeclaration);
  const specifierOf = (/** @type {TypeScript.ImportDeclaration} */ { moduleSpecifier }) =>
    /** @type {TypeScript.StringLiteral} */ (moduleSpecifier).text;
  const isModule = runsAsModule(workspace, project, path) || needsModule(ts, file);
  file.impliedNodeFormat = isModule ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS;
  // The default depends on the version of TypeScript. A default import of CommonJS needs the
  // option, and a call of a namespace import needs it to be off.
  program.getCompilerOptions().esModuleInterop =
    project.options.esModuleInterop ??
    declarations.some((node) => node.importClause?.name && !isImported(specifierOf(node)));
  let code = '';
  program.emit(file, (_name, text) => (code = text));
  if (isModule) return { source: code, imports };
  const declared = new Set(declarations.map(specifierOf));
  // A `require` that the user wrote may be for an optional package, or never run.
  const isStatic = (/** @type {string} */ specifier) =>
    declared.has(specifier) || specifier in imports || isEntryPoint(specifier);
  const imported = [...targets.keys()].filter(
    (specifier) =>
      [`"${specifier}"`, `'${specifier}'`].some((text) => code.includes(`require(${text})`)) &&
      isStatic(specifier) &&
      isImported(specifier),
  );
  const exported = listExportedValues(ts, program, file);
  return { imports, ...wrapCommonJs({ path, code, imports, imported, exported }) };
}

/**
 * Leaves out the files of other projects, which get their own configuration when they are loaded.
 * @type {(path: string, stamps: Stamps) => Record<string, CompiledFile>}
 */
export function compileProgram(path, stamps) {
  const workspace = openWorkspace(stamps);
  const project = findProject(workspace, path);
  const compilation = createProgram(workspace, project, path);
  const { program } = compilation;
  const ownConfigs = [undefined, findConfig(workspace, path)];
  const belongs = (/** @type {TypeScript.SourceFile} */ file) => {
    const name = join(file.fileName);
    if (name === path) return true;
    const isSource = isTypeScript(name) && !file.isDeclarationFile && !isOwnSource(name);
    if (!isSource || program.isSourceFileFromExternalLibrary(file)) return false;
    return ownConfigs.includes(findConfig(workspace, name));
  };
  return Object.fromEntries(
    program
      .getSourceFiles()
      .filter(belongs)
      .map((file) => [join(file.fileName), compileFile(workspace, project, compilation, file)]),
  );
}
