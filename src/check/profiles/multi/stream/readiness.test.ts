import { describe, expect, it } from 'vitest';
import { buildHeader, buildTrace } from '../../../../testing/traces.js';
import type { ReadinessLevel } from './readiness.js';
import { StreamingChecker } from './streaming-checker.js';

const ALWAYS: ReadinessLevel[] = ['all', 'most', 'write', 'safety'];
const IF_BLOCKED = ALWAYS.slice(1);
const KINDS = ['prepare', 'promise', 'accept', 'accepted'];
const without = (kind: string): string[] => KINDS.filter((other) => other !== kind);

const ELECTED = 'n1 prepare 1; n1,n2 promise 1';
const PROPOSED = `${ELECTED}; n1 accept 1 x`;

/** Returns the levels at which the last event can follow the others. */
function readyLevelsOf(script: string, complete = KINDS, firstSlot = 0): ReadinessLevel[] {
  const header = buildHeader({ profile: 'multi', linearized: true, complete });
  const { events } = buildTrace(header, script);
  const checker = new StreamingChecker(header);
  for (const { event, line } of events.slice(0, -1)) checker.feed(event, line);
  return ALWAYS.filter((level) => checker.isReady(events.at(-1)!.event, level, firstSlot));
}

type Case = [title: string, script: string, levels: ReadinessLevel[], complete?: string[]];

function checkCases(cases: readonly Case[]): void {
  for (const [title, script, levels, complete] of cases)
    it(title, () => expect(readyLevelsOf(script, complete)).toEqual(levels));
}

describe('a proposal', () => {
  checkCases([
    ['follows a quorum of promises', PROPOSED, ALWAYS],
    [
      'skips phase 1 in the lowest ballot only if it must',
      'n1 prepare 1; n1 accept 1 x',
      IF_BLOCKED,
    ],
    [
      'relies on one report of the previous ballot only if it must',
      `${PROPOSED}; n1 accepted 1 x; n2 prepare 2; n1 promise 2 1:x; n2 accept 2 x`,
      IF_BLOCKED,
    ],
  ]);
});

describe('with complete client requests', () => {
  const complete = [...KINDS, 'propose'];
  checkCases([
    ['a proposal waits for its request', PROPOSED, ['safety'], complete],
    ['a proposal follows a request for its slot', `n1 propose x; ${PROPOSED}`, ALWAYS, complete],
    [
      'a proposal follows a request for any slot',
      `n1 propose value=x; ${PROPOSED}`,
      ALWAYS,
      complete,
    ],
    [
      'a vote follows a proposal that went ahead',
      `${PROPOSED}; n2 accepted 1 x`,
      IF_BLOCKED,
      complete,
    ],
    [
      'a vote waits in place of an unlogged proposal',
      `${ELECTED}; n2 accepted 1 x`,
      ['safety'],
      [...without('accept'), 'propose'],
    ],
  ]);
});

describe('a vote', () => {
  checkCases([
    ['waits for its proposal', `${ELECTED}; n2 accepted 1 x`, []],
    [
      'for a range waits for its last proposal',
      `${PROPOSED}; n2 accepted ballot=1 upto=2`,
      IF_BLOCKED,
    ],
    ['for a range follows its last proposal', `${PROPOSED}; n2 accepted ballot=1 upto=1`, ALWAYS],
  ]);

  it('waits for nothing in a slot that began before the traces', () => {
    expect(readyLevelsOf('n2 accepted 1 x', KINDS, 2)).toEqual(ALWAYS);
  });
});

describe('an event that omits its value', () => {
  checkCases([
    ['does not wait if it is the proposal', `${ELECTED}; n1 accept ballot=1 slot=1`, ALWAYS],
    ['takes it from the proposal', `${PROPOSED}; n2 accepted ballot=1 slot=1`, ALWAYS],
    [
      "waits for it, unless it is the leader's own write",
      `${ELECTED}; n1 accepted ballot=1 slot=1`,
      ['write'],
    ],
    [
      'stops waiting if the proposal may be unlogged',
      `${ELECTED}; n2 accepted ballot=1 slot=1`,
      IF_BLOCKED,
      without('accept'),
    ],
  ]);
});

describe('a promise', () => {
  const TRIMS = 'n2 accepted 1 x; n3 prepare 2; n2 promise 2 floor=2';
  checkCases([
    ["without a prepare may be a candidate's own write", 'n1 promise 1', ['write', 'safety']],
    [
      'waits for the proposal of a vote that it reveals',
      'n1 prepare 1; n3 prepare 3; n2 promise 3 1:x',
      [],
      without('accepted'),
    ],
    ['waits until a slot that it trims is chosen', `${PROPOSED}; ${TRIMS}`, []],
    ['may trim a chosen slot', `${PROPOSED}; n1 accepted 1 x; ${TRIMS}`, ALWAYS],
    [
      'may trim a slot whose votes may be unlogged',
      `${PROPOSED}; ${TRIMS}`,
      ALWAYS,
      without('accepted'),
    ],
  ]);
});

describe.each(['restart', 'state'])('a %s', (kind) => {
  checkCases([
    [
      'shows a vote whose ballot skipped phase 1 only if it must',
      `n1 prepare 1; n2 ${kind} 1 1:x`,
      IF_BLOCKED,
      without('accept'),
    ],
    ['waits for the proposal of a vote that it shows', `${ELECTED}; n2 ${kind} 1 1:x`, []],
  ]);
});
