/** Tests `reply` events with a small log format. Acceptor a has the address A, and so on. */

import { describe, expect, it } from 'vitest';
import { sampleOf } from '../testing/sample.js';
import { readMap } from './map-file.js';
import { checkLogs } from './testing/check-logs.js';

const MAP_TEXT = `format: paxcheck-map
version: 1
header: { profile: register, complete: [promise, accepted, decided] }
lossy: true
file: '%{word:at}'
defaults: { address: '' }
lines:
  - match: 'listen %{word:address}'
  - { match: 'prepare %{int:n}', events: [{ kind: prepare, ballot: '{n}' }] }
  - { match: 'promise %{int:n}', events: [{ kind: promise, ballot: '{n}', address: '{address}' }] }
  - { match: 'vote %{int:n}', events: [{ kind: accepted, ballot: '{n}' }] }
  - { match: 'commit %{int:n}', events: [{ kind: decided, ballot: '{n}' }] }
  - match: '%{word:peer} has (?<last>[0-9]*)'
    events: [{ kind: reply, sender: '{peer}', voted: '', decided: '{last}', purges: false }]
`;

/** Each node's log file, with commas in place of line breaks. */
type Logs = Readonly<Record<string, string>>;

async function outcomeOf(logs: Logs, mapText = MAP_TEXT): Promise<string> {
  const texts = Object.entries(logs).map(([node, text]) => [node, text.replaceAll(', ', '\n')]);
  const results = await checkLogs(
    readMap(mapText, 'replies.yaml'),
    Object.fromEntries(texts) as Logs,
  );
  const { verdict, findings } = results.get('')!;
  return findings[0] === undefined ? verdict : `${verdict} at ${findings[0].at}`;
}

const rounds = (...ballots: number[]): string =>
  ballots.map((ballot) => `promise ${ballot}, vote ${ballot}, commit ${ballot}`).join(', ');

/** Acceptor c misses ballot 2, and a misses ballot 3. The leader is no acceptor. */
const ACCEPTORS = {
  a: `listen A, ${rounds(1, 2)}`,
  b: `listen B, ${rounds(1, 2, 3)}`,
  c: `listen C, ${rounds(1, 3)}`,
};
const FIRST_ROUNDS = 'prepare 1, A has , B has , C has , prepare 2, A has 1, B has 1';

describe('replies without a ballot', () => {
  it.each(
    sampleOf(2, [
      ['report the last vote', `${FIRST_ROUNDS}, prepare 3, B has 2, C has 1`, 'conforms'],
      ['omit the last vote', `${FIRST_ROUNDS}, prepare 3, B has 1, C has 1`, 'unsafe at b'],
      ['are missing', `${FIRST_ROUNDS}, prepare 3`, 'inconclusive'],
      [
        'arrive after the next prepare, in reverse order',
        'prepare 1, A has , C has , prepare 2, A has 1, prepare 3, B has 2, B has 1, B has , C has 1',
        'conforms',
      ],
      [
        'include a late one to an unlogged prepare',
        `${FIRST_ROUNDS}, prepare 3, B has 1, B has 2, C has 1`,
        'conforms',
      ],
    ]),
  )('that %s', async (_, leader, outcome) =>
    expect(await outcomeOf({ ...ACCEPTORS, leader })).toBe(outcome),
  );

  it('do not depend on the order of the lines of different ballots', async () => {
    const b = 'listen B, promise 1, promise 2, vote 1, promise 3, vote 2, vote 3';
    const leader = `${FIRST_ROUNDS}, prepare 3, B has 2, C has 1`;
    expect(await outcomeOf({ ...ACCEPTORS, b, leader })).toBe('conforms');
  });

  it('are inconclusive if they report a decision that no acceptor logged', async () => {
    const acceptor = rounds(1, 3);
    const leader = 'prepare 1, A has , B has , prepare 3, A has 2, B has 2';
    expect(await outcomeOf({ a: acceptor, b: acceptor, leader })).toBe('inconclusive');
  });
});

describe('acceptors that do not log their address', () => {
  const acceptors = { a: rounds(1, 2), b: rounds(1, 2, 3), c: rounds(1, 3) };

  it('are paired with the senders', async () => {
    const leader = `${FIRST_ROUNDS}, prepare 3, B has 2, C has 1`;
    expect(await outcomeOf({ ...acceptors, leader })).toBe('conforms');
  });

  it('cannot hide a forgotten vote in another pairing', async () => {
    const leader = `${FIRST_ROUNDS}, prepare 3, B has 1, C has 1`;
    expect(await outcomeOf({ ...acceptors, leader })).not.toBe('conforms');
  });
});

describe('an empty report after a vote', () => {
  const logs = {
    a: `listen A, ${rounds(1, 2)}`,
    b: `listen B, ${rounds(1, 2)}`,
    c: 'listen C, promise 2',
  };
  const leaderWith = (report: string): string =>
    `prepare 1, A has , B has , prepare 2, A has ${report}, B has , C has `;

  it('is inconclusive if no acceptor has the state any more', async () =>
    expect(await outcomeOf({ ...logs, leader: leaderWith('') })).toBe('inconclusive'));

  it('is a violation if another acceptor still has the state', async () =>
    expect(await outcomeOf({ ...logs, leader: leaderWith('1') })).toBe('unsafe at b'));

  it('is inconclusive if acceptors purge their state at different times', async () => {
    const mapText = MAP_TEXT.replace('purges: false', 'purges: true');
    expect(await outcomeOf({ ...logs, leader: leaderWith('1') }, mapText)).toBe('inconclusive');
  });
});

it('counts a sender without a log file as a member', async () => {
  const leader = 'prepare 1, A has , B has , C has , prepare 2, A has 1, B has 1, C has 1';
  expect(await outcomeOf({ a: `listen A, ${rounds(1, 2)}`, leader })).toBe('inconclusive');
});

it('rejects replies outside the profile register', () => {
  const mapText = MAP_TEXT.replace('register', 'synod').replace(", address: '{address}'", '');
  expect(() => readMap(mapText, 'replies.yaml')).toThrow(/reply/);
});
