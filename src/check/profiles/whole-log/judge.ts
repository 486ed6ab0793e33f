/** A line of a log that is adopted as a whole, against the rules of model/whole-log/whole.ts. */
import type { TraceEvent } from '../../../trace/wire/wire.js';
import { onAccepted, onPromise, onRestart } from './acceptors.js';
import type { WholeBench } from './bench.js';
import { onAccept } from './leaders.js';
import { onChosen, onDecided } from './learners.js';

export function judge(bench: WholeBench, event: TraceEvent, line: number): void {
  bench.line = line;
  bench.kinds.add(event.kind);
  if (event.kind === 'prepare' || event.kind === 'promise' || event.kind === 'accept')
    bench.lowest = Math.min(bench.lowest, bench.terms.rankOf(event.ballot));
  switch (event.kind) {
    case 'promise':
      onPromise(bench, event);
      break;
    case 'accept':
      onAccept(bench, event);
      break;
    case 'accepted':
      onAccepted(bench, event);
      break;
    case 'chosen':
      onChosen(bench, event);
      break;
    case 'decided':
      onDecided(bench, event);
      break;
    case 'restart':
      onRestart(bench, event);
      break;
    default:
  }
}
