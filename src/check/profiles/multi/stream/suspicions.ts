/** The slots of a log in which something may be wrong: to be looked at again. */
import { isOfSafety, ruleNamed } from '../../../../../model/rules/rules.js';
import type { Configurations } from '../configurations/configurations.js';
import type { Suspicion } from '../slots/limits.js';
import { LOG_LIMITS } from '../slots/limits.js';
import type { Step } from '../slots/slot-states.js';

export class Suspicions {
  /** The first line and rule of each slot that matters most. */
  readonly bySlot = new Map<number, Suspicion>();

  constructor(private readonly configurations: Configurations) {}

  /** True if the slot need not be judged any further. */
  add(
    slot: number,
    line: number,
    { suspects, isCertain }: Pick<Step, 'suspects' | 'isCertain'>,
  ): boolean {
    const { bySlot } = this;
    const rule = suspects[0]!;
    const isSerious = isOfSafety(ruleNamed(rule).severity);
    const known = bySlot.get(slot);
    if (known === undefined && bySlot.size >= LOG_LIMITS.suspicions && !isSerious) return false;
    if (known === undefined || (isSerious && !known.isSerious))
      bySlot.set(slot, {
        slot,
        line,
        rule,
        isSerious,
        isCertain,
        epochs: this.configurations.size,
      });
    return isSerious;
  }

  /** What was judged under another configuration than the one in force may turn out to be nothing. */
  review(): void {
    if (!this.configurations.isChanging) return;
    for (const [slot, suspicion] of this.bySlot) {
      if (suspicion.isCertain && this.configurations.inForce(slot).order >= suspicion.epochs)
        this.bySlot.set(slot, { ...suspicion, isCertain: false });
    }
  }
}
