/** Detects a project's languages from its build files and source files, supported or not. */

import { extname } from 'node:path';
import { LANGUAGES } from './languages.js';
import { dependenciesOf, hasTestScript, listProjectFiles } from './project.js';
import { listUserFiles } from './user-files.js';

const SOURCE_EXTENSIONS: Readonly<Record<string, readonly string[]>> = {
  python: ['.py'],
  go: ['.go'],
  rust: ['.rs'],
  java: ['.java'],
  typescript: ['.ts', '.mts', '.tsx'],
  javascript: ['.js', '.mjs', '.cjs'],
  c: ['.c'],
  'c++': ['.cc', '.cpp', '.cxx', '.hpp'],
  // `init` has no templates for the rest. They are listed so that a project's helper scripts are
  // not mistaken for its implementation.
  ada: ['.adb'],
  'c#': ['.cs'],
  clojure: ['.clj', '.cljc'],
  crystal: ['.cr'],
  dafny: ['.dfy'],
  dart: ['.dart'],
  elixir: ['.ex', '.exs'],
  erlang: ['.erl'],
  'f#': ['.fs'],
  groovy: ['.groovy'],
  haskell: ['.hs'],
  julia: ['.jl'],
  kotlin: ['.kt'],
  lisp: ['.lisp', '.scm', '.rkt'],
  lua: ['.lua'],
  nim: ['.nim'],
  ocaml: ['.ml'],
  perl: ['.pl', '.pm'],
  php: ['.php'],
  ruby: ['.rb'],
  scala: ['.scala'],
  swift: ['.swift'],
  zig: ['.zig'],
};

/** Projects in any language use these for their tools, so their build files prove little. */
const SCRIPTING_LANGUAGES = ['python', 'typescript', 'javascript'];

const isScripting = (language: string): boolean => SCRIPTING_LANGUAGES.includes(language);

/** A language with a smaller share of the source files is taken for helper code. */
const MIN_SHARE_OF_SOURCES = 0.2;

function languagesOfFiles(files: readonly string[]): string[] {
  const extensions = files.map((file) => extname(file));
  const counts = Object.entries(SOURCE_EXTENSIONS).map(([language, own]) => ({
    language,
    count: extensions.filter((extension) => own.includes(extension)).length,
  }));
  const total = counts.reduce((sum, { count }) => sum + count, 0);
  return counts
    .filter(({ count }) => count > 0 && count / total >= MIN_SHARE_OF_SOURCES)
    .map(({ language }) => language);
}

/** The files of an earlier `init` count only if there is no other code, and they share a language. */
export function languagesOfSources(folder: string): string[] {
  const ofUser = languagesOfFiles(listUserFiles(folder));
  if (ofUser.length > 0) return ofUser;
  const ofTemplates = languagesOfFiles(listProjectFiles(folder));
  return ofTemplates.length === 1 ? ofTemplates : [];
}

/** `npm install` creates a package.json in any folder, so JavaScript yields to another language. */
function languagesOfBuildFiles(folder: string): string[] {
  const languages = Object.keys(LANGUAGES).filter((name) => LANGUAGES[name]!.hasBuildFile(folder));
  return languages.length > 1 ? languages.filter((name) => name !== 'javascript') : languages;
}

const installsOnlyPaxcheck = (folder: string): boolean =>
  [...dependenciesOf(folder).keys()].join() === 'paxcheck' && !hasTestScript(folder);

/** Returns the languages in which the project's Paxos implementation may be written. */
export function detectLanguages(folder: string): string[] {
  const built = languagesOfBuildFiles(folder);
  if (!built.every(isScripting)) return built;
  if (built.length === 0 || (built.join() === 'javascript' && installsOnlyPaxcheck(folder))) {
    const written = languagesOfSources(folder);
    return written.length > 0 ? written : built;
  }
  const ofUser = languagesOfFiles(listUserFiles(folder));
  return [...built, ...ofUser.filter((language) => !isScripting(language))];
}
