/** The values of events whose line does not tell them: it is whatever the ballot proposed there, where any line says what that was. */
import type { MappedEvent } from './interpreter.js';

type Slot = string | undefined;

/** Of a slot in which several values are known: a ballot of which nothing is told may have proposed any of them. */
const SEVERAL = Symbol('several values');
const NOT_LOGGED = 'not logged';

export class Values {
  private readonly logged = new Map<string, unknown>();
  /** The ballot whose value a ballot proposes again; itself for one with a value of its own. */
  private readonly sameAs = new Map<string, string>();
  private readonly inSlots = new Map<Slot, unknown>();

  private isRead = false;

  /** `events`: gone through when a value is asked for; in most logs each line tells its own. */
  constructor(private readonly events: Iterable<MappedEvent>) {}

  read(): void {
    this.isRead = true;
    for (const event of this.events) {
      for (const { ballot, slot = event.slot, value } of [event, ...(event.votes ?? [])])
        this.know(slot, ballot, value);
      if (event.sameAs !== undefined && event.ballot !== undefined)
        this.sameAs.set(this.key(event.slot, event.ballot), event.sameAs);
    }
  }

  /**
   * Undefined if it can be one of several. Where a slot has no value in the log, all its ballots are given the same: one that does not say
   * whose value it proposes may have taken over what was there, and then two names for it would look like two values.
   */
  at(slot: Slot, ballot: string | undefined): unknown {
    if (!this.isRead) this.read();
    const source = ballot === undefined ? undefined : this.sourceOf(slot, ballot);
    const logged = source === undefined ? undefined : this.logged.get(this.key(slot, source));
    if (logged !== undefined) return logged;
    if (source !== undefined && this.sameAs.has(this.key(slot, source)))
      return `proposed in ${source}`;
    const only = this.inSlots.get(slot) ?? NOT_LOGGED;
    return only === SEVERAL ? undefined : only;
  }

  private know(slot: Slot, ballot: string | undefined, value: unknown): void {
    if (value === undefined) return;
    const known = this.inSlots.get(slot);
    this.inSlots.set(
      slot,
      known === undefined || JSON.stringify(known) === JSON.stringify(value) ? value : SEVERAL,
    );
    if (ballot === undefined) return;
    const key = this.key(slot, ballot);
    if (!this.logged.has(key)) this.logged.set(key, value);
  }

  /** The ballot in which the value of this one was new, as far as the log tells. */
  private sourceOf(slot: Slot, ballot: string): string {
    const passed = new Set<string>();
    let source = ballot;
    while (!passed.has(source) && !this.logged.has(this.key(slot, source))) {
      passed.add(source);
      source = this.sameAs.get(this.key(slot, source)) ?? source;
    }
    return source;
  }

  private readonly key = (slot: Slot, ballot: string): string => `${slot} ${ballot}`;
}
