/**
 * Viewstamped Replication with durable state instead of a recovery protocol. The nodes take turns
 * as primary, and a new primary adopts the most recent log of a majority.
 */
/* oxlint-disable typescript/no-confusing-void-expression -- a handler ends with its reply */
import type { Host, Timer, WholeNode } from './types.js';

/** `logView` is the last view in which the node's status was normal. */
type ViewLog = { logView: number; log: string[] };
type Saved = ViewLog & { view: number };

type Prepare = { kind: 'prepare'; first: number; values: string[]; commit: number };
type Message = { view: number } & (
  | Prepare
  | { kind: 'prepare-ok'; length: number }
  | { kind: 'start-view-change' }
  | ({ kind: 'do-view-change' } & ViewLog)
  | { kind: 'start-view'; log: string[] }
  | { kind: 'request'; value: string }
);

const BATCH_SIZE = 2;

export function start(host: Host<Message, Saved>): WholeNode<Message> {
  let { view, logView, log } = host.load({ view: 0, logView: 0, log: [] });
  let commit = 0;
  const reports = new Map<string, ViewLog>();
  const acknowledged = new Map<string, number>();

  const primary = (): string => host.nodes[view % host.nodes.length]!;
  const isNormal = (): boolean => logView === view;
  const isLeading = (): boolean => isNormal() && primary() === host.id;
  const isMajorityWith = (peerCount: number): boolean => 2 * (peerCount + 1) > host.nodes.length;
  const isMoreRecent = (a: ViewLog, b: ViewLog): boolean =>
    a.logView > b.logView || (a.logView === b.logView && a.log.length > b.log.length);

  function enterView(newView: number): void {
    view = newView;
    host.save({ view });
    reports.clear();
    acknowledged.clear();
    host.setTimer('election');
    if (primary() !== host.id) reportLog();
  }

  function reportLog(): void {
    host.send(primary(), { kind: 'do-view-change', view, logView, log });
  }

  function adoptLog(newLog: string[]): void {
    log = newLog;
    host.save({ log });
    logView = view;
    host.save({ logView });
  }

  function onDoViewChange(report: ViewLog, from: string): void {
    if (isNormal()) return host.send(from, { kind: 'start-view', view, log });
    reports.set(from, report);
    if (!isMajorityWith(reports.size)) return;
    let best = { logView, log };
    for (const other of reports.values()) if (isMoreRecent(other, best)) best = other;
    adoptLog(best.log);
    for (const peer of host.peers) host.send(peer, { kind: 'start-view', view, log });
    host.setTimer('heartbeat');
  }

  function onStartView(newLog: string[], from: string): void {
    if (!isNormal()) adoptLog(newLog);
    host.send(from, { kind: 'prepare-ok', view, length: log.length });
  }

  /** Replaces the array, because messages in flight may share it. */
  function extendLog(values: string[]): void {
    log = log.concat(values);
    host.save({ log });
  }

  function sendPrepare(peer: string, first: number): void {
    const values = log.slice(first, first + BATCH_SIZE);
    host.send(peer, { kind: 'prepare', view, first, values, commit });
  }

  function onPrepare(message: Prepare, from: string): void {
    host.setTimer('election');
    if (!isNormal()) return reportLog();
    if (message.first <= log.length) extendLog(message.values.slice(log.length - message.first));
    commitUpTo(message.commit);
    host.send(from, { kind: 'prepare-ok', view, length: log.length });
  }

  function onPrepareOk(length: number, from: string): void {
    if (length <= (acknowledged.get(from) ?? 0)) return;
    acknowledged.set(from, length);
    const copies = [...acknowledged.values()].filter((other) => other >= length);
    if (isMajorityWith(copies.length)) commitUpTo(length);
    if (length < log.length) sendPrepare(from, length);
  }

  function commitUpTo(length: number): void {
    for (const value of log.slice(commit, length)) host.decide(commit++, value);
  }

  function propose(value: string): void {
    if (!isNormal()) return;
    if (primary() !== host.id) return host.send(primary(), { kind: 'request', view, value });
    extendLog([value]);
    for (const peer of host.peers) sendPrepare(peer, log.length - 1);
  }

  function deliver(message: Message, from: string): void {
    if (message.view > view) enterView(message.view);
    if (message.view < view) return host.send(from, { kind: 'start-view-change', view });
    switch (message.kind) {
      case 'do-view-change':
        return onDoViewChange(message, from);
      case 'start-view':
        return onStartView(message.log, from);
      case 'prepare':
        return onPrepare(message, from);
      case 'prepare-ok':
        return onPrepareOk(message.length, from);
      case 'request':
        return propose(message.value);
      case 'start-view-change':
        return;
    }
  }

  function fire(timer: Timer): void {
    if (isLeading()) {
      for (const peer of host.peers) sendPrepare(peer, acknowledged.get(peer) ?? 0);
      host.setTimer('heartbeat');
    } else if (timer === 'election') {
      enterView(view + 1);
      for (const peer of host.peers) host.send(peer, { kind: 'start-view-change', view });
    }
  }

  host.setTimer('election');
  return { propose, deliver, fire };
}
