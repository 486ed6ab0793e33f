/**
 * Replays a trace through the checker to capture the node states before and after selected lines.
 */
import { showVote } from '../../../model/words.js';
import type { Bench } from '../../check/rules/context.js';
import { benchFor } from '../../check/rules/context.js';
import { compile } from '../../check/rules/compile.js';
import { judge } from '../../check/rules/judge.js';
import type { Trace } from '../../trace/trace.js';
import { isWhole } from '../../trace/wire/whole.js';
import { eventAt } from './neighbours.js';

/** A snapshot of the cluster as display text: the state of each node, and the chosen values. */
export interface Moment {
  readonly nodes: ReadonlyMap<string, string>;
  readonly chosen: string;
}

export interface Change {
  readonly before: Moment;
  readonly after: Moment;
}

/**
 * Returns the state change caused by each of the given lines. Lines without a retained event are
 * omitted.
 */
export function changesAt(trace: Trace, lines: readonly number[]): ReadonlyMap<number, Change> {
  const eventLines = new Set(lines.filter((line) => eventAt(trace, line) !== undefined));
  const changes = new Map<number, Change>();
  // The single-decree checker cannot replay whole-log traces.
  if (eventLines.size === 0 || isWhole(trace.header)) return changes;
  const context = benchFor(compile(trace));
  for (const { event, line } of trace.events) {
    const before = eventLines.has(line) ? takeSnapshot(context) : null;
    judge(context, event, line);
    if (before !== null) changes.set(line, { before, after: takeSnapshot(context) });
    if (changes.size === eventLines.size) break;
  }
  return changes;
}

function takeSnapshot({ compiled, state }: Bench): Moment {
  const { names, acceptors, header } = compiled;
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
      ...(state.nodes.downSince.has(node) ? ['down'] : []),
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
