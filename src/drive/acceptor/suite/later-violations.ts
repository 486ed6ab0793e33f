/** Collects the violations that the acceptor suite finds when it goes on past known failures. */

import type { ViolationCase } from '../case.js';
import { RESTART_TEXT } from '../format.js';

export class LaterViolations {
  readonly shortestByRule = new Map<string, ViolationCase>();
  /** What the known failures kept from being tested. */
  readonly notChecked = new Set([
    'whether a new ballot can always decide, given the known failures',
  ]);

  constructor(private readonly knownFailures: readonly string[]) {}

  /** Records a violation, and says whether a known failure explains it. */
  record(violation: ViolationCase): 'known' | 'new' {
    const { rule, inputs } = violation;
    const isListed = this.knownFailures.includes(rule);
    // Long sequences are not repeated without their restarts, so they name the rule that shows the loss.
    if (
      !isListed &&
      this.knownFailures.includes('restart-remembers') &&
      inputs.includes(RESTART_TEXT)
    ) {
      this.notChecked.add(`${rule} after a restart (restart-remembers is a known failure)`);
      return 'known';
    }
    if (inputs.length < (this.shortestByRule.get(rule)?.inputs.length ?? Infinity))
      this.shortestByRule.set(rule, violation);
    if (isListed) this.notChecked.add('the rest of each long sequence after a known failure');
    return isListed ? 'known' : 'new';
  }
}
