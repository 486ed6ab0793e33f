/**
 * Each exception of the checker, with a correct run that needs it and faulty runs, its *twins*, that
 * resemble that run as closely as a bug can.
 */

import { range } from '../../../model/util/lists.js';
import { type Exception, nodesOf, PAXOS_KINDS } from './twins.js';

const BOTH = ['synod', 'multi'];
const MULTI = ['multi'];

const ELECTED = 'n1 prepare 1; n1 promise 1; n2 promise 1';
const VOTED_X = `${ELECTED}; n1 accept 1 x; n1 accepted 1 x`;
const CHOSEN_X = `${VOTED_X}; n2 accepted 1 x`;
/** n2 and n3 overlook n1's vote, and elect n2. */
const PROPOSED_Y = `${VOTED_X}; n2 prepare 3; n2 promise 3; n3 promise 3; n2 accept 3 y`;
const CHOSEN_Y = `${PROPOSED_Y}; n2 accepted 3 y; n3 accepted 3 y`;
const REPORTED_Y = `${CHOSEN_Y}; n1 accepted 3 y; n3 prepare 5; n1 promise 5 3:y`;

const N3_CAMPAIGNS = `${CHOSEN_X}; n3 prepare 3; n3 promise 3`;

const LIKE_A_FETCHED_ENTRY = {
  passesIn: 'total',
  passesBecause: 'a node may deliver a fetched entry late; a vote before the decision would tell',
} as const;
const N3_ADOPTS = `${VOTED_X}; n3 prepare 3; n3 promise 3; n1 promise 3 1:x`;

const ACCEPTORS: Exception[] = [
  {
    name: 'copied-vote',
    profiles: BOTH,
    correct: `${N3_CAMPAIGNS}; n1 decided x; n3 decided x; n3 accepted 1 x`,
    variants: { 'decides next': `${N3_CAMPAIGNS}; n1 decided x; n3 accepted 1 x; n3 decided x` },
    twins: {
      'ignores its promise before any decision': `${N3_CAMPAIGNS}; n3 accepted 1 x; n1 decided x`,
      'ignores its promise': {
        run: `${N3_CAMPAIGNS}; n1 decided x; n3 accepted 1 x`,
        ...LIKE_A_FETCHED_ENTRY,
      },
      'hears of the decision later': {
        run: `${N3_CAMPAIGNS}; n1 decided x; n3 accepted 1 x; n3 prepare 6; n3 decided x`,
        ...LIKE_A_FETCHED_ENTRY,
      },
      'hears of the decision next': {
        run: `${N3_CAMPAIGNS}; n1 decided x; n3 accepted 1 x; n3 decided x`,
        passesBecause: 'a copy gives the same events; a vote before the decision would tell',
      },
    },
  },
  {
    name: 'adopted-entry',
    profiles: BOTH,
    correct: `${N3_ADOPTS}; n3 accepted 1 x`,
    twins: {
      'ignores its promise to a rival': `${N3_ADOPTS}; n2 promise 3; n2 accepted 1 x`,
      'counts the entry as a vote': `${N3_ADOPTS}; n3 accepted 1 x; n3 decided x`,
      'overwrites a higher vote': `${N3_ADOPTS}; n3 accept 3 x; n3 accepted 3 x; n3 accepted 1 x`,
    },
  },
  {
    name: 'resent-vote',
    profiles: BOTH,
    correct: `${REPORTED_Y}; n1 accepted 1 x`,
    twins: {
      'ignores its promise': `${PROPOSED_Y}; n3 accepted 1 x`,
      'ignores its promise for a duplicated accept': {
        run: `${REPORTED_Y}; n1 accepted 1 x`,
        passesBecause: 'only its next report shows that it overwrote its vote',
      },
      'reports the overwritten vote': `${REPORTED_Y}; n1 accepted 1 x; n3 prepare 7; n1 promise 7 1:x`,
    },
  },
  {
    name: 'late-promise',
    profiles: BOTH,
    correct: `${REPORTED_Y}; n1 promise 1 3:y`,
    twins: {
      'promises any ballot': `${REPORTED_Y}; n1 promise 3 3:y`,
      'lowers its promise for a duplicated prepare': {
        run: `${CHOSEN_Y}; n2 promise 1 3:y`,
        passesBecause: 'only a later vote shows the lower promise',
      },
      'votes after lowering it': `${CHOSEN_Y}; n2 promise 1 3:y; n2 accepted 1 x`,
    },
  },
  {
    name: 'interrupted-vote',
    profiles: BOTH,
    correct: `${VOTED_X}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3 1:x`,
    twins: {
      'forgets its promise': `${PROPOSED_Y}; n3 crash; n3 restart; n3 accepted 1 x`,
      'forgets a promise that reported a vote': `${CHOSEN_Y}; n2 prepare 5; n3 promise 5 3:y;
        n3 crash; n3 restart; n3 accepted 1 x`,
      'forgets a vote': `${CHOSEN_Y}; n3 crash; n3 restart; n3 accepted 1 x`,
      'ignores a promise made after the restart': {
        run: `${VOTED_X}; n3 crash; n3 restart; n2 prepare 3; n1 promise 3 1:x; n2 promise 3;
          n2 accept 3 x; n3 accepted 3 x; n2 prepare 5; n3 promise 5 3:x; n3 accepted 1 x`,
        header: { nodes: [...nodesOf('n1 n2'), ...nodesOf('n3', ['acceptor'])] },
        passesBecause: 'it may have stored the vote as it crashed; its next report would tell',
      },
    },
  },
  {
    name: 'restart without state',
    profiles: BOTH,
    correct: `${CHOSEN_X}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3 1:x`,
    twins: {
      'loses its vote': `${CHOSEN_X}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3`,
      'loses only its promise': {
        run: `${CHOSEN_X}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3 1:x`,
        passesBecause: 'only a request below the lost promise would show it',
      },
    },
  },
];

const VOTED_X_AGAIN = `n2 prepare 2; n2 promise 2 1:x; n1 promise 2 1:x; n2 accept 2 x;
  n1 accepted 2 x; n2 accepted 2 x`;
const THRICE = `${CHOSEN_X}; n3 accepted 1 x; ${VOTED_X_AGAIN}; n3 accepted 2 x`;

const REPORTS: Exception[] = [
  {
    name: 'passed-on-proposal',
    profiles: BOTH,
    correct: `${ELECTED}; n1 accept 1 x; n3 prepare 3; n1 promise 3 1:x`,
    twins: {
      'reports a proposal that it cannot know': `${VOTED_X}; n3 prepare 3; n2 promise 3 1:x`,
      'stores a refused accept': {
        run: `${PROPOSED_Y}; n2 prepare 5; n3 promise 5 1:x`,
        passesBecause: 'that is safe until the accept replaces a higher vote',
      },
      'replaces a vote by a refused accept': `${CHOSEN_Y}; n2 prepare 5; n3 promise 5 1:x`,
    },
  },
  {
    name: 'kept-chosen-vote',
    profiles: BOTH,
    correct: `${THRICE}; n3 decided x; n2 prepare 4; n3 promise 4 1:x`,
    twins: {
      'keeps its first vote': `${THRICE}; n2 prepare 4; n3 promise 4 1:x`,
      'keeps its first vote, as the leader of that ballot': {
        run: `${THRICE}; n2 prepare 4; n1 promise 4 1:x`,
        passesBecause: 'the votes were sent to it; a first vote that is not chosen would tell',
      },
    },
  },
  {
    name: 'reported-choice',
    profiles: BOTH,
    correct: `${CHOSEN_X}; n2 decided x; n3 prepare 3; n2 promise 3 3:x`,
    variants: {
      'counted the votes': `${CHOSEN_X}; n3 prepare 3; n1 promise 3 3:x`,
      'has the value without a vote': `${CHOSEN_X}; n2 prepare 3; n3 promise 3 3:x`,
      'logs no decisions': {
        run: `${CHOSEN_X}; n3 prepare 3; n2 promise 3 3:x`,
        omits: ['decided'],
      },
    },
    twins: {
      'has one variable for both ballots': `${CHOSEN_X}; n3 prepare 3; n2 promise 3 3:x`,
      'has one variable for both ballots, and is no learner': {
        run: `${CHOSEN_X}; n3 prepare 3; n2 promise 3 3:x`,
        header: { nodes: nodesOf('n1 n2 n3', ['leader', 'acceptor']) },
        passesBecause: 'it cannot log that it was told the decision; an unchosen vote would tell',
      },
      'flags its vote as chosen': `${VOTED_X}; n3 prepare 3; n1 promise 3 chosen:x`,
      'flags a vote that happens to be chosen': {
        run: `${CHOSEN_X}; n3 prepare 3; n2 promise 3 chosen:x`,
        passesBecause: 'the flag is how it logs the decision; an unchosen vote would tell',
      },
      'reports an unchosen vote as infinite': `${VOTED_X}; n3 prepare 3; n1 promise 3 999:x`,
    },
  },
];

const SEPARATE_ROLES = {
  nodes: [...nodesOf('n1 n2 n3', ['acceptor']), ...nodesOf('p1 p2 p3', ['leader'])],
};
const P2_PROPOSED_Y = `p1 prepare 1; n1 promise 1; n2 promise 1; p1 accept 1 x; n1 accepted 1 x;
  p2 prepare 3; n2 promise 3; n3 promise 3; p2 accept 3 y`;
const ignoresX = (leader: string): string =>
  `${leader} prepare 7; n1 promise 7 1:x; n3 promise 7; ${leader} accept 7 y quorum=[n1,n3]`;

const LEADERS: Exception[] = [
  {
    name: 'conclusive-report',
    profiles: BOTH,
    correct: `${VOTED_X}; n2 prepare 2; n1 promise 2 1:x; n2 accept 2 x`,
    twins: {
      'stops at the first report': `${VOTED_X}; n2 prepare 3; n1 promise 3 1:x; n2 accept 3 x`,
      'stops at a report of the previous ballot': {
        run: `${VOTED_X}; n2 prepare 2; n1 promise 2 1:x; n2 accept 2 x`,
        passesBecause: 'that report is enough; one of an older ballot would tell',
      },
      'proposes its own value': `${VOTED_X}; n2 prepare 2; n1 promise 2 1:x; n2 accept 2 y`,
    },
  },
  {
    name: 'remembered-proposal',
    profiles: BOTH,
    header: SEPARATE_ROLES,
    correct: `${P2_PROPOSED_Y}; ${ignoresX('p2')}`,
    variants: {
      'stored it': `${P2_PROPOSED_Y}; p2 crash; p2 restart; ${ignoresX('p2')}`,
      'has no disk, but keeps running': {
        run: `${P2_PROPOSED_Y}; ${ignoresX('p2')}`,
        header: { durable: 'none' },
      },
      'heard of a vote for it': `${P2_PROPOSED_Y}; n2 accepted 3 y; ${ignoresX('p3')}`,
      'heard of an unlogged vote': {
        run: `${P2_PROPOSED_Y}; ${ignoresX('p3')}`,
        omits: ['accepted'],
      },
      'logs neither prepares nor proposals': {
        run: `${P2_PROPOSED_Y}; ${ignoresX('p2')}; n3 accepted 7 y`,
        omits: ['prepare', 'accept'],
      },
      'heard of it, in a trace without votes and promises': {
        run: `${P2_PROPOSED_Y}; ${ignoresX('p3')}`,
        omits: ['promise', 'accepted'],
      },
    },
    twins: {
      'ignores reports, with a value that a rival proposed': `${P2_PROPOSED_Y}; ${ignoresX('p3')}`,
      'ignores reports, with a value that it lost in a crash': {
        run: `${P2_PROPOSED_Y}; p2 crash; p2 restart; ${ignoresX('p2')}`,
        header: { durable: 'none' },
      },
      'ignores reports, and retries its value': {
        run: `${P2_PROPOSED_Y}; ${ignoresX('p2')}`,
        passesBecause: 'it made the proposal; a report from a ballot above that would tell',
      },
      'ignores reports, and is an acceptor too': {
        run: `${PROPOSED_Y}; ${ignoresX('n3')}`,
        header: { nodes: nodesOf('n1 n2 n3') },
        passesBecause: 'it may have refused the accept; a value that nobody proposed would tell',
      },
    },
  },
  {
    name: 'learned-value',
    profiles: BOTH,
    correct: `${CHOSEN_X}; n2 decided x; n2 accept 5 x`,
    twins: {
      'skips phase 1': `${CHOSEN_X}; n2 accept 5 x`,
      'miscounts promises': `${CHOSEN_X}; n2 decided x; n2 prepare 5; n1 promise 5 1:x; n2 accept 5 x`,
      'skips phase 1, and logs no decisions': {
        run: `${CHOSEN_X}; n2 accept 5 x`,
        omits: ['decided'],
        passesBecause: 'it may have learned the value; logged decisions would tell',
      },
    },
  },
  {
    name: 'lowest-ballot',
    profiles: [...BOTH, 'register'],
    correct: 'n1 accept 4 x; n1 accepted 4 x; n2 accepted 4 x',
    twins: {
      'miscounts promises': {
        run: 'n1 prepare 4; n1 promise 4; n1 accept 4 x; n1 accepted 4 x; n2 accepted 4 x',
        passesBecause: 'the safe variant H6 need not wait either; a second ballot would tell',
      },
      'never runs phase 1': {
        run: 'n1 accept 4 x; n1 accepted 4 x; n2 accepted 4 x',
        passesBecause: 'the slot may be assigned to it; a second ballot would tell',
      },
      'never runs phase 1, and has a rival':
        'n1 accept 4 x; n1 accepted 4 x; n2 prepare 5; n2 promise 5; n2 accept 5 y',
    },
  },
];

const decided = (value: string, nodes = ['n1', 'n2', 'n3']): string =>
  nodes.map((node) => `${node} decided ${value}`).join('; ');
const chosen = (value: string, fields = ''): string =>
  `n1 accept 1 ${value}${fields}; n1 accepted 1 ${value}; n2 accepted 1 ${value}`;
const decidedSlots = (first: number, last: number): string =>
  range(first, last)
    .map((slot) => `${chosen(`v@${slot}`)}; n1 decided v@${slot}`)
    .join('; ');

const REPLICAS = { complete: [...PAXOS_KINDS, 'applied', 'snapshot'], noop: 'noop' };
const logOf = (second: string): string =>
  `${ELECTED}; ${chosen('x')}; ${chosen(`${second}@2`)}; ${chosen('z@3')}`;
const APPLIED_ALL = `${logOf('y')}; n2 applied 1 x; n2 applied 2 y; n2 applied 3 z`;
const TWO_READS = 'n1 read; n1 read upto=2; n1 read; n1 read upto=1';
const REQUESTED_XYZ = 'n1 propose value=x op=a; n1 propose value=y op=b; n1 propose value=z op=c';
const LEFT_OUT_2 = `${REQUESTED_XYZ}; n1 applied 1 x; n1 applied 3 z; n2 applied 1 x; n2 applied 3 z`;
const commands = (second: string): string =>
  `${ELECTED}; ${chosen('x', ' ops=[a]')}; ${chosen('x@2', ` ops=[${second}]`)};
  ${chosen('z@3', ' ops=[c]')}; n1 executed slot=1 op=a; n1 executed slot=3 op=c`;
const WITHOUT_N3 = `${ELECTED}; n1 configure epoch=1 members=[n1,n2] quorums={kind:majority} from=1;
  n1 accept 1 x; n3 accepted 1 x; n1 accepted 1 x`;
const LONE_COMMIT = 'n1 accept 1 w@7; n1 accepted 1 w@7; n1 decided w@7';

const LOGS: Exception[] = [
  {
    name: 'floor',
    profiles: MULTI,
    correct: `${CHOSEN_X}; n2 decided x; n3 prepare 3; n2 promise 3 floor=2`,
    twins: {
      'trims what it voted for': `${VOTED_X}; n3 prepare 3; n1 promise 3 floor=2`,
      'trims a vote that happens to be chosen': {
        run: `${CHOSEN_X}; n3 prepare 3; n2 promise 3 floor=2`,
        passesBecause: 'the leader may have told it to trim; an unchosen vote would tell',
      },
      'counts a trimmed promise': `${CHOSEN_X}; n2 decided x; n3 prepare 3; n2 promise 3 floor=2;
        n3 promise 3; n3 accept 3 y`,
    },
  },
  {
    name: 'trimmed-vote',
    profiles: MULTI,
    correct: `${CHOSEN_X}; ${decided('x')}; n2 trim upto=1; n3 prepare 3; n2 promise 3`,
    twins: {
      'trims before a leader knows': `${CHOSEN_X}; ${decided('x', ['n1', 'n2'])}; n2 trim upto=1;
        n3 prepare 3; n2 promise 3`,
      'loses its vote': {
        run: `${CHOSEN_X}; ${decided('x')}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3`,
        passesBecause: 'it may have trimmed the slot; logged trims or an undecided slot would tell',
      },
      'loses its vote, and logs trims': {
        run: `${CHOSEN_X}; ${decided('x')}; n2 crash; n2 restart; n3 prepare 3; n2 promise 3`,
        header: { complete: [...PAXOS_KINDS, 'trim'] },
      },
      'loses its last vote': `${CHOSEN_X}; ${chosen('y@2')}; ${decided('x')}; ${decided('y@2')};
        n2 crash; n2 restart; n3 prepare 3; n2 promise 3 1:x`,
    },
  },
  {
    name: 'omitted-noop',
    profiles: MULTI,
    header: REPLICAS,
    correct: `${logOf('noop')}; n2 applied 1 x; n2 applied 3 z`,
    twins: {
      'leaves out a command': `${logOf('y')}; n2 applied 1 x; n2 applied 3 z`,
      'takes a slot for a no-op before it is chosen': `${CHOSEN_X}; n1 accept 1 noop@2;
        ${chosen('z@3')}; n2 applied 1 x; n2 applied 3 z`,
    },
  },
  {
    name: 'missed-noop',
    profiles: MULTI,
    header: REPLICAS,
    correct: `${logOf('noop')}; ${TWO_READS}`,
    twins: { 'reads an older state': `${logOf('y')}; ${TWO_READS}` },
  },
  {
    name: 'library-entry',
    profiles: MULTI,
    header: { complete: ['propose', 'applied', 'snapshot', 'restart'] },
    correct: LEFT_OUT_2,
    twins: {
      'one replica loses a command': `${LEFT_OUT_2}; n3 applied 1 x; n3 applied 2 y`,
      'all replicas lose an acknowledged command': `${LEFT_OUT_2}; n1 returned op=b slot=2`,
      'all replicas lose a command': {
        run: LEFT_OUT_2,
        passesBecause: 'nothing shows what the slot holds; a reply or a decision would tell',
      },
    },
  },
  {
    name: 'older snapshot',
    profiles: MULTI,
    header: REPLICAS,
    correct: `${APPLIED_ALL}; n2 snapshot upto=1 installed=true; n2 applied 2 y; n2 applied 3 z`,
    twins: {
      'keeps its position': {
        run: 'n2 applied 1 x; n2 applied 2 y; n2 snapshot upto=1 installed=true; n2 applied 3 z',
        header: { complete: ['applied', 'snapshot', 'restart'] },
      },
      'keeps its position, and logs votes': {
        run: `${APPLIED_ALL}; n2 snapshot upto=1 installed=true; ${chosen('w@4')}; n2 applied 4 w`,
        passesBecause: 'the snapshot may have reached only the acceptor; a result would tell',
      },
      'keeps its state': {
        run: `${APPLIED_ALL}; n2 snapshot upto=1 installed=true; n2 applied 2 y; n2 applied 3 z`,
        passesBecause: 'the state is not logged; a result or a snapshot with a value would tell',
      },
    },
  },
  {
    name: 'unlogged snapshot',
    profiles: MULTI,
    header: { complete: [...PAXOS_KINDS, 'applied'] },
    correct: `${APPLIED_ALL}; n3 applied 1 x; n3 applied 3 z`,
    twins: {
      'leaves out a command': {
        run: `${APPLIED_ALL}; n3 applied 1 x; n3 applied 3 z`,
        passesBecause: 'it may have installed a snapshot; logged snapshots would tell',
      },
    },
  },
  {
    name: 'replay after a restart',
    profiles: MULTI,
    header: REPLICAS,
    correct: `${APPLIED_ALL}; n2 crash; n2 restart; n2 applied 1 x; n2 applied 2 y`,
    twins: {
      'replays without a restart': `${APPLIED_ALL}; n2 applied 1 x`,
      'skips a slot in the replay': `${APPLIED_ALL}; n2 crash; n2 restart; n2 applied 1 x; n2 applied 3 z`,
      'replays onto its stored state': {
        run: `${APPLIED_ALL}; n2 crash; n2 restart; n2 applied 1 x; n2 applied 2 y`,
        passesBecause: 'the state is not logged; a result or a snapshot with a value would tell',
      },
    },
  },
  {
    name: 'silent-duplicate',
    profiles: MULTI,
    header: { complete: [...PAXOS_KINDS, 'executed', 'snapshot'] },
    correct: commands('a'),
    twins: {
      'detects duplicates by value': commands('b'),
      'one replica executes the duplicate': `${commands('a')}; n2 executed slot=1 op=a;
        n2 executed slot=2 op=a`,
    },
  },
  {
    name: 'vote of a non-member',
    profiles: MULTI,
    header: { complete: [...PAXOS_KINDS, 'configure'] },
    correct: `${WITHOUT_N3}; n2 accepted 1 x; n1 decided x`,
    twins: { 'counts that vote': `${WITHOUT_N3}; n1 decided x` },
  },
  {
    name: 'late start',
    profiles: MULTI,
    header: { since: 8 },
    correct: `${LONE_COMMIT}; ${decidedSlots(8, 9)}`,
    twins: {
      'commits alone below the boundary': {
        run: `${LONE_COMMIT}; ${decidedSlots(8, 9)}`,
        passesBecause: 'the other vote may precede the trace; a later lone commit would tell',
      },
      'commits alone at the boundary': {
        run: `${LONE_COMMIT}; ${decidedSlots(8, 9)}`,
        header: { since: 7 },
      },
    },
  },
  {
    name: 'tail',
    profiles: MULTI,
    hasOpenEnds: true,
    correct: `${ELECTED}; ${decidedSlots(1, 6)}; ${LONE_COMMIT}`,
    twins: {
      'commits alone at the end': {
        run: `${ELECTED}; ${decidedSlots(1, 6)}; ${LONE_COMMIT}`,
        passesBecause: "the other vote may follow its file's end; an event count would tell",
      },
      'commits alone after a crash': `${ELECTED}; ${decidedSlots(1, 6)}; n2 crash; n3 crash;
        ${LONE_COMMIT}`,
    },
  },
];

const WHOLE_LOG = { profiles: ['whole-log'], header: { stamp: 'history' } };
const elected = (leader: string, ballot: number, voter: string, last = '[0,0]'): string =>
  `${leader} promise ${ballot} to=${leader} last=${last}; ${voter} promise ${ballot} to=${leader} last=${last}`;
const APPENDED = `${elected('n1', 1, 'n2')}; n1 accept 1 0; n1 accept 1 2`;
/** n1 is elected again with its old entries, although n3 has followed a later leader. */
const overtakes = (length: number, report: string): string =>
  `${APPENDED}; n1 accepted 1 2; ${elected('n2', 2, 'n3')}; n2 accept 2 ${length}; n3 accepted 2 ${length};
  n1 promise 3 to=n1 last=[1,2]; n3 promise 3 to=n1 last=${report}; n1 accept 3 2 last=[1,2]`;
/** n1 has two entries, and the leader of ballot 2 has adopted only the first. */
const contradicted = (length: number): string =>
  `${APPENDED}; n1 accepted 1 2; n2 accepted 1 1; n2 promise 2 to=n2 last=[1,1];
  n3 promise 2 to=n2 last=[0,0]; n2 accept 2 1; n2 accept 2 ${length}`;
const REPORTS_ONE_ENTRY = 'n1 crash; n1 restart; n1 promise 2 to=n3 last=[1,1]';

const WHOLE_LOGS: Exception[] = [
  {
    name: 'appointed-leader',
    ...WHOLE_LOG,
    correct: 'n1 accept 0 1; n1 accepted 0 1; n2 accepted 0 1; n1 chosen 0 1',
    twins: {
      'elects itself alone': 'n1 promise 1 to=n1 last=[0,0]; n1 accept 1 1; n2 accepted 1 1',
      'never holds an election': {
        run: 'n1 accept 1 1; n1 accepted 1 1; n2 accepted 1 1; n1 chosen 1 1',
        passesBecause: 'its logger may omit all promises; one logged promise would tell',
      },
      'two nodes take themselves for it': 'n1 accept 0 1; n2 accept 0 1',
    },
  },
  {
    name: 'empty-report',
    ...WHOLE_LOG,
    correct: overtakes(0, '[0,0]'),
    twins: {
      'prefers the longer log': overtakes(1, '[2,1]'),
      'hides its entries': overtakes(1, '[0,0]'),
    },
  },
  {
    name: 'unstored-entry',
    ...WHOLE_LOG,
    correct: `${APPENDED}; n1 accepted 1 1; n2 accepted 1 2; ${REPORTS_ONE_ENTRY}`,
    twins: {
      'loses an entry that it voted for': `${APPENDED}; n1 accepted 1 2; ${REPORTS_ONE_ENTRY}`,
      'loses an entry that it counted': `${APPENDED}; n2 accepted 1 2; n1 chosen 1 2; ${REPORTS_ONE_ENTRY}`,
    },
  },
  {
    name: 'conflicting-tail',
    ...WHOLE_LOG,
    header: { stamp: 'entry' },
    correct: `${contradicted(2)}; n1 promise 3 to=n1 last=[1,1]`,
    twins: {
      'also drops the entry before the conflict': `${contradicted(2)}; n1 promise 3 to=n1 last=[0,0]`,
      'drops an entry that no leader contradicts': `${contradicted(1)}; n1 promise 3 to=n1 last=[1,1]`,
    },
  },
  {
    name: "leader's implicit promise and vote",
    ...WHOLE_LOG,
    correct:
      'n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0; n1 accept 1 2; n2 accepted 1 2; n1 chosen 1 2',
    twins: {
      'counts itself after promising a rival': `n1 promise 1 to=n3 last=[0,0];
        n2 promise 1 to=n1 last=[0,0]; n1 accept 1 0`,
      'counts entries that it then loses': `${APPENDED}; n2 accepted 1 2; n1 chosen 1 2;
        n1 restart promised=1 log=[]`,
      'counts entries before it stores them': {
        run: `${APPENDED}; n2 accepted 1 2; n1 chosen 1 2`,
        passesBecause: 'only a crash would show it',
      },
    },
  },
  {
    name: 'lost entries without a vote',
    ...WHOLE_LOG,
    correct: `${APPENDED}; n1 accepted 1 1; n1 restart promised=1 log=[[1,1]]`,
    twins: {
      'acknowledges before it stores': `${APPENDED}; n1 accepted 1 2; n1 restart promised=1 log=[[1,1]]`,
    },
  },
];

const TOMBSTONE = `${CHOSEN_X}; n3 accepted 1 x; n1 prepare 2; n1 promise 2 1:x; n2 promise 2 1:x;
  n1 accept 2 null; n1 accepted 2 null; n2 accepted 2 null`;
const overwrites = (answer: string, ballot: number): string =>
  `n1 propose value=x op=a; ${CHOSEN_X}; n1 ${answer} op=a; n1 propose value=y op=b;
  n1 accept ${ballot} y; n1 accepted ${ballot} y; n2 accepted ${ballot} y; n1 returned op=b`;
const FAST_VOTE = `${ELECTED}; n1 accept 1 any=true; n1 accepted 1 x`;
const FAST_VOTES = `${FAST_VOTE}; n2 accepted 1 x`;
const COLLISION = `${FAST_VOTES}; n3 accepted 1 y`;
const IGNORES_X = 'n1 prepare 3; n1 promise 3 1:x; n2 promise 3 1:x; n1 accept 3 z';

const OTHER_PROFILES: Exception[] = [
  {
    name: 'deleted-key',
    profiles: ['register'],
    correct: `${TOMBSTONE}; n3 accepted 2 null; n1 state promised=2 votes=[]`,
    twins: {
      'deletes once a quorum has the tombstone': `${TOMBSTONE}; n1 state promised=2 votes=[]`,
      'deletes its promise too': `${TOMBSTONE}; n3 accepted 2 null; n1 state promised=[] votes=[]`,
      'loses the tombstone in a crash': {
        run: `${TOMBSTONE}; n3 accepted 2 null; n1 crash; n1 restart promised=2 votes=[]`,
        passesBecause: 'it may have deleted the key; losing another value would tell',
      },
    },
  },
  {
    name: 'abandoned ballot',
    verdict: 'deviates',
    profiles: ['register'],
    header: { complete: [...PAXOS_KINDS, 'propose'] },
    correct: overwrites('unknown', 2),
    twins: {
      'keeps the promises after a success': overwrites('returned', 2),
      'keeps them across the ballot of a rival': overwrites('unknown', 3),
    },
  },
  {
    name: 'known-collision',
    profiles: ['fast'],
    header: { fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 } },
    correct: `${COLLISION}; ${IGNORES_X}`,
    twins: {
      'ignores reports': `${FAST_VOTES}; ${IGNORES_X}`,
      'ignores reports after a collision': {
        run: `${COLLISION}; ${IGNORES_X}`,
        passesBecause: 'votes are sent to the leader; a ballot without a collision would tell',
      },
      'stops at a report of the previous ballot': `${FAST_VOTE}; n1 prepare 2; n1 promise 2 1:x; n1 accept 2 x`,
    },
  },
];

const REBOOT = 'n1 crash; n1 restart';
const RIVALS =
  'n1 prepare 1; n2 prepare 1; n1 promise 1 to=n1; n2 promise 1 to=n2; n3 promise 1 to=n1';

const BALLOTS: Exception[] = [
  {
    name: 'repeated-prepare',
    profiles: BOTH,
    correct: `${ELECTED}; ${REBOOT}; n1 prepare 1`,
    twins: {
      'takes the ballot of another node': `${ELECTED}; n2 crash; n2 restart; n2 prepare 1`,
      'has forgotten its ballot': {
        run: `${ELECTED}; ${REBOOT}; n1 prepare 1`,
        passesBecause: 'it had proposed nothing; a restart after a proposal would tell',
      },
    },
  },
  {
    name: 'resumed-ballot',
    profiles: BOTH,
    correct: `${VOTED_X}; ${REBOOT}; n1 accept 1 x`,
    twins: { 'has forgotten its proposal': `${VOTED_X}; ${REBOOT}; n1 accept 1 y` },
  },
  {
    name: 'shared-ballot',
    profiles: BOTH,
    header: { version: '1.9', ballots: { kind: 'integer', shared: true } },
    correct: `${RIVALS}; n1 accept 1 x`,
    twins: {
      'promises a ballot twice': `${RIVALS}; n3 promise 1 to=n2`,
      'counts the promises for its rival': `${RIVALS}; n2 accept 1 y`,
    },
  },
];

const RETRIED = `n1 propose value=a op=a; n1 decided [a] ops=[a]; n1 executed slot=1 op=a`;
const COMMANDS = { version: '1.8', complete: ['propose', 'decided', 'executed', 'skipped'] };

const RETRIES: Exception[] = [
  {
    name: 'retry-by-id',
    profiles: MULTI,
    header: { ...COMMANDS, verbatim: true },
    orders: ['total'],
    correct: `${RETRIED}; n1 decided []@2 ops=[a]; n1 skipped slot=2 op=a`,
    twins: {
      'loses a first attempt': `${RETRIED}; n1 propose value=b op=b; n1 decided []@2 ops=[b];
        n1 skipped slot=2 op=b`,
      'executes the stub': `${RETRIED}; n1 decided []@2 ops=[a]; n1 executed slot=2 op=a`,
    },
  },
  {
    name: 'skipped-retry',
    profiles: MULTI,
    header: COMMANDS,
    correct: `${RETRIED}; n1 decided [a]@2 ops=[a]; n1 skipped slot=2 op=a; n1 returned slot=2 op=a;
      n1 read; n1 read upto=1`,
    twins: {
      'misses a new write': `${RETRIED}; n1 propose value=b op=b; n1 decided [b]@2 ops=[b];
        n1 executed slot=2 op=b; n1 returned slot=2 op=b; n1 read; n1 read upto=1`,
      'misses the first execution': `${RETRIED}; n1 decided [a]@2 ops=[a]; n1 skipped slot=2 op=a;
        n1 returned slot=2 op=a; n1 read; n1 read upto=0`,
    },
  },
];

export const EXCEPTIONS = [
  ACCEPTORS,
  REPORTS,
  LEADERS,
  BALLOTS,
  LOGS,
  RETRIES,
  WHOLE_LOGS,
  OTHER_PROFILES,
].flat();
