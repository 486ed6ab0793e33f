/**
 * Replays a trace through the checker to capture the node states before and after selected lines.
 */

import { showVote } from '../../../model/types.js';
import { checkEvent } from '../../check/rules/check-event.js';
import { compileTrace } from '../../check/rules/compile.js';
import { type CheckerContext, createCheckerContext } from '../../check/rules/context.js';
import type { Trace } from '../../trace/trace.js';
import { isWholeLog } from '../../trace/wire/profiles.js';
import { eventAt } from './event-lookup.js';

/** A snapshot of the cluster as display text: the state of each node, and the chosen values. */
export interface StateSnapshot {
  readonly nodes: ReadonlyMap<string, string>;
  readonly chosen: string;
}

export interface StateChange {
  readonly before: StateSnapshot;
  readonly after: StateSnapshot;
}

/**
 * Returns the state change caused by each of the given lines. Lines without a retained event are
 * omitted.
 */
export function stateChangesAt(
  trace: Trace,
  lines: readonly number[],
): ReadonlyMap<number, StateChange> {
  const eventLines = new Set(lines.filter((line) => eventAt(trace, line) !== undefined));
  const changes = new Map<number, StateChange>();
  // Skip traces of Raft-style (whole-log) protocols, because the single-decree checker cannot
  // replay them.
  if (eventLines.size === 0 || isWholeLog(trace.header)) return changes;
  const context = createCheckerContext(compileTrace(trace));
  for (const { event, line } of trace.events) {
    const snapshotBefore = eventLines.has(line) ? takeSnapshot(context) : null;
    checkEvent(context, event, line);
    if (snapshotBefore !== null)
      changes.set(line, { before: snapshotBefore, after: takeSnapshot(context) });
    if (changes.size === eventLines.size) break;
  }
  return changes;
}

function takeSnapshot({ symbols, state }: CheckerContext): StateSnapshot {
  const { names, acceptors, header } = symbols;
  const describeNode = (node: string): string[] => {
    const acceptor = state.acceptors[acceptors.indexOf(node)];
    const decidedValue = state.decisionOf(node);
    return [
      ...(acceptor === undefined
        ? []
        : [
            acceptor.state.promised === 0
              ? 'nothing promised'
              : `promised ballot ${names.ballot(acceptor.state.promised)}`,
            showVote(acceptor.state.vote, names),
          ]),
      ...(decidedValue === undefined ? [] : [`decided ${names.value(decidedValue)}`]),
      ...(state.nodes.crashLineByNode.has(node) ? ['down'] : []),
    ];
  };
  const nodes = header.nodes
    .map(({ id }) => [id, describeNode(id).join(', ')] as const)
    .filter(([, text]) => text !== '');
  return {
    nodes: new Map(nodes),
    chosen: state.chosen.length === 0 ? 'nothing' : state.chosen.map(names.value).join(', '),
  };
}
