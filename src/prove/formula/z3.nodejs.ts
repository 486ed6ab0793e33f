/**
 * Z3 through the npm package `z3-solver`, which is optional because it is large and only the prover
 * needs it.
 */

import type { init as InitZ3 } from 'z3-solver';
import { type SolverAnswer, type SolverResult, type Solver, countAssertions } from './solver.js';

/** Thrown if `z3-solver` is not installed. */
export class SolverMissing extends Error {
  override readonly name = 'SolverMissing';
  readonly hint =
    'Run "npm install z3-solver" (35 MB), or "npm run setup" in a clone of paxcheck. ' +
    'Or use --smt2 to write the obligations for another solver.';
  constructor() {
    super('Z3 is not installed, so nothing was proved.');
  }
}

type Z3Api = Awaited<ReturnType<typeof InitZ3>>['Z3'];

interface EmscriptenModule {
  readonly PThread: { readonly terminateAllThreads: () => void };
}

/**
 * Loads Z3, or throws SolverMissing. The solver's threads keep the process alive until `close` is
 * called.
 */
export async function z3Solver(): Promise<Solver> {
  const { init } = await import('z3-solver').catch(() => {
    throw new SolverMissing();
  });
  const z3Package = await init();
  const { Z3 } = z3Package;
  const emscripten = z3Package.em as EmscriptenModule;
  const { major, minor, build_number: build } = Z3.get_version();
  return {
    name: `Z3 ${major}.${minor}.${build}`,
    solve: (text, timeoutMs) => solve(Z3, text, timeoutMs),
    close: () => emscripten.PThread.terminateAllThreads(),
  };
}

/**
 * Solves one problem. It avoids `eval_smtlib2_string`, which can free the text while another thread
 * is still reading it. Instead it parses synchronously and verifies the number of assertions.
 */
async function solve(Z3: Z3Api, text: string, timeoutMs: number): Promise<SolverResult> {
  const config = Z3.mk_config();
  const context = Z3.mk_context(config);
  Z3.del_config(config);
  try {
    const solver = Z3.mk_solver(context);
    Z3.solver_inc_ref(context, solver);
    const params = Z3.mk_params(context);
    Z3.params_inc_ref(context, params);
    Z3.params_set_uint(context, params, Z3.mk_string_symbol(context, 'timeout'), timeoutMs);
    Z3.solver_set_params(context, solver, params);
    Z3.solver_from_string(context, solver, text);
    const error = Z3.get_error_code(context);
    const isParsed: boolean = (error as number) === 0;
    const parsedCount = Z3.ast_vector_size(context, Z3.solver_get_assertions(context, solver));
    if (!isParsed || parsedCount !== countAssertions(text))
      throw new Error(
        `Z3 read ${parsedCount} of ${countAssertions(text)} assertions: ${Z3.get_error_msg(context, error)}`,
      );
    const answer = answerOf(await Z3.solver_check(context, solver));
    if (answer === 'unknown')
      return {
        answer,
        reason: Z3.solver_get_reason_unknown(context, solver),
        truePropositions: new Set(),
      };
    return {
      answer,
      truePropositions:
        answer === 'sat'
          ? parseTruePropositions(Z3.model_to_string(context, Z3.solver_get_model(context, solver)))
          : new Set(),
    };
  } finally {
    Z3.del_context(context);
  }
}

/** Converts a Z3_lbool to an answer. */
const answerOf = (code: number): SolverAnswer =>
  code === 1 ? 'sat' : code === -1 ? 'unsat' : 'unknown';

/** Extracts the true propositions from model lines such as `voted!0!1!0 -> true`. */
const parseTruePropositions = (model: string): Set<string> =>
  new Set([...model.matchAll(/^(\S+) -> true$/gm)].map(([, name]) => name!));
