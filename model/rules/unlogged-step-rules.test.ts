import { expect, it } from 'vitest';
import { blockedBy } from '../guard.js';
import { someRunExplains } from './unlogged-step-rules.js';

it.each([
  [[], 'no combination of unlogged steps explains these events'],
  [
    ['promise', 'accept'],
    'no combination of unlogged steps (promise, accept) explains these events',
  ],
])('names the unlogged event kinds only if there are any: %j', (kinds, text) => {
  expect(blockedBy(someRunExplains('promise-kept'), { kinds, isExplained: false })).toMatchObject([
    { numbers: text },
  ]);
});
