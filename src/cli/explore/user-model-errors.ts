/** Turns any failure of a user's model into a ModelError that names the user's file and line. */

import { spawnSync } from 'node:child_process';
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LimitError } from '../../base/base.js';
import { BUILD_FIRST_HINT } from '../../base/module-exports.js';
import { UsageError } from '../../base/usage-error.js';
import { ModelError } from '../../engine/general/model-error.js';
import { formatValue } from '../../report/explore/general/state-text.js';
import { TraceError } from '../../trace/parse/errors.js';
import { toPrintable } from '../../trace/parse/show.js';

/** The folders of paxcheck's own code, in a checkout and in the build. */
const OWN_FOLDERS = ['src', 'model', 'parts'].map((name) =>
  fileURLToPath(new URL(`../../../${name}/`, import.meta.url)),
);

/** Matches a stack frame, or the `file:line` that Node prints above a syntax error. */
const LOCATION =
  /^(?: +at (?:async )?(?:.*? \()?)?((?:file:\/\/|\/|[A-Z]:\\).*?):(\d+)(?::\d+)?\)?$/gm;

/** Enough stack frames to get from deep inside paxcheck or a library back to the user's code. */
const STACK_FRAMES = 50;

const HINTS = {
  load: 'Fix the error in the module, or check its --param values.',
  check:
    'Fix the model. Its functions must accept every reachable state and leave it unchanged, and ' +
    '"next" must return an array of { action, next }.',
  checkNodes:
    'Fix the model. Its handlers and properties must accept every reachable state and message, and ' +
    'leave them unchanged. A step or receive handler returns { state, send }, a list of those, or undefined.',
};

/** Returns the first `file:line` in a stack trace that is neither in paxcheck nor in a library. */
function findUserLocation(stack: string, modelPath: string): string | undefined {
  for (const [, place = '', line = ''] of stack.matchAll(LOCATION)) {
    const path = place.startsWith('file:') ? fileURLToPath(place) : place;
    const isOthersCode =
      path.includes(`${sep}node_modules${sep}`) ||
      OWN_FOLDERS.some((folder) => path.startsWith(folder));
    if (isOthersCode && path !== modelPath) continue;
    const relativePath = relative('', path);
    return `${relativePath.startsWith('..') || isAbsolute(relativePath) ? path : relativePath}:${line}`;
  }
  return undefined;
}

function locate(error: unknown, modelPath: string): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const location = locate(error.cause, modelPath) ?? findUserLocation(error.stack ?? '', modelPath);
  if (location !== undefined || !(error instanceof SyntaxError) || !modelPath.endsWith('js'))
    return location;
  // A failed import does not say where a syntax error is. `node --check` does, without running the file.
  const { stderr } = spawnSync(process.execPath, ['--check', modelPath], { encoding: 'utf8' });
  return findUserLocation(stderr, modelPath);
}

function describeError(error: unknown): string {
  if (error instanceof ModelError) return error.message;
  return error instanceof Error
    ? `${error.name}: ${error.message}`
    : `The model threw ${formatValue(error)}.`;
}

const escapeLines = (text: string): string =>
  text.trimEnd().split(/\r?\n/).map(toPrintable).join('\n  ');

/**
 * Runs `action`, which calls the user's code. The model's functions are not wrapped one by one,
 * because the engine recognizes node models and proven symmetries by the identity of those functions.
 */
export async function withModelErrors<T>(
  file: string,
  phase: keyof typeof HINTS,
  action: () => Promise<T>,
  contextLines: (error: unknown) => string[] = () => [],
): Promise<T> {
  Error.stackTraceLimit = STACK_FRAMES;
  try {
    return await action();
  } catch (error) {
    if (error instanceof UsageError || error instanceof LimitError || error instanceof TraceError)
      throw error;
    const isModelError = error instanceof ModelError;
    const buildHint = phase === 'load' && file.endsWith('ts') ? ` ${BUILD_FIRST_HINT}` : '';
    const place = locate(error, resolve(file)) ?? file;
    const headline = `${place}: Cannot ${phase === 'load' ? 'load' : 'check'} the model. ${describeError(error)}`;
    throw new ModelError(
      isModelError ? error.code : 'MODEL_THREW',
      escapeLines([headline, ...contextLines(error).map(toPrintable)].join('\n')),
      escapeLines(isModelError ? error.hint : HINTS[phase] + buildHint),
    );
  }
}
