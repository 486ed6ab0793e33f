/** The known bugs of the releases, and the failures that count as finding them. */

import type { Failure } from './failure.js';
import { type Fix, FIXES, LIBRARIES } from './fixes.js';
import type { ReleaseName } from './releases.js';
import {
  copiesCommitIndex,
  decidesInheritedEntry,
  followsAcknowledgement,
  followsRestart,
  leaderIsRemoved,
  syncsBeyondLog,
} from './signatures.js';

export interface Bug {
  readonly title: string;
  /** The earliest report that we know, in Markdown. */
  readonly source: string;
  readonly faulty: ReleaseName;
  readonly fixed?: ReleaseName;
  /** The fixed release sends other messages, so the saved schedule does not fit it. */
  readonly fixChangesMessages?: boolean;
  /** The search may miss the bug. The table says so, but the benchmark does not fail. */
  readonly isKnownMiss?: boolean;
  /** A failure shows the bug if it has one of the rules and triggers, and the signature, if given. */
  readonly rules?: readonly string[];
  readonly triggers?: readonly string[];
  readonly signature?: (failure: Failure) => boolean;
}

export const shows = (failure: Failure, { rules, triggers, signature }: Bug): boolean =>
  (rules?.includes(failure.rule) ?? true) &&
  (triggers?.some((trigger) => trigger === failure.trigger) ?? true) &&
  (signature?.(failure) ?? true);

const UNREPORTED = 'no report found';

const thread = (repository: string, number: number): string =>
  `[${repository}#${number}](https://github.com/${repository}/issues/${number})`;
const pySyncObjIssue = (number: number): string => thread('bakwc/PySyncObj', number);

/** The release conforms with the fix, so any failure counts, unless its replay fails there too. */
const bugBefore = ({ library, commit, title, mustBeFound }: Fix): Bug => ({
  title,
  source: `[${LIBRARIES[library].repository}@${commit}](https://github.com/${LIBRARIES[library].repository}/commit/${commit})`,
  faulty: `undo-${commit}`,
  fixed: LIBRARIES[library].release,
  isKnownMiss: !mustBeFound,
});

export const BUGS: readonly Bug[] = [
  {
    title: 'a follower is synchronised from beyond the end of its log',
    source: `kevin-harrison, ${thread('haraldng/omnipaxos', 112)}`,
    faulty: 'omnipaxos@0.2.0',
    fixed: 'omnipaxos@0.2.1',
    rules: ['applied-is-decided'],
    signature: syncsBeyondLog,
  },
  {
    title: 'a new leader keeps stale entries',
    source: `${UNREPORTED}; rewritten in ${thread('haraldng/omnipaxos', 121)}`,
    faulty: 'omnipaxos@0.2.2',
    fixed: 'omnipaxos@0.2.3',
    fixChangesMessages: true,
    rules: ['applied-is-decided'],
    triggers: ['Promise'],
  },
  {
    title: 'the decided index decreases',
    source: 'its authors, in a comment of 0.2.4',
    faulty: 'omnipaxos@0.2.3',
    fixed: 'omnipaxos@0.2.4',
    rules: ['decided-only-grows'],
    triggers: ['AcceptSync'],
  },
  {
    title: 'a delta snapshot corrupts the state',
    source: UNREPORTED,
    faulty: 'omnipaxos@0.2.4+snapshots',
    rules: ['snapshots-agree'],
    signature: ({ deliveries }) => JSON.stringify(deliveries).includes('"Delta"'),
  },
  {
    title: 'a stop-sign counts twice',
    source: UNREPORTED,
    faulty: 'omnipaxos@0.2.4+stop-sign',
    rules: ['vote-has-accept'],
    triggers: ['AcceptSync'],
  },
  {
    title: 'a restarted follower whose second promise is lost is never synchronised again',
    source: UNREPORTED,
    faulty: 'omnipaxos@0.2.4+catch-up',
    rules: ['stuck'],
    triggers: ['catch-up check'],
    // About one run in a thousand shows it.
    isKnownMiss: true,
  },
  {
    title: 'the answer to an earlier promise fails a debug assertion of a restarted follower',
    source: UNREPORTED,
    faulty: 'omnipaxos@0.2.4+stale-sync',
    rules: ['assertion'],
    triggers: ['AcceptSync'],
    signature: ({ got }) => got.includes('would overwrite decided entries'),
    // A follower must restart twice in one ballot. Seed 2 shows it.
    isKnownMiss: true,
  },
  {
    title: "a deposed leader appends an entry in its successor's term",
    source: `rohanpadhye, ${thread('hashicorp/raft', 695)}`,
    faulty: 'hashicorp-raft@1.8.0+fast-heartbeats',
    rules: ['applied-is-decided', 'applied-in-order', 'same-commands'],
  },
  {
    title: 'VerifyLeader counts a reply that was sent before the read began',
    source: UNREPORTED,
    faulty: 'hashicorp-raft@1.8.0+verify-leader',
    rules: ['read-is-fresh'],
  },
  {
    title: 'a follower with stale entries installs a snapshot without end',
    source: `rohanpadhye, ${thread('hashicorp/raft', 697)}`,
    faulty: 'hashicorp-raft@1.8.0+compact',
    rules: ['stuck'],
  },
  {
    title: 'interrupted demotions or removals leave no node that can win an election',
    source: UNREPORTED,
    faulty: 'hashicorp-raft@1.8.0+hasty-removals',
    rules: ['stuck'],
    isKnownMiss: true,
  },
  {
    title: 'a retried transfer of leadership never ends, and the leader refuses every request',
    source: `rohanpadhye, ${thread('hashicorp/raft', 696)}`,
    faulty: 'hashicorp-raft@1.8.0+hasty-transfers',
    rules: ['stuck'],
    isKnownMiss: true,
  },
  {
    title: 'a repeated read request allows a stale read',
    source: `etcd's robustness tests, ${thread('etcd-io/etcd', 20418)}`,
    faulty: 'etcd-raft@3.6.0',
    fixed: 'etcd-raft@3.7.0+defaults',
    rules: ['read-is-fresh'],
  },
  {
    title: 'with `ReadOnlyLeaseBased`, a paused or isolated leader answers a stale read',
    source: `its documentation, for pauses; boringhello, ${thread('etcd-io/raft', 166)}`,
    faulty: 'etcd-raft@3.7.0+lease-reads',
    rules: ['read-is-fresh'],
  },
  {
    title: 'a leader leaves a joint configuration several times',
    source: 'its authors, [bd3c759](https://github.com/etcd-io/raft/commit/bd3c759)',
    faulty: 'etcd-raft@3.4.3',
    fixed: 'etcd-raft@3.6.0',
    fixChangesMessages: true,
    rules: ['one-change-at-a-time'],
  },
  {
    title: 'a node campaigns with a change that it has not applied',
    source: thread('etcd-io/etcd', 12134),
    faulty: 'etcd-raft@3.4.3',
    fixed: 'etcd-raft@3.6.0',
    fixChangesMessages: true,
    rules: ['configuration-is-current'],
    triggers: ['MsgVoteResp'],
  },
  {
    title: 'a removed leader blocks the cluster, unless `StepDownOnRemoval` is set',
    source: 'its authors, [72d62a1](https://github.com/etcd-io/raft/commit/72d62a1)',
    faulty: 'etcd-raft@3.6.0',
    fixed: 'etcd-raft@3.7.0',
    rules: ['stuck'],
    triggers: ['liveness check'],
    signature: leaderIsRemoved,
  },
  {
    title: 'the term and vote are not saved',
    source: `JustAnotherArchivist, ${pySyncObjIssue(84)}`,
    faulty: 'pysyncobj@0.3.11',
    fixed: 'pysyncobj@0.3.17',
    rules: ['one-promise-per-ballot', 'restart-remembers'],
    signature: followsRestart,
  },
  {
    title: 'the commit index decreases',
    source: `tangruize, ${pySyncObjIssue(166)}; SandTable #2`,
    faulty: 'pysyncobj@0.3.11',
    fixed: 'pysyncobj@0.3.12',
    rules: ['decided-only-grows'],
    triggers: ['append_entries'],
    signature: copiesCommitIndex,
  },
  {
    title: 'an acknowledgement leaves the next index at or below the match index',
    source: `meteam2022, ${pySyncObjIssue(167)}; SandTable #3`,
    faulty: 'pysyncobj@0.3.11',
    fixed: 'pysyncobj@0.3.12',
    rules: ['assertion'],
    signature: (failure) =>
      failure.got.includes('nextIndex is not above') && followsAcknowledgement(failure),
  },
  {
    title: 'the match index decreases',
    source: `meteam2022, ${pySyncObjIssue(167)}; SandTable #4`,
    // With both assertions, the previous bug ends nearly every run that leads to this one.
    faulty: 'pysyncobj@0.3.11+one-assertion',
    fixed: 'pysyncobj@0.3.12',
    rules: ['assertion'],
    signature: ({ got }) => got.includes('matchIndex decreased'),
  },
  {
    title: 'a leader commits entries of older terms',
    source: `2225377fjs, ${pySyncObjIssue(110)}; SandTable #5`,
    faulty: 'pysyncobj@0.3.11',
    fixed: 'pysyncobj@0.3.12',
    rules: ['decided-is-chosen'],
    triggers: ['next_node_idx'],
    signature: decidesInheritedEntry,
  },
  {
    title: 'a follower truncates acknowledged entries',
    source: UNREPORTED,
    faulty: 'pysyncobj@0.3.17',
    rules: ['vote-keeps-log'],
    triggers: ['append_entries'],
  },
  {
    title: "the refusal of a later batch undoes the search for a follower's last matching entry",
    source: UNREPORTED,
    faulty: 'pysyncobj@0.3.17',
    rules: ['stuck'],
    triggers: ['catch-up check', 'liveness check'],
  },
  {
    title: 'a leader counts an acknowledgement from an earlier term',
    source: UNREPORTED,
    faulty: 'pysyncobj@0.3.17',
    rules: ['decided-is-chosen'],
    triggers: ['next_node_idx'],
    signature: (failure) => !decidesInheritedEntry(failure),
    // Among five nodes, a leader must lose its entries and be re-elected while one link is delayed.
    isKnownMiss: true,
  },
  {
    title: 'a restarted proposer reuses its ballot',
    source: UNREPORTED,
    faulty: 'composable-paxos@1.0.0',
    rules: ['ballot-owned'],
    signature: ({ events }) => events.some(({ kind }) => kind === 'restart'),
  },
  {
    title: 'a duplicate is answered before the state is saved',
    source: UNREPORTED,
    faulty: 'essential-paxos@2.0',
    rules: ['restart-remembers'],
  },
  {
    title: 'a vote does not raise the promise',
    source: UNREPORTED,
    faulty: 'pypi-paxos@0.1',
    rules: ['promise-reports-highest-vote'],
  },
  ...FIXES.map(bugBefore),
];

/** A bug without rules matches every failure, and so explains none of its fixed release. */
export const bugsToLookFor = (release: ReleaseName): Bug[] =>
  BUGS.filter(
    ({ faulty, fixed, rules }) => faulty === release || (fixed === release && rules !== undefined),
  );
