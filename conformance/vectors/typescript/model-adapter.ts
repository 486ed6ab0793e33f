/** Connects the vectors of your model to your implementation. Fill in `start`. */
import type { Adapter, Message } from './runner.js';

export const ROLES = [
  // The model's groups. Delete those that you do not implement; their files are then skipped.
  'GROUP',
];
// Vectors from a model need no changes here.
export const PROFILES = ['model'];
export const ABILITIES: string[] = [];

/**
 * Runs once for each case. The adapter returns what the node sent, with one entry for each message
 * and recipient, including the node itself: `[{ kind: 'send', to: 'p2', message: ... }]`.
 * Messages have the same JSON form as in the model.
 */
export function start(_init: Message): Adapter {
  // Create your node with empty storage. `_init` has `role` (its group), `node`, `nodes` and `params`.
  return (input) => {
    switch (input.command) {
      case 'deliver':
        // Give input.message from input.from to your node.
        throw new Error('Fill in the deliver command in adapter.ts');
      case 'step':
        // Take the model's step input.name, such as a timeout. A disabled step sends nothing.
        // If the model's step reads its inbox, give input.inbox to your node first.
        throw new Error('Fill in the step command in adapter.ts');
      default:
        // Recreate your node from its storage, and send nothing. Only a model with crashes needs this.
        throw new Error('Fill in the restart command in adapter.ts');
    }
  };
}
