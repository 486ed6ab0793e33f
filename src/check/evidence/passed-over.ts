/** Counts the lines that the checker reads but cannot judge. See spec/evidence.md. */

import type { TracedEvent, TraceWarning } from '../../trace/trace.js';
import type { PassedOver, PassOverReason } from './types.js';

export class PassedOverLines {
  private readonly groups = new Map<string, { -readonly [K in keyof PassedOver]: PassedOver[K] }>();

  /** Starts with a copy of `groups`. */
  constructor(groups: readonly PassedOver[] = []) {
    for (const group of groups) this.groups.set(group.eventKind + group.reason, { ...group });
  }

  add(reason: PassOverReason, { event: { kind, loc }, line }: TracedEvent): void {
    const group = this.groups.get(kind + reason);
    if (group !== undefined && group.line <= line) {
      group.count += 1;
      return;
    }
    const count = (group?.count ?? 0) + 1;
    this.groups.set(kind + reason, {
      eventKind: kind,
      reason,
      count,
      line,
      ...(loc !== undefined && { loc }),
    });
  }

  /** Returns one group per event kind and reason, in the order of their first lines. */
  list(): PassedOver[] {
    return [...this.groups.values()].map((group) => ({ ...group })).sort((a, b) => a.line - b.line);
  }
}

/** Returns the lines that the trace reader ignored because it does not know their kind. */
export const unknownKindsIn = (warnings: readonly TraceWarning[]): PassedOver[] =>
  warnings.flatMap(({ ignored, line, file }) =>
    ignored === undefined
      ? []
      : { ...ignored, reason: 'unknown-kind', line, ...(file !== undefined && { file }) },
  );
