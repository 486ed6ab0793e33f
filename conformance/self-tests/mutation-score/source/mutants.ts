/**
 * Mutates a TypeScript file mechanically with Stryker's instrumenter, and runs one mutant at a time
 * in this process. This file knows nothing about Paxos or about the tests that judge a mutant.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { Instrumenter } from '@stryker-mutator/instrumenter';
import ts from 'typescript';
import { randomBelow, randomSequence } from '../../../../src/base/random.js';

export interface SourceMutant {
  readonly id: string;
  /** The line and the change, such as "line 7: `a < b` -> `a <= b`". */
  readonly description: string;
}

export interface LoadedSource<Exports> {
  readonly exports: Exports;
  /**
   * Runs an action that calls the exports. Throws StepLimitError after `MAX_STEPS`, which
   * stops a mutant that loops, recurses or allocates without end.
   */
  readonly bounded: <Result>(action: () => Result) => Result;
}

export interface MutatedSource<Exports> {
  readonly mutants: readonly SourceMutant[];
  /** Evaluates the file with one mutant switched on, or with none. `maxSteps` replaces the limit. */
  readonly load: (mutant?: SourceMutant, maxSteps?: number) => LoadedSource<Exports>;
}

/** A step is the evaluation of one block or expression that has a mutant. */
const MAX_STEPS = 200_000;

export class StepLimitError extends Error {}

/** The instrumented code calls these functions: is this mutant on, and was this code reached? */
const STRYKER_HOOKS = ['stryMutAct_9fa48', 'stryCov_9fa48'];

const ignoreMessage = (): boolean => false;
const SILENT_LOGGER = {
  isTraceEnabled: ignoreMessage,
  isDebugEnabled: ignoreMessage,
  isInfoEnabled: ignoreMessage,
  isWarnEnabled: ignoreMessage,
  isErrorEnabled: ignoreMessage,
  isFatalEnabled: ignoreMessage,
  trace: ignoreMessage,
  debug: ignoreMessage,
  info: ignoreMessage,
  warn: ignoreMessage,
  error: ignoreMessage,
  fatal: ignoreMessage,
};

/**
 * Puts each assignment and call statement into a block of its own, on the same line. Stryker
 * empties blocks but deletes no assignment, and a forgotten reset or write is a typical bug.
 */
function wrapStatements(source: string): string {
  const braces: { position: number; text: string }[] = [];
  function visit(node: ts.Node): void {
    const hasSiblings = (): boolean =>
      ts.isCaseClause(node.parent) ||
      (ts.isBlock(node.parent) && node.parent.statements.length > 1);
    const isWrapped = ts.isExpressionStatement(node) && hasSiblings();
    if (isWrapped) braces.push({ position: node.getStart(), text: '{' });
    node.forEachChild(visit);
    if (isWrapped) braces.push({ position: node.getEnd(), text: '}' });
  }
  visit(ts.createSourceFile('source.ts', source, ts.ScriptTarget.ES2022, true));
  return braces.reduceRight(
    (result, { position, text }) => result.slice(0, position) + text + result.slice(position),
    source,
  );
}

type Position = { readonly line: number; readonly column: number };

function textBetween(source: string, start: Position, end: Position): string {
  const lines = source.split('\n').slice(start.line, end.line + 1);
  lines.push(lines.pop()!.slice(0, end.column));
  return lines.join('\n').slice(start.column);
}

const quote = (code: string): string => `\`${code.replace(/\s+/g, ' ')}\``;

/**
 * Instruments a file that imports only types and the given `modules`, which are listed by name.
 * `promiseClass` replaces its `Promise`, even in async functions.
 */
export async function mutateSource<Exports>(
  file: URL,
  modules: Readonly<Record<string, object>> = {},
  promiseClass: PromiseConstructor = Promise,
): Promise<MutatedSource<Exports>> {
  const name = fileURLToPath(file);
  const content = wrapStatements(readFileSync(file, 'utf8'));
  const { files, mutants: allMutants } = await new Instrumenter(SILENT_LOGGER).instrument(
    [{ name, content, mutate: true }],
    { plugins: null, excludedMutations: [], ignorers: [], noHeader: true, legacyDecorators: false },
  );
  // These would repeat the mutants of `wrapStatements`.
  const mutants = allMutants.filter(({ mutatorName }) => mutatorName !== 'CallExpression');
  // For ES2016, async functions become generators that use the `Promise` in scope.
  const target = promiseClass === Promise ? ts.ScriptTarget.ES2022 : ts.ScriptTarget.ES2016;
  const { outputText } = ts.transpileModule(files[0]!.content, {
    compilerOptions: { target, module: ts.ModuleKind.CommonJS },
  });
  const evaluate = compileFunction(
    outputText,
    ['exports', 'require', 'Promise', ...STRYKER_HOOKS],
    {
      filename: name,
    },
  ) as (
    exports: object,
    require: (name: string) => object | undefined,
    promiseClass: PromiseConstructor,
    isActive: (id: string) => boolean,
    countStep: () => void,
  ) => void;

  function load(mutant?: SourceMutant, maxSteps = MAX_STEPS): LoadedSource<Exports> {
    const activeId = mutant && mutants[Number(mutant.id)]!.id;
    let steps = 0;
    function countStep(): void {
      if (++steps > maxSteps)
        throw new StepLimitError(`${name} did not return within ${maxSteps} steps`);
    }
    function isActive(id: string): boolean {
      if (id !== activeId) return false;
      countStep();
      return true;
    }
    const exports = {};
    evaluate(exports, (moduleName) => modules[moduleName], promiseClass, isActive, countStep);
    return {
      exports: exports as Exports,
      bounded(action) {
        steps = 0;
        return action();
      },
    };
  }

  return {
    load,
    mutants: mutants.map(({ location: { start, end }, replacement }, index) => ({
      id: String(index),
      description:
        `line ${start.line + 1}: ` +
        `${quote(textBetween(content, start, end))} -> ${quote(replacement)}`,
    })),
  };
}

/** Returns the mutants in a random order, so that each prefix is a sample. */
export function shuffleMutants(mutants: readonly SourceMutant[], seed: number): SourceMutant[] {
  const [random, remaining] = [randomSequence(seed), [...mutants]];
  return mutants.flatMap(() => remaining.splice(randomBelow(random, remaining.length), 1));
}
