/** What `ClientMonitor` offers to the classes that each check one rule. */

import type { TraceHeader } from '../../trace/wire/wire.js';
import type { PassedOverLines } from '../evidence/passed-over.js';
import type { Request } from './requests.js';
import type { ClientViolation } from './violation.js';

export interface Monitor {
  readonly header: TraceHeader;
  readonly passedOver: PassedOverLines;
  /** Returns true once some event has listed a slot's commands in `ops`. */
  readonly namesCommands: () => boolean;
  /** Returns true if replicas log their commands, so that a chosen request may yet be skipped. */
  readonly logsCommands: () => boolean;
  /** Returns true if a slot that holds the request may have left the window. */
  readonly isTooOld: (request: Request | undefined) => boolean;
  readonly addViolation: (violation: ClientViolation) => void;
  /** Makes a live check judge the events again, because one may have introduced a violation. */
  readonly onChange: () => void;
  /** Like `onChange`, but only the first calls have an effect. */
  readonly onSuspicion: () => void;
}
