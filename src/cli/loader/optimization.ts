/** Tunes when Node 20 optimizes functions. */

/**
 * V8 interrupt budgets: how many bytes of a function's bytecode Node 20 executes before it
 * considers optimizing the function.
 */
const INTERRUPT_BUDGET = { nodeDefault: 67_584, raised: 400_000 };

let currentBudget = INTERRUPT_BUDGET.nodeDefault;

function setBudget(budget: number): void {
  if (budget === currentBudget || !process.versions.node.startsWith('20.')) return;
  currentBudget = budget;
  process.getBuiltinModule('node:v8').setFlagsFromString(`--interrupt-budget=${budget}`);
}

function withBudget<T>(budget: number, action: () => Promise<T>): Promise<T> {
  const before = currentBudget;
  setBudget(budget);
  return action().finally(() => setBudget(before));
}

/**
 * Runs `action` with a higher V8 optimization threshold on Node 20. Much of the code of `check`,
 * `explore` and `drive` runs only briefly, so optimizing it costs Node 20 more time than it saves.
 * Later Node versions have a faster mid-tier compiler.
 *
 * V8 accepts cached code, including Node's own, only under the flags it was compiled with. The flag
 * is therefore set after modules have loaded, and restored before the cache is written.
 */
export const withDelayedOptimization = <T>(action: () => Promise<T>): Promise<T> =>
  withBudget(INTERRUPT_BUDGET.raised, action);

/** For starting the thread of the module hooks, which would otherwise compile Node's own code anew. */
export const withDefaultOptimization = <T>(action: () => Promise<T>): Promise<T> =>
  withBudget(INTERRUPT_BUDGET.nodeDefault, action);
