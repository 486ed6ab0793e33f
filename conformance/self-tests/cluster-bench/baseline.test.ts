import { expect, test } from 'vitest';
import type { NodeModule } from '../../../src/drive/adapter/module/node.js';
import { logModule } from '../../subjects/log-node.js';
import { raftModule } from '../../subjects/nodes/raft.js';
import { registerModule } from '../../subjects/registers/node.js';
import { BaselineRun } from './baseline.js';

function failsWithin(runCount: number, module: NodeModule): boolean {
  for (let runNumber = 0; runNumber < runCount; runNumber++)
    if (new BaselineRun(module, 1, runNumber).perform().hasFailed) return true;
  return false;
}

test.each([
  ['Multi-Paxos', logModule()],
  ['Raft', raftModule('right')],
  ['register', registerModule()],
])('the baseline simulator passes a correct %s node', { tags: 'long' }, (_, module) => {
  expect(failsWithin(20, module)).toBe(false);
});

test.each([
  ['two values in a slot', raftModule('commits-unmatched')],
  ['a history that is not linearizable', registerModule('reads-dirty')],
])('the baseline simulator finds %s', { tags: 'long' }, (_, module) => {
  expect(failsWithin(500, module)).toBe(true);
});
