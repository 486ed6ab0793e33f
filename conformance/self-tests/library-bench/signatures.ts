/**
 * Recognises a bug's mechanism in a counterexample, where several bugs of a library violate the
 * same rule. The search knows nothing of these tests.
 */

import type { Delivery, Failure, LogEvent } from './failure.js';

const ownEvents = ({ events, node }: Failure, kind: string): LogEvent[] =>
  events.filter((event) => event.at === node && event.kind === kind);

export const followsRestart = (failure: Failure): boolean =>
  ownEvents(failure, 'restart').length > 0;

export function leaderIsRemoved({ events }: Failure): boolean {
  const leader = events.filter(({ kind }) => kind === 'accept').at(-1)?.at ?? '';
  const changes = events.filter(({ at, members }) => at === leader && members !== undefined);
  return changes.at(-1)?.members!.includes(leader) === false;
}

interface OmnipaxosFields {
  readonly n: { readonly n: number; readonly pid: number };
  readonly sync_idx: number;
  readonly accepted_idx: number;
  readonly decided_idx: number;
}

interface OmnipaxosMessage {
  readonly content: { readonly SequencePaxos?: { readonly msg: Record<string, OmnipaxosFields> } };
}

const omnipaxosDeliveries = (failure: Failure, type: string): Delivery<OmnipaxosFields>[] =>
  failure.deliveries.flatMap((delivery) => {
    const message = (delivery.message as OmnipaxosMessage).content.SequencePaxos?.msg[type];
    return message === undefined ? [] : [{ ...delivery, message }];
  });

/** The failing node was told to keep more entries than any of its promises in that ballot had. */
export function syncsBeyondLog(failure: Failure): boolean {
  const promises = omnipaxosDeliveries(failure, 'Promise').filter(
    ({ from }) => from === failure.node,
  );
  return omnipaxosDeliveries(failure, 'AcceptSync').some(({ to, message: sync }) => {
    const lengths = promises
      .filter(({ message }) => message.n.n === sync.n.n && message.n.pid === sync.n.pid)
      .map(({ message }) => Math.max(message.accepted_idx, message.decided_idx));
    return to === failure.node && lengths.length > 0 && sync.sync_idx > Math.max(...lengths);
  });
}

interface PySyncObjMessage {
  readonly success?: boolean;
  readonly commit_index?: number;
}

const lastPySyncObjMessage = ({ deliveries }: Failure): PySyncObjMessage =>
  deliveries.at(-1)?.message ?? {};

export const followsAcknowledgement = (failure: Failure): boolean =>
  lastPySyncObjMessage(failure).success === true;

const decidedIndex = (failure: Failure): number => ownEvents(failure, 'decided').at(-1)?.upto ?? 0;

/** A truncation can lower the index too, but to the log's end. The adapter counts from one less. */
export const copiesCommitIndex = (failure: Failure): boolean =>
  lastPySyncObjMessage(failure).commit_index === decidedIndex(failure) + 1;

/** A leader's last promise is its vote for itself, which states the log that it inherited. */
export function decidesInheritedEntry(failure: Failure): boolean {
  const inheritedLength = ownEvents(failure, 'promise').at(-1)?.last?.[1] ?? 0;
  return decidedIndex(failure) <= inheritedLength;
}
