import { expect, test } from 'vitest';
import { eventsOf, wholeLogHeader } from '../../check/profiles/whole-log/testing/scripts.js';
import type { HelloAnswer } from '../../trace/wire/wire.js';
import { adviseDeclarations } from './event-advice.js';

/** n1 adopts its own two entries in ballot 2. */
const START = `n2 promise 1 to=n1; n1 accept 1 2; n1 accepted 1 2
  n2 promise 2 to=n1; n1 accept 2 2; n1 accepted 2 2`;

const adviceAfter = (script: string): string =>
  adviseDeclarations({ profiles: ['whole-log'] } as HelloAnswer, {
    rule: 'decided-is-chosen',
    events: eventsOf(`${START}; ${script}`).map((event) => ({ event })),
    trace: JSON.stringify(wholeLogHeader(['n1', 'n2', 'n3'], { stamp: 'entry' })),
  }).join();

test('advises the stamp "history" for a run that is valid Viewstamped Replication', () => {
  expect(adviceAfter('n2 accepted 2 2; n1 decided 2')).toContain('"stamp": "history"');
});

test.each(['n2 accepted 2 1; n1 decided 1', 'n1 decided 2'])(
  'advises no stamp for a commit that is wrong under both: %s',
  (script) => {
    expect(adviceAfter(script)).toBe('');
  },
);
