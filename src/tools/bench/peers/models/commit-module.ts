/** Two-phase commit for `explore --module`. */

import { commitNodes } from '../node-models.js';

export default ({ members = 9, isHasty = false }) => commitNodes(members, isHasty);
