/** Counts the steps and message types that the nodes of one group exercised. */

import { typeNameOf } from '../../../model/nodes/text.js';
import type { Move } from './candidates.js';
import type { GroupCoverage } from './types.js';

function increase(counts: Map<string, number>, name: string, amount: number): void {
  counts.set(name, (counts.get(name) ?? 0) + amount);
}

export class GroupTally {
  private readonly steps: Map<string, number>;
  private readonly received = new Map<string, number>();
  private readonly sent = new Map<string, number>();
  private restarts = 0;

  constructor(
    private readonly group: string,
    stepNames: readonly string[],
  ) {
    this.steps = new Map(stepNames.map((name) => [name, 0]));
  }

  add({ kind, name, event, sent, unsent }: Move): void {
    if (kind === 'skip') return;
    if (kind === 'crash') this.restarts++;
    if (kind === 'step') increase(this.steps, name!, 1);
    if (kind === 'receive' || kind === 'ignore')
      increase(this.received, typeNameOf(event.data.message), 1);
    for (const { to, message } of sent) increase(this.sent, typeNameOf(message), to.length);
    for (const { message } of unsent) increase(this.sent, typeNameOf(message), -1);
  }

  get coverage(): GroupCoverage {
    return {
      group: this.group,
      steps: Object.fromEntries(this.steps),
      received: Object.fromEntries(this.received),
      sent: Object.fromEntries([...this.sent].filter(([, count]) => count > 0)),
      restarts: this.restarts,
    };
  }
}
