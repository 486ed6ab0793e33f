/** Z3 as a package of npm (`z3-solver`): optional, for it is large and only the prover needs it. */
import type { init as InitZ3 } from 'z3-solver';
import type { Answer, Solved, Solver } from './solver.js';
import { assertionsIn } from './solver.js';

/** Thrown where the package is not installed. */
export class SolverMissing extends Error {
  override readonly name = 'SolverMissing';
  readonly hint =
    'npm install z3-solver (35 MB), or write the obligations for another solver: --smt2 <dir>';
  constructor() {
    super('Z3 is not installed, so nothing was proved');
  }
}

type Api = Awaited<ReturnType<typeof InitZ3>>['Z3'];

interface Module {
  readonly PThread: { readonly terminateAllThreads: () => void };
}

/** Throws SolverMissing. Its threads keep the process alive until `close`. */
export async function z3Solver(): Promise<Solver> {
  const { init } = await import('z3-solver').catch(() => {
    throw new SolverMissing();
  });
  const loaded = await init();
  const { Z3 } = loaded;
  const em = loaded.em as Module;
  const { major, minor, build_number: build } = Z3.get_version();
  return {
    name: `Z3 ${major}.${minor}.${build}`,
    solve: (text, milliseconds) => solve(Z3, text, milliseconds),
    close: () => em.PThread.terminateAllThreads(),
  };
}

/**
 * Not with `eval_smtlib2_string`: that one hands its text to another thread and frees it meanwhile, so that now and then
 * Z3 reads something else. Here the text is read at once, and what was read is counted.
 */
async function solve(Z3: Api, text: string, milliseconds: number): Promise<Solved> {
  const config = Z3.mk_config();
  const context = Z3.mk_context(config);
  Z3.del_config(config);
  try {
    const solver = Z3.mk_solver(context);
    Z3.solver_inc_ref(context, solver);
    const params = Z3.mk_params(context);
    Z3.params_inc_ref(context, params);
    Z3.params_set_uint(context, params, Z3.mk_string_symbol(context, 'timeout'), milliseconds);
    Z3.solver_set_params(context, solver, params);
    Z3.solver_from_string(context, solver, text);
    const error = Z3.get_error_code(context);
    const isRead: boolean = (error as number) === 0;
    const read = Z3.ast_vector_size(context, Z3.solver_get_assertions(context, solver));
    if (!isRead || read !== assertionsIn(text))
      throw new Error(
        `Z3 read ${read} of ${assertionsIn(text)} assertions: ${Z3.get_error_msg(context, error)}`,
      );
    const answer = answerOf(await Z3.solver_check(context, solver));
    if (answer === 'unknown')
      return { answer, reason: Z3.solver_get_reason_unknown(context, solver), truths: new Set() };
    return {
      answer,
      truths:
        answer === 'sat'
          ? truthsIn(Z3.model_to_string(context, Z3.solver_get_model(context, solver)))
          : new Set(),
    };
  } finally {
    Z3.del_context(context);
  }
}

/** Z3_lbool. */
const answerOf = (code: number): Answer => (code === 1 ? 'sat' : code === -1 ? 'unsat' : 'unknown');

/** Lines such as `voted!0!1!0 -> true`. */
const truthsIn = (model: string): Set<string> =>
  new Set([...model.matchAll(/^(\S+) -> true$/gm)].map(([, name]) => name!));
