/** What the parts of the search on sets share during one pass. */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { DeadMessages } from '../reduction/dead-messages.js';
import type { Views } from '../views.js';
import type { Diagrams } from './diagrams.js';
import { PassOutdated, type Layout } from './layout.js';
import type { ModelUsage } from './model-usage.js';
import type { WorkMeter } from './work.js';

export interface Pass {
  readonly cluster: Cluster;
  /** The ordinary search's numbered values and handler calls. Sets hold only first variants. */
  readonly memo: Pick<Views, 'locals' | 'inboxes' | 'calls'>;
  /** Not those of the ordinary search, whose pass the sets must not refute. */
  readonly deadMessages: DeadMessages;
  readonly layout: Layout;
  readonly diagrams: Diagrams;
  readonly usage: ModelUsage;
  readonly meter: WorkMeter;
}

/** Must be called before the model sees the node's inbox. */
export function keepWholeInbox({ deadMessages }: Pass, node: number): void {
  deadMessages.keepInboxOf(node);
  if (deadMessages.hasMisledModel) throw new PassOutdated();
}
