/** The order comparison of a node model. orders.test.ts compares it with a search of every order. */

import type { NodeNetwork } from '../../../../../model/nodes/types.js';
import type { OrderComparison, OrderFindings, SharedValue } from '../../frontier.js';
import { visitPaced } from '../../pacer.js';
import type { InboxOrder } from '../../types.js';
import type { ValueIds } from '../values.js';
import type { Views } from '../views.js';
import { compareInboxOrders } from './inbox-orders.js';
import { KeyOrders } from './key-orders.js';
import type { CallLog } from './recorded-call.js';

export class NodeOrders implements OrderComparison {
  private readonly tables: readonly ValueIds<unknown>[];
  /** For each table, the number of its first values that the other threads have. */
  private readonly sharedCounts: number[];
  private readonly keyOrders: KeyOrders;
  private inboxOrder: InboxOrder | undefined;

  constructor(
    private readonly network: NodeNetwork,
    views: Views,
    private readonly logs: readonly CallLog[],
    isExact: boolean,
  ) {
    this.tables = [views.inboxes.envelopes, ...views.locals];
    this.sharedCounts = this.tables.map(() => 0);
    const countValues = (): number =>
      this.tables.reduce((sum, { values }) => sum + values.length, 0);
    this.keyOrders = new KeyOrders(logs, countValues, isExact);
  }

  *compare(): Generator<undefined, OrderFindings> {
    if (this.inboxOrder === undefined) {
      // During the search, most calls had a quicker check, and some that read an inbox had none.
      for (const table of this.tables)
        yield* visitPaced(table.values.keys(), (id) =>
          table.assertSameText(id, 'A step or property'),
        );
      this.inboxOrder = yield* compareInboxOrders(this.network, this.logs);
    }
    return { keyOrder: yield* this.compareKeyOrders(), inboxOrder: this.inboxOrder };
  }

  *compareKeyOrders(): Generator<undefined, OrderFindings['keyOrder']> {
    const hasVariants = this.tables.some((table) => table.hasVariants);
    return hasVariants ? yield* this.keyOrders.compare() : 'compared';
  }

  takeNewValues(): SharedValue[] {
    return this.tables.flatMap(({ values }, table) => {
      const newValues = values.slice(this.sharedCounts[table]);
      this.sharedCounts[table] = values.length;
      return newValues.map((value): SharedValue => [table, value]);
    });
  }

  addValues(values: readonly SharedValue[]): void {
    if (values.length === 0) return;
    for (const [table, value] of values) this.tables[table]!.idOf(value);
    // Every thread has received the same values.
    for (const [table, ids] of this.tables.entries()) this.sharedCounts[table] = ids.values.length;
  }
}
