import { buildHeader } from '../../../testing/traces.js';

/** Three nodes have every role. The first gets x chosen and crashes, and the third ignores that vote. */
export function colocatedTrace(
  [n1 = 'n1', n2 = 'n2', n3 = 'n3']: readonly string[] = [],
  [x = 'x', y = 'y']: readonly string[] = [],
): string {
  const header = buildHeader({
    nodes: [n1, n2, n3].map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
    ballots: { kind: 'pair' },
    complete: ['prepare', 'promise', 'accept', 'accepted', 'decided'],
  });
  const first = { ballot: [1, n1], value: x };
  const second = { ballot: [2, n3], value: y };
  return [
    header,
    { at: n1, kind: 'prepare', ballot: first.ballot },
    { at: n1, kind: 'promise', ballot: first.ballot, votes: [] },
    { at: n2, kind: 'promise', ballot: first.ballot, votes: [] },
    { at: n1, kind: 'accept', ...first },
    { at: n1, kind: 'accepted', ...first },
    { at: n2, kind: 'accepted', ...first },
    { at: n1, kind: 'decided', value: x },
    { at: n1, kind: 'crash' },
    { at: n3, kind: 'prepare', ballot: second.ballot },
    { at: n3, kind: 'promise', ballot: second.ballot, votes: [] },
    { at: n2, kind: 'promise', ballot: second.ballot, votes: [first] },
    { at: n3, kind: 'accept', ...second },
    { at: n3, kind: 'accepted', ...second },
    { at: n2, kind: 'accepted', ...second },
    { at: n3, kind: 'decided', value: y },
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
}
