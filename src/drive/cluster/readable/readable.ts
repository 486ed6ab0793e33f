/** Decodes the binary messages of a program for its report. */

import type { Envelope } from '../../../schedule/schedule.js';

/** Takes a run's messages in the order of sending. A text is undefined if the layer's is as good. */
export function readableTextsOf(sent: readonly Envelope[]): (string | undefined)[] {
  return sent.map(() => undefined);
}
