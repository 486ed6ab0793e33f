import { describe, expect, test } from 'vitest';
import { eventsOf } from '../../trace-generator/notation.js';
import {
  type Fields,
  SEPARATE_ROLES,
  SETUPS,
  checkFully,
  headerOf,
  precheckFactoryFor,
  testAgainstChecker,
} from './testing/differential.js';

describe('the precheck of a log with a phase 1 for each slot', () => {
  const setup = { ...SETUPS['a log']!, isPerSlot: true } as const;
  const header = headerOf(setup);
  const createPrecheck = precheckFactoryFor(header)!;
  const eventsAfterRequests = (steps: string) =>
    eventsOf('multi', `n1 propose value=x; n1 propose value=y; ${steps}`);

  const ELECTED = 'n1 prepare 2 slot=1; n1,n2 promise 2 slot=1';
  const CHOSEN = `${ELECTED}; n1 accept 2 x; n1,n2 accepted 2 x`;
  const DECIDED = `${CHOSEN}; n1,n2,n3 decided x`;

  testAgainstChecker(setup, 1);

  test.each([
    [
      'a lower ballot in another slot',
      `${CHOSEN}; n2 prepare 1 slot=2; n1,n2 promise 1 slot=2; n2 accept 1 y@2; n1 accepted 1 y@2`,
    ],
    [
      'a promise that omits the votes of later slots',
      `${CHOSEN}; n2 prepare 3 slot=0; n1 promise 3 slot=0`,
    ],
    [
      'a ballot that a restarted leader uses in a new slot',
      `${CHOSEN}; n1 crash; n1 restart; n1 prepare 2 slot=2`,
    ],
    [
      'a reported vote without its slot',
      `${CHOSEN}; n2 prepare 3 slot=1; n1 promise 3 slot=1 votes=[{ballot:2,value:x}]`,
    ],
    ['a restart with votes', `${CHOSEN}; n2 crash; n2 restart 2:x`],
  ])('accepts %s, with the rule counts of the checker', (_, steps) => {
    const events = eventsAfterRequests(steps);
    const precheck = createPrecheck();
    expect(events.find((event) => !precheck.accepts(event))).toBeUndefined();
    expect(precheck.summary()).toEqual(checkFully(header, events as unknown as Fields[]));
  });

  test.each([
    ['a promise for an unprepared slot', `${ELECTED}; n2 promise 2 slot=2`],
    ['the promises of another slot', `${ELECTED}; n1 prepare 2 slot=2; n1 accept 2 x@2`],
    [
      'a vote below the promise',
      `${ELECTED}; n1 accept 2 x; n2 prepare 3 slot=1; n2 promise 3 slot=1; n2 accepted 2 x`,
    ],
    ['a refusal because of another slot', `${ELECTED}; n2 nack 1 prepare slot=2`],
    ['a ballot reused after a restart', `${CHOSEN}; n1 crash; n1 restart; n1 prepare 2 slot=1`],
    [
      'a promise that opens the ballot of another leader',
      `${ELECTED}; n2 prepare 3 slot=1; n3 promise 3 slot=2`,
    ],
    ['an omitted vote', `${CHOSEN}; n2 prepare 3 slot=1; n1 promise 3 slot=1`],
    ['a report of another slot', `${CHOSEN}; n2 prepare 3 slot=2; n1 promise 3 slot=2 2:x`],
    [
      'a promise for a trimmed slot',
      `${DECIDED}; n1,n2,n3 trim 1; n2 prepare 3 slot=1; n3 promise 3 slot=1`,
    ],
    ['a slot with a first slot', 'n1 prepare 2 slot=1 from=1'],
    ['a slot with a floor', 'n1 prepare 2 slot=1; n1 promise 2 slot=1 floor=0'],
    ['a prepare for all slots after one for a slot', `${ELECTED}; n1 prepare 3`],
    ['a promise for all slots after a prepare for one', 'n1 prepare 2 slot=0; n2 promise 2'],
    ['a prepare for a slot after one for all', 'n1 prepare 2; n1 prepare 3 slot=1'],
    ['a restart with one promise for all slots', `${ELECTED}; n2 crash; n2 restart 1`],
  ])('leaves %s to the checker', (_, steps) => {
    const events = eventsAfterRequests(steps);
    const precheck = createPrecheck();
    expect(events.findIndex((event) => !precheck.accepts(event))).toBe(events.length - 1);
  });

  test('counts a prepare that follows the proposal of its ballot [ballot-owned]', () => {
    const undeclared = headerOf(SETUPS['a log with undeclared prepares']!);
    const events = eventsAfterRequests(
      'n1,n2 promise 2 slot=1; n1 accept 2 x; n1 prepare 2 slot=1',
    );
    const precheck = precheckFactoryFor(undeclared)!();
    expect(events.find((event) => !precheck.accepts(event))).toBeUndefined();
    expect(precheck.summary()).toEqual(checkFully(undeclared, events as unknown as Fields[]));
  });
});

describe('the precheck of a log with separate roles', () => {
  const setup = { ...SETUPS['a log']!, roles: SEPARATE_ROLES };
  const header = headerOf(setup);
  const eventsAfterRequest = (steps: string) => eventsOf('multi', `r1 propose value=x; ${steps}`);

  const ELECTED = 'p1 prepare 2; a1,a2 promise 2';
  const PROPOSED = `${ELECTED}; p1 accept 2 x`;

  testAgainstChecker(setup, 1);

  test('takes two of three acceptors for a quorum, among seven nodes', () => {
    const events = eventsAfterRequest(`${PROPOSED}; a2,a3 accepted 2 x; r2 decided x`);
    const precheck = precheckFactoryFor(header)!();
    expect(events.find((event) => !precheck.accepts(event))).toBeUndefined();
    expect(precheck.summary()).toEqual(checkFully(header, events as unknown as Fields[]));
  });

  test.each([
    ["a learner's promise", 'p1 prepare 2; r1 promise 2'],
    ["a leader's vote", `${PROPOSED}; p2 accepted 2 x`],
    ["an acceptor's prepare", 'a1 prepare 2'],
    ['a promise that would make an acceptor the leader', 'a1 promise 2'],
    ['a quorum that lists a leader', `${ELECTED}; p1 accept 2 x quorum=[a1,a2,p1]`],
    ["a leader's recovered votes", 'p1 crash; p1 restart votes=[]'],
    ['a decision after one vote', `${PROPOSED}; a1 accepted 2 x; r1 decided x`],
  ])('leaves %s to the checker', (_, steps) => {
    const events = eventsAfterRequest(steps);
    const precheck = precheckFactoryFor(header)!();
    expect(events.findIndex((event) => !precheck.accepts(event))).toBe(events.length - 1);
  });

  test.each([
    ['p1', true],
    ['a2', false],
  ])('a recovered promise for a ballot of %s is accepted: %s', (owner, isAccepted) => {
    const precheck = precheckFactoryFor(headerOf({ ...setup, hasPairs: true }))!();
    const events = eventsAfterRequest(`a1 crash; a1 restart promised=[1,${owner}]`);
    expect(events.every((event) => precheck.accepts(event))).toBe(isAccepted);
  });

  test.each([
    ['p1,p2', true],
    ['p1', false],
  ])('if %s know of a decision, a promise may omit its vote: %s', (leaders, isAccepted) => {
    const events = eventsAfterRequest(
      `${PROPOSED}; a1,a2 accepted 2 x; ${leaders} chosen value=x slot=1; p2 prepare 3; a1 promise 3`,
    );
    const precheck = precheckFactoryFor(header)!();
    expect(events.every((event) => precheck.accepts(event)) && precheck.summary()).toEqual(
      isAccepted && checkFully(header, events as unknown as Fields[]),
    );
  });
});
