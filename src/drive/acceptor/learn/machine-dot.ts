/**
 * Renders a learned machine for Graphviz. Self-loops on which the acceptor only refuses or stays
 * silent are omitted, and a comment in the output notes the omission.
 */

import { quoteDotString } from '../../../report/explore/graph-export.js';
import type { Alphabet } from '../alphabet.js';
import { formatAcceptorInput, formatAcceptorReplies } from '../format.js';
import type { Hypothesis } from './hypothesis.js';
import { stateNames } from './state-names.js';

/** Returns the contents of a .dot file. The output is deterministic. */
export function formatMachineDot(alphabet: Alphabet, machine: Hypothesis, title: string): string {
  const names = stateNames(alphabet, machine);
  const edges = new Map<string, string[]>();
  for (const [state, { moves }] of machine.entries()) {
    for (const [index, { to, answer }] of [...moves].sort(([a], [b]) => a - b)) {
      if (to === state && answer.replies.every(({ kind }) => kind === 'nack')) continue;
      const key = `s${state} -> s${to}`;
      const replyLabel =
        answer.replies.length === 0
          ? ''
          : ` / ${formatAcceptorReplies(answer.replies, alphabet.names)}`;
      edges.set(key, [
        ...(edges.get(key) ?? []),
        `${formatAcceptorInput(alphabet.inputAt(index), alphabet.names)}${replyLabel}`,
      ]);
    }
  }
  return [
    'digraph acceptor {',
    '  // Refusals that do not change the state are omitted.',
    `  label=${quoteDotString(title)}; rankdir=LR; node [shape=box, style=rounded];`,
    '  start [shape=point]; start -> s0;',
    ...names.map((name, state) => `  s${state} [label=${quoteDotString(name)}];`),
    ...[...edges].map(
      ([edge, labels]) => `  ${edge} [label=${quoteDotString(labels.join('\n'))}];`,
    ),
    '}',
    '',
  ].join('\n');
}
