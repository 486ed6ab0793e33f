/** Explains the variables in the formula of a violated rule. */

/** The variables that the guards in `model/` and the invariant TypeOK use. */
const MEANING_BY_VARIABLE = {
  b: "this event's ballot",
  v: "this event's value",
  c: 'the ballot that the value is taken from',
  B: 'the highest ballot used',
  V: 'the number of values',
};

/** Returns the formula, followed by the meaning of each variable in it. */
export function explainFormula(formula: string): string {
  const words = formula.split(/\W/);
  const meanings = Object.entries(MEANING_BY_VARIABLE)
    .filter(([variable]) => words.includes(variable))
    .map((entry) => entry.join(' is '));
  return meanings.length === 0 ? formula : `${formula} (${meanings.join(', ')})`;
}
