/**
 * A model for `explore --module` that gains nothing from `--reduce`. With one value, the leaders'
 * states determine the acceptors' inboxes, and the other inboxes are read as a whole.
 */
import { paxosNodes } from '../node-models.js';

export default ({ ballots }: { ballots: number }) => paxosNodes(3, ballots, 1);
