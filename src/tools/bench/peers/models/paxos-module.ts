/** Single-decree Paxos for `explore --module`. Its leaders and its invariant read inboxes. */

import { paxosNodes } from '../node-models.js';

export default ({ acceptors = 3, ballots = 3, values = 1, isCareless = false }) =>
  paxosNodes(acceptors, ballots, values, isCareless);
