/** Explains the ids that the vector runners and `check --module` print, besides the rules of Paxos. */

import type { FindingKind } from '../../../model/rules/finding-kinds.js';
import type { ModelGap, ModelMismatch } from '../../check/node-model/types.js';

const VECTOR_FINDINGS: readonly FindingKind[] = [
  {
    id: 'progress',
    sentence: 'An implementation must complete at least one case in a group of test vectors.',
    meaning:
      'Staying silent is always safe, but does not pass. Every case of the group waited for a ' +
      'message that never came: write the handler, or make the adapter return what it sends.',
  },
  {
    id: 'message-format',
    sentence: 'An output must have one of the forms that the test vectors list.',
    meaning:
      "This is usually a mistake in the adapter. Compare the output's kind and fields with " +
      'spec/vectors.md.',
  },
  {
    id: 'model-allows',
    sentence: 'A node must send exactly the messages of one outcome that its model allows.',
    meaning:
      'The code and the model differ. The failure lists the inputs and the allowed outcomes.',
  },
];

export const MISMATCH_TEXTS: Readonly<Record<ModelMismatch['kind'], string>> = {
  'unexpected-send': 'sends a message that the model does not allow',
  'missing-send': 'continues without sending a message that the model requires',
  'wrong-state': 'logs a state that it cannot have in the model',
  'disabled-step': 'takes a step that the model does not enable',
  'unexpected-restart': 'restarts, but has no restart handler in the model',
  'never-sent': 'receives a message that is not in the network',
  'out-of-order': "receives a message in an order that the model's network does not allow",
};

const GAP_SENTENCES: Readonly<Record<ModelGap['kind'], string>> = {
  'nothing-exercised': 'The trace has no sent message or change of state.',
  'late-start': "A node's trace starts late and never gives its state.",
  'too-many-candidates': "Too many states of the model fit a node's events.",
  'memory-limit': 'The check ran out of memory.',
  'endless-choice': 'A handler has more outcomes than the check can try.',
  'distant-choice': 'A node may have chosen a value that its next sends do not show.',
  'ambiguous-sends': 'Equal messages can be new, late or retransmitted in too many ways.',
  'overtaken-step': 'An unlogged step may have logged its sends after a later input.',
  'unsent-messages': 'The trace ends before messages that the model requires.',
  'unknown-inbox': "The trace does not show all of a node's inbox.",
  'unlogged-sender': 'A message comes from a node whose events are missing.',
};

export const RUNNER_FINDINGS: readonly FindingKind[] = [
  ...VECTOR_FINDINGS,
  ...Object.entries(MISMATCH_TEXTS).map(([id, text]) => ({
    id,
    sentence: `A node ${text}.`,
    meaning:
      'The recorded run deviates from your model. The report of "check --module" shows the line ' +
      'and what the model expected; correct the program, its logging or the model.',
  })),
  ...Object.entries(GAP_SENTENCES).map(([id, sentence]) => ({
    id,
    sentence,
    meaning: '"check --module" is then inconclusive, and its report says how to get a verdict.',
  })),
];
