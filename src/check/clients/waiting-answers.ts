/** Keeps answers until a later event lets them be judged. One that does not fit is passed over. */

import type { PassedOverLines } from '../evidence/passed-over.js';
import { RecentMap } from './recent-map.js';
import type { Answer } from './requests.js';

/** The number of answers that may wait for one slot or one request. */
const MAX_WAITING_ANSWERS = 10_000;

export class WaitingAnswers<K, T extends Answer> {
  private readonly queues: RecentMap<K, T[]>;

  constructor(
    window: number,
    private readonly passedOver: PassedOverLines,
  ) {
    this.queues = new RecentMap<K, T[]>(window, (answers) => {
      for (const answer of answers) passedOver.add('too-old', answer);
    });
  }

  add(key: K, answer: T): void {
    const queue = this.queues.get(key) ?? this.queues.set(key, []);
    if (queue.length < MAX_WAITING_ANSWERS) queue.push(answer);
    else this.passedOver.add('too-old', answer);
  }

  take(key: K): T[] | undefined {
    return this.queues.size === 0 ? undefined : this.queues.take(key);
  }

  /** Returns the answers of each key. */
  groups(): T[][] {
    return this.queues.values();
  }
}
