/** Handwritten examples of the rules on snapshots, reads, replies and commands. */

import type { TraceHeader } from '../../trace/wire/wire.js';
import {
  type RulePair,
  commit,
  election,
  ENTRY_APPENDED,
  ENTRY_CHOSEN,
  N1_ELECTED,
  votes,
} from './runs.js';

const TWO_ENTRIES_CHOSEN = [...ENTRY_CHOSEN, ...commit('n1', 1, ['n2'], 2)];
const QUORUM_COMPLETES = ['n2 accepted 1 1', 'n1 chosen 1 1'];

const SNAPSHOT_PAIRS: readonly RulePair[] = [
  {
    rule: 'snapshot-is-chosen',
    start: ENTRY_APPENDED,
    kept: {
      about: 'n1 takes a snapshot of the chosen entry 1, and n3 installs it',
      lines: [...QUORUM_COMPLETES, 'n1 snapshot 1', 'n3 snapshot 1 installed=true ballot=1'],
    },
    broken: {
      about: 'the snapshot of n1 holds entry 1, which n2 and n3 can still replace',
      violation: 'n1 snapshot 1',
    },
  },
  {
    rule: 'trim-is-chosen',
    start: ENTRY_APPENDED,
    kept: {
      about: 'n1 trims entry 1 after it is chosen',
      lines: [...QUORUM_COMPLETES, 'n1 snapshot 1', 'n1 trim 1'],
    },
    broken: {
      about: 'n1 trims entry 1, which n2 and n3 can still replace',
      violation: 'n1 trim 1',
    },
  },
  {
    rule: 'snapshots-agree',
    start: [...ENTRY_CHOSEN, 'n2 decided 1', 'n1 snapshot 1 value=x'],
    kept: {
      about: 'n1 and n2 have the same state after entry 1',
      lines: ['n2 snapshot 1 value=x'],
    },
    broken: {
      about: 'n1 and n2 have different states after entry 1',
      violation: 'n2 snapshot 1 value=y',
    },
  },
  {
    rule: 'snapshot-keeps-log',
    start: [...TWO_ENTRIES_CHOSEN, 'n1 snapshot 1'],
    kept: {
      about: 'n2 installs a late snapshot of entry 1, and keeps entry 2',
      lines: ['n2 snapshot 1 installed=true ballot=1 last=2'],
    },
    broken: {
      about: 'a late snapshot makes n2 drop the chosen entry 2, so n2 and n3 can replace it',
      violation: 'n2 snapshot 1 installed=true ballot=1 last=1',
    },
  },
];

const WRITE_APPENDED = [...ENTRY_APPENDED, 'n1 propose w value=x slot=1'];
const withComplete = (...kinds: string[]): Partial<TraceHeader> => ({
  complete: ['promise', 'accept', 'accepted', 'chosen', ...kinds],
});

const CLIENT_PAIRS: readonly RulePair[] = [
  {
    rule: 'read-is-fresh',
    variant: 'new-leader',
    start: [
      ...WRITE_APPENDED,
      ...QUORUM_COMPLETES,
      'n1 returned w 1',
      ...election('n2', 2, ['n3'], 1),
      'n2 read op=r',
    ],
    kept: {
      about: 'the new leader n2 commits in its own ballot before it answers a read',
      lines: [...commit('n2', 2, ['n3'], 2), 'n2 read op=r 2'],
    },
    broken: {
      about: 'the new leader n2 does not know yet that entry 1 is chosen, and misses that write',
      violation: 'n2 read op=r 0',
    },
  },
  {
    rule: 'read-is-fresh',
    variant: 'deposed-leader',
    start: [
      ...ENTRY_CHOSEN,
      ...election('n2', 2, ['n3'], 1),
      'n2 propose w value=x slot=2',
      ...commit('n2', 2, ['n3'], 2),
    ],
    kept: {
      about: 'the deposed leader n1 may miss entry 2, because the read began before the reply',
      lines: ['n1 read op=r', 'n2 returned w 2', 'n1 read op=r 1'],
    },
    broken: {
      about: 'the deposed leader n1 misses entry 2, of which a client knew before the read began',
      before: ['n2 returned w 2', 'n1 read op=r'],
      violation: 'n1 read op=r 1',
    },
  },
  {
    rule: 'reply-is-chosen',
    start: WRITE_APPENDED,
    kept: {
      about: 'n1 replies after its entry 1 is chosen',
      lines: [...QUORUM_COMPLETES, 'n1 returned w 1'],
    },
    broken: {
      about: 'n1 replies when entry 1 is chosen, but that is the entry of the next leader',
      before: [
        ...election('n2', 2, ['n3'], 0),
        ...commit('n2', 2, ['n3', 'n1'], 1),
        'n1 decided 1',
      ],
      violation: 'n1 returned w 1',
    },
  },
  {
    rule: 'failed-has-no-effect',
    header: withComplete('propose'),
    start: WRITE_APPENDED,
    kept: {
      about: 'n1 reports a request as failed after the next leader has replaced its entry',
      lines: [
        ...election('n2', 2, ['n3'], 0),
        ...commit('n2', 2, ['n3', 'n1'], 1),
        'n1 decided 1',
        'n1 failed w',
      ],
    },
    broken: {
      about: 'n1 reports a request as failed although its entry is chosen',
      before: QUORUM_COMPLETES,
      violation: 'n1 failed w',
    },
  },
];

/** Request r1 is retried, so entries 1 and 2 both hold it. */
const RETRY_CHOSEN = [
  ...N1_ELECTED,
  'n1 accept 1 1 ops=[r1]',
  'n1 accept 1 2 ops=[r1,r2]',
  'n1 accept 1 3 ops=[r3]',
  ...votes('n1', 1, ['n2'], 3),
  'n2 decided 3',
  'n1 executed 1 r1',
];
const RETRY_SKIPPED = [...RETRY_CHOSEN, 'n1 skipped 2 r1'];
const COMMAND_HEADER = withComplete('executed', 'skipped');

const STATE_MACHINE_PAIRS: readonly RulePair[] = [
  {
    rule: 'applied-is-decided',
    start: ENTRY_APPENDED,
    kept: {
      about: 'n1 applies entry 1 after it is chosen',
      lines: [...QUORUM_COMPLETES, 'n1 applied 1 x'],
    },
    broken: {
      about: 'n1 applies entry 1, which n2 and n3 can still replace',
      violation: 'n1 applied 1 x',
    },
  },
  {
    rule: 'applied-in-order',
    header: withComplete('applied', 'restart'),
    start: [...TWO_ENTRIES_CHOSEN, 'n1 applied 1 x', 'n1 applied 2 y', 'n1 snapshot 1'],
    kept: {
      about: 'n3 installs a snapshot of entry 1, and continues with entry 2',
      lines: [
        'n3 snapshot 1 installed=true ballot=1',
        'n3 accepted 1 2',
        'n3 decided 2',
        'n3 applied 2 y',
      ],
    },
    broken: {
      about: 'n1 applies entry 2 a second time without a restart',
      violation: 'n1 applied 2 y',
    },
  },
  {
    rule: 'executed-once',
    header: COMMAND_HEADER,
    start: RETRY_CHOSEN,
    kept: {
      about: 'n1 skips the second copy of r1',
      lines: ['n1 skipped 2 r1', 'n1 executed 2 r2'],
    },
    broken: { about: 'n1 executes both copies of r1', violation: 'n1 executed 2 r1' },
  },
  {
    rule: 'same-commands',
    header: COMMAND_HEADER,
    start: [...RETRY_SKIPPED, 'n1 executed 2 r2', 'n2 executed 1 r1', 'n2 skipped 2 r1'],
    kept: { about: 'n2 executes r2, as n1 did', lines: ['n2 executed 2 r2'] },
    broken: { about: 'n2 skips r2, which n1 executed', violation: 'n2 skipped 2 r2' },
  },
  {
    rule: 'batch-is-whole',
    header: COMMAND_HEADER,
    start: RETRY_SKIPPED,
    kept: {
      about: 'n1 finishes entry 2 before it goes on to entry 3',
      lines: ['n1 executed 2 r2', 'n1 executed 3 r3'],
    },
    broken: { about: 'n1 goes on to entry 3 without r2', violation: 'n1 executed 3 r3' },
  },
];

const ANSWER_HEADER = withComplete('propose', 'executed', 'skipped');

const ANSWER_PAIRS: readonly RulePair[] = [
  {
    // Entries are chosen in order, so only an execution can put a later request below a reply.
    rule: 'write-follows-reply',
    header: ANSWER_HEADER,
    start: [
      ...N1_ELECTED,
      'n1 accept 1 1',
      'n1 propose r1 value=x',
      'n1 accept 1 2 ops=[r1]',
      ...votes('n1', 1, ['n2'], 2),
      'n1 returned r1 2',
      'n1 propose r2 value=y',
    ],
    kept: {
      about: 'r2 begins after the reply for entry 2, and is executed in entry 3',
      lines: [
        'n1 accept 1 3 ops=[r2]',
        ...votes('n1', 1, ['n2'], 3),
        'n1 executed 2 r1',
        'n1 executed 3 r2',
      ],
    },
    broken: {
      about: 'r2 begins after the reply for entry 2, but n1 executes it as part of entry 1',
      violation: 'n1 executed 1 r2',
    },
  },
  {
    rule: 'reply-is-chosen',
    variant: 'skipped',
    header: ANSWER_HEADER,
    start: [
      ...N1_ELECTED,
      'n1 propose r1 value=x',
      'n1 accept 1 1 ops=[r1]',
      ...votes('n1', 1, ['n2'], 1),
      'n1 skipped 1 r1',
    ],
    kept: {
      about: 'n1 skips r1, which was never executed, and reports it as failed',
      lines: ['n1 failed r1'],
    },
    broken: {
      about: 'n1 skips r1, which was never executed, but reports a success',
      violation: 'n1 returned r1 1',
    },
  },
  {
    rule: 'same-commands',
    variant: 'duplicate',
    header: ANSWER_HEADER,
    start: [
      ...N1_ELECTED,
      'n1 propose r1 value=x',
      'n1 accept 1 1 ops=[r1]',
      'n1 propose r1 value=x',
      'n1 accept 1 2 ops=[r1]',
      ...votes('n1', 1, ['n2'], 2),
      'n1 executed 1 r1 1',
    ],
    kept: {
      about: 'n1 answers the retry of r1 with the result of its execution',
      lines: ['n1 skipped 2 r1 1', 'n1 returned r1 2'],
    },
    broken: {
      about: 'n1 answers the retry of r1 with a result that its execution did not have',
      before: ['n1 skipped 2 r1 2'],
      violation: 'n1 returned r1 2',
    },
  },
];

export const SERVICE_PAIRS = [
  ...SNAPSHOT_PAIRS,
  ...CLIENT_PAIRS,
  ...STATE_MACHINE_PAIRS,
  ...ANSWER_PAIRS,
];
