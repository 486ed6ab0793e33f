/**
 * Compares the commands of the slots below a declared `since`. Any event may be missing there, so
 * they are stored apart from the later slots, whose checks draw conclusions from absent lines.
 */

import { Batches } from './batches.js';
import type { ChosenLog } from './chosen-log.js';
import type { CommandFindings } from './command-findings.js';
import { type Step, CommandStore } from './command-store.js';

export class EarlySlots {
  readonly store: CommandStore;
  readonly batches: Batches;
  /** Each request's first execution with a result. Without `ops`, no batch lines them up. */
  private readonly results = new Map<string, Step>();

  constructor(findings: CommandFindings, log: ChosenLog, maxCommands: number) {
    this.store = new CommandStore(maxCommands);
    const partialLog = { ...log, mayLackProposal: () => true };
    this.batches = new Batches(this.store, findings, partialLog, () => []);
  }

  /** Records an execution, and checks it against the slot's decided `ops` and other results. */
  execute(slot: number, step: Step): void {
    const { store, batches, results } = this;
    const { request, result } = step;
    store.compact();
    const effect = store.effectOf(request);
    if (effect === undefined) store.setEffect(request, slot, step);
    // A step waits in memory for the slot's `ops`, so one replica's step stands for the others.
    if (effect?.slot !== slot)
      batches.place({ slot, position: 0, isAligned: false, executionKind: 'executed' }, step);
    if (result === undefined || store.effectOf(request)!.slot !== slot) return;
    const agreed = results.get(request);
    if (agreed === undefined) results.set(request, step);
    else batches.compare(store.commandsOf(slot), slot, step, agreed, []);
  }
}
