// Compiles a user's TypeScript file together with the files that it imports. Only a compiler that
// sees them all knows, as tsc does, which imported names are types, and what a const enum holds.

import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL, URL } from 'node:url';
import { stampOf } from './cache.mjs';
import { wrapCommonJs } from './commonjs.mjs';
import { isEntryPoint, isTypeScript } from './files.mjs';
import { lookUp } from './imports.mjs';
import { findOwners } from './owners.mjs';
import { emitOptionsOf, runsAsModule, isModuleToNode } from './project.mjs';

/** @import * as TypeScript from 'typescript' */
/** @import { Stamps } from './cache.mjs' */
/** @import { OwnedFile } from './owners.mjs' */
/** @import { Project } from './project.mjs' */

/**
 * @typedef {object} Workspace
 * @property {typeof TypeScript} ts
 * @property {TypeScript.System} system Notes every file that the result depends on.
 * @property {Map<string, Project>} projects Those read so far, by the path of their configuration.
 */

/**
 * @typedef {object} CompiledFile
 * @property {string} source An ES module.
 * @property {string} [definition] For CommonJS, the module that `source` runs. See commonjs.mjs.
 * @property {string} [commonJs] For CommonJS, the code itself.
 * @property {Record<string, string>} imports The URL of each import that names a project's file.
 * @property {string} [error] Why the file does not compile.
 */

/** Our files whose changes alter the output. */
const LOADER_FILES = ['program', 'project', 'owners', 'imports', 'commonjs'].map((name) =>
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
  return { ts, system, projects: new Map() };
}

/** @type {(workspace: Workspace, project: Project, owners: Map<string, OwnedFile>) => TypeScript.Program} */
function createProgram(workspace, project, owners) {
  const { ts, system } = workspace;
  const options = emitOptionsOf(workspace, project);
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => system.readFile(name);
  const parse = host.getSourceFile.bind(host);
  // The program files each import under the importer's format, so that must not change later.
  host.getSourceFile = (name, ...rest) => {
    const [file, owner] = [parse(name, ...rest), owners.get(join(name))];
    if (file === undefined || owner === undefined) return file;
    const isModule = runsAsModule(workspace, owner.project, join(name)) || needsModule(ts, file);
    file.impliedNodeFormat = isModule ? ts.ModuleKind.ESNext : ts.ModuleKind.CommonJS;
    return file;
  };
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) =>
      lookUp(workspace, owners.get(join(from))?.project ?? project, text, from),
    );
  const roots = [...owners.keys()].filter((path) => owners.get(path)?.project === project);
  return ts.createProgram(roots, options, host);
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

/** @type {(workspace: Workspace, owner: OwnedFile, program: TypeScript.Program, file: TypeScript.SourceFile) => CompiledFile} */
function compileFile(workspace, { project, targets }, program, file) {
  const { ts } = workspace;
  const path = join(file.fileName);
  const [problem] = program.getSyntacticDiagnostics(file);
  if (problem !== undefined) {
    const line = file.getLineAndCharacterOfPosition(problem.start).line;
    const reason = ts.flattenDiagnosticMessageText(problem.messageText, ' ');
    const error = `${path} does not compile\nline ${line + 1}: TS${problem.code}: ${reason}`;
    return { source: '', imports: {}, error: `${error}\n${file.text.split(/\r?\n/)[line]}` };
  }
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
  // The default depends on the version of TypeScript. A default import of CommonJS needs the
  // option, and a call of a namespace import needs it to be off.
  program.getCompilerOptions().esModuleInterop =
    project.options.esModuleInterop ??
    declarations.some((node) => node.importClause?.name && !isImported(specifierOf(node)));
  let code = '';
  program.emit(file, (_name, text) => (code = text));
  if (file.impliedNodeFormat === ts.ModuleKind.ESNext) return { source: code, imports };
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
  return { imports, commonJs: code, ...wrapCommonJs({ path, code, imports, imported, exported }) };
}

/**
 * Compiles each file with the options of its own project.
 * @type {(path: string, stamps: Stamps) => Record<string, CompiledFile>}
 */
export function compileProgram(path, stamps) {
  const workspace = openWorkspace(stamps);
  const owners = findOwners(workspace, path);
  /** @type {Map<Project, TypeScript.Program>} */
  const programs = new Map();
  /** @type {Record<string, CompiledFile>} */
  const compiled = {};
  for (const [name, owner] of owners) {
    const { project } = owner;
    if (project.error !== undefined) {
      compiled[name] = { source: '', imports: {}, error: project.error };
      continue;
    }
    const program = programs.get(project) ?? createProgram(workspace, project, owners);
    programs.set(project, program);
    const file = program.getSourceFile(name);
    if (file !== undefined) compiled[name] = compileFile(workspace, owner, program, file);
  }
  return compiled;
}
