/** The slots of a replicated log in which a rule may be violated. Their events are examined in a second pass. */
import { isOfSafety, ruleNamed } from '../../../../../model/rules/rules.js';
import type { Ballot } from '../../../../../model/words.js';
import type { BlindSpots } from '../../../evidence/blind-spots.js';
import type { Configurations } from '../configurations/configurations.js';
import type { Suspicion } from '../slots/limits.js';
import { LOG_LIMITS } from '../slots/limits.js';
import type { Step } from '../slots/slot-states.js';

/** Rules whose violation lies in the logged events themselves, whatever else is missing. */
const CONTRADICTIONS: ReadonlySet<string> = new Set([
  'agreement',
  'decision-stable',
  'one-value-per-ballot',
  'one-vote-per-ballot',
  'ballot-owned',
  'configuration-of-slot',
]);

type Suspects = Pick<Step, 'suspects' | 'isCertain'> & Partial<Pick<Step, 'to'>>;

export class Suspicions {
  /** For each slot, the first line and rule of those that matter most. */
  readonly bySlot = new Map<number, Suspicion>();
  /** Increases whenever a slot becomes suspicious, or suspicious in a new way. */
  changes = 0;
  private readonly histories = new Map<string, number>();

  constructor(
    private readonly configurations: Configurations,
    private readonly spots: BlindSpots | undefined,
  ) {}

  /**
   * Returns true if the slot needs no further monitoring. A missing prerequisite may be in a blind
   * spot, so such a slot is still monitored for contradictions. `ballots`: those of the slot.
   */
  add(
    slot: number,
    line: number,
    { suspects, isCertain, to }: Suspects,
    ballots: readonly Ballot[] = [],
  ): boolean {
    const rule = suspects[0]!;
    const isSerious = isOfSafety(ruleNamed(rule).severity);
    const known = this.bySlot.get(slot);
    if (known === undefined && this.bySlot.size >= LOG_LIMITS.suspicions && !isSerious)
      return false;
    const mayBeUnresolved =
      this.spots?.mayExist === true && !suspects.some((each) => CONTRADICTIONS.has(each));
    const isViolation = isSerious && !mayBeUnresolved;
    const history = mayBeUnresolved
      ? this.historyId(`${known?.history} ${to?.id} ${suspects.join()} ${ballots.join()}`)
      : 0;
    const replaces = known === undefined || (isSerious && !known.isSerious);
    const first = replaces
      ? { slot, line, rule, isSerious, isCertain, epochs: this.configurations.size }
      : known;
    this.bySlot.set(slot, {
      ...first,
      isViolation: isViolation || known?.isViolation === true,
      history,
    });
    if (replaces || isSerious) this.changes += 1;
    return isViolation;
  }

  private historyId(text: string): number {
    if (!this.histories.has(text)) this.histories.set(text, this.histories.size + 1);
    return this.histories.get(text)!;
  }

  /** A finding under another configuration than the one in force may turn out to be nothing. */
  review(): void {
    if (!this.configurations.isChanging) return;
    for (const [slot, suspicion] of this.bySlot) {
      if (suspicion.isCertain && this.configurations.inForce(slot).order >= suspicion.epochs)
        this.bySlot.set(slot, { ...suspicion, isCertain: false });
    }
  }
}
