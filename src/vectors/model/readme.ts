/** The README of a folder of vectors from a user's model. It states what the cases guarantee. */

import { count } from '../../base/base.js';
import { SPARE } from '../../engine/general/nodes/projection/random-runs.js';
import { MAX_SUFFIX_LENGTH } from './identifiers.js';
import type { NodeVectors } from './model-vectors.js';
import { MAX_RIVALS } from './node-cases.js';

export interface ReadmeFacts {
  /** The command that writes the same files again. */
  readonly command: string;
  readonly states: number;
  readonly nodes: readonly NodeVectors[];
}

/** Rounds down, so that only the whole is 100%. */
export const percent = (share: number): string => `${Math.floor(1000 * share) / 10}%`;

export const caseCountOf = ({ file }: NodeVectors): number =>
  file?.groups.reduce((sum, { cases }) => sum + cases.length, 0) ?? 0;

/** Names come from the model, and must not become Markdown. */
const escapeCell = (text: string): string =>
  text.replace(/[^\p{L}\p{N} _.-]/gu, (character) => `&#${character.codePointAt(0)!};`);

function rowOf(vectors: NodeVectors): string {
  const { node, group, file, localStates, transitions, coveredTransitions } = vectors;
  const cells =
    file === undefined
      ? ['no file', 0, 'none', 'none']
      : [
          `\`${file.id}.json\``,
          count(caseCountOf(vectors)),
          `${count(coveredTransitions)} of ${count(transitions)} (${percent(transitions === 0 ? 1 : coveredTransitions / transitions)})`,
          percent(vectors.separatedShare),
        ];
  return `| ${[escapeCell(node), escapeCell(group), count(localStates), ...cells].join(' | ')} |`;
}

function boundsRowOf({ node, limits, largerCases }: NodeVectors): string {
  const raisedBy = (spare: number): string =>
    limits.map((limit) => limit + spare).join(', ') || 'none';
  return `| ${escapeCell(node)} | ${raisedBy(0)} | ${raisedBy(SPARE)} | ${count(largerCases)} |`;
}

function describeBounds(nodes: readonly NodeVectors[]): string {
  if (nodes.every(({ limits }) => limits.length === 0))
    return 'The search met no bound that the model marks with `within`, so the cases treat every guard as a rule, and none goes beyond the search.';
  return `A case stops where a limit of \`within\` would hold the node back, so an implementation needs no such limit. The table above counts the transitions up to these limits. Further cases come from random runs, which \`--seed\` selects, with each limit raised by ${SPARE}. They are a sample, and the invariants were not checked on them.

| node | limits in the search | limits in random runs | cases from random runs |
|---|---|---|---|
${nodes.map(boundsRowOf).join('\n')}`;
}

export const modelVectorsReadme = ({ command, states, nodes }: ReadmeFacts): string =>
  `# Test vectors from a model

Each file tests one node against the model. [vectors.md](vectors.md) defines the format. The model has ${count(states)} reachable states and violates no invariant. This command writes the same files again:

${command.replace(/^/gm, '    ')}

| node | group | local states | file | cases | transitions covered | states told apart |
|---|---|---|---|---|---|---|
${nodes.map(rowOf).join('\n')}

A node has no file if the model lets it stay silent in every case, because the cases observe only messages.

## Bounds

${describeBounds(nodes)}

## What a pass guarantees

A *transition* is a local state with an input that the node can get in that state: a message, a named step or a restart. Ignored messages and disabled steps count too. For a step that reads the inbox, each inbox is another transition.

Each case from the search leads the node to a transition, takes it, and adds up to ${MAX_SUFFIX_LENGTH} inputs that tell the resulting state from the node's other local states (the W-method). The model's cluster can produce every such sequence. At each step, the node must send exactly the messages of one outcome that the model allows.

Suppose that a node differs from a deterministic model in one covered transition. If it sends other messages there, it fails. If it goes to another of the model's local states, it fails provided that the cases tell the two states apart. The last column gives the share of such pairs; the rest look alike within the model's bounds, or a bounded search found no inputs that separate them.

## What it does not

- Nothing beyond the bounds above is tested, nor other nodes, other values or more crashes than the model has.
- A transition is reached by one run for each set of earlier choices. A node that remembers more than the model can still fail after another run.
- If a file would exceed the size limit (\`--max-size\`), it covers a sample of the transitions, which \`--seed\` selects. Of more than ${MAX_RIVALS} local states, a sample is told apart.
- Where the model allows several outcomes, any of them passes. A case *ends* if the node takes another outcome than the case expects, so further cases repeat the transitions after the other outcomes. These cases use only the space that is left, and may miss a combination of choices whose runs lead to the same cluster state as another's.
- A decision that no message reveals is not checked. Let the model send it, for example to a client.
`;
