/** Registers and Fast Paxos get the same verdict whether their leaders send first or store first. */

import { describe, expect, test } from 'vitest';
import { sampleOf } from '../../testing/sample.js';
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import { type CheckerHeader, createChecker, withHeaderDefaults } from '../checker.js';
import { checkTrace } from '../pipeline.js';

type Fields = Record<string, unknown>;
type Bug = 'none' | 'hides its vote' | 'skips the quorum' | 'fails too late' | 'deletes too early';
interface Vote {
  readonly ballot: number;
  readonly value: string | null;
}

const NODES = ['a', 'b', 'c'];
/** In runs 1 and 9, a register's verdict depends on when its nodes delete their votes. */
const SEEDS = process.env.PAXCHECK_SLOW
  ? Array.from({ length: 12 }, (_, index) => index + 1)
  : [1, 9];

/** Runs five ballots, in which requests get lost. A store-first leader never sends those. */
function run(
  { profile, ballots, complete }: CheckerHeader,
  bug: Bug,
  seed: number,
  storesFirst: boolean,
): TraceEvent[] {
  let dice = seed * 7919;
  const below = (bound: number): number => (dice = (dice * 48271) % 2147483647) % bound;
  const isRegister = profile === 'register';
  const events: Fields[] = [];
  const votes = new Map<string, Vote>();
  const leaders = Array.from({ length: 6 }, () => NODES[below(3)]!);
  const tokenOf = (ballot: number): unknown => (ballots ? [ballot, leaders[ballot]] : ballot);
  const fieldsOf = ({ ballot, value }: Vote): Fields => ({ ballot: tokenOf(ballot), value });
  const reportOf = (node: string): Vote[] =>
    bug === 'hides its vote' && node === 'b' ? [] : [votes.get(node) ?? []].flat();

  function ask(leader: string, request: Fields, answer: (node: string) => Fields): string[] {
    const nodes = [leader, ...NODES.filter((node) => node !== leader && below(3) > 0)];
    const steps: Fields[] = nodes.map((at) => ({ at, ...answer(at) }));
    if (!storesFirst || nodes.length > 1)
      steps.splice(storesFirst ? 1 : 0, 0, { at: leader, ...request });
    events.push(...steps.filter(({ kind }) => complete!.includes(kind as string)));
    return nodes;
  }

  if (!isRegister) {
    events.push({ at: leaders[0], kind: 'accept', ballot: tokenOf(0), any: true });
    for (const at of NODES) {
      votes.set(at, { ballot: 0, value: at });
      events.push(
        { at, kind: 'propose', value: at },
        { at, kind: 'accepted', ...fieldsOf(votes.get(at)!) },
      );
    }
  }
  for (let ballot = 1; ballot < leaders.length; ballot++) {
    const [at, op, token] = [leaders[ballot]!, `v${ballot}`, tokenOf(ballot)];
    const wanted = isRegister && below(2) === 0 ? null : op;
    events.push({ at, kind: 'propose', op, value: wanted });
    const promisers = ask(at, { kind: 'prepare', ballot: token }, (node) => ({
      kind: 'promise',
      ballot: token,
      votes: reportOf(node).map(fieldsOf),
    }));
    // With no message at all in a ballot, nothing shows who is to blame.
    if (promisers.length < 2 && (bug !== 'skips the quorum' || !ballots)) continue;
    const [highest] = promisers.flatMap(reportOf).sort((a, b) => b.ballot - a.ballot);
    const vote = { ballot, value: isRegister ? wanted : (highest?.value ?? wanted) };
    const voters = ask(at, { kind: 'accept', ...fieldsOf(vote) }, (node) => {
      votes.set(node, vote);
      return { kind: 'accepted', ...fieldsOf(vote) };
    });
    if (voters.length > 1) events.push({ at, kind: 'decided', ...fieldsOf(vote) });
    if (bug === 'fails too late') events.push({ at, kind: 'failed', op });
    if (vote.value === null && (voters.length === 3 || bug === 'deletes too early'))
      for (const node of voters) votes.delete(node);
  }
  return events as unknown as TraceEvent[];
}

function judge(header: CheckerHeader, run: readonly TraceEvent[]) {
  const options = { explorations: { left: 0 } };
  const numbered = run.map((event, index) => ({
    ...event,
    i: run.slice(0, index).filter(({ at }) => at === event.at).length,
  }));
  const byNode = NODES.flatMap((node) => numbered.filter(({ at }) => at === node));
  const verdictIn = (order: TraceHeader['order'], ordered: readonly TraceEvent[]): string => {
    const events = ordered.map((event, index) => ({ event, line: index + 2 }));
    const trace = { file: 'run', headerLine: 1, warnings: [], events };
    return checkTrace(
      { ...trace, header: { ...withHeaderDefaults(header), order } },
      'harness',
      options,
    ).verdict;
  };
  const checker = createChecker(header, options);
  const live = run.flatMap((event) => checker.add(event))[0]?.rule;
  return { total: verdictIn('total', numbered), perNode: verdictIn('per-node', byNode), live };
}

const KINDS = ['propose', 'promise', 'accept', 'accepted', 'decided'];
const BUGS: Bug[] = ['none', 'hides its vote', 'skips the quorum', 'fails too late'];

describe.each<[Partial<CheckerHeader>, Bug[]]>([
  [{ profile: 'register', initial: null }, [...BUGS, 'deletes too early']],
  [{ profile: 'fast', fastQuorums: { kind: 'flexible', phase1: 2, phase2: 3 } }, BUGS],
])('store-first leaders with %j', (profile, bugs) => {
  describe.each<[string, Partial<CheckerHeader>]>(
    sampleOf(1, [
      ['integer ballots', {}],
      ['pairs', { ballots: { kind: 'pair', owners: NODES } }],
      ['no prepares', { complete: KINDS }],
    ]),
  )('and %s', (_, fields) => {
    const header: CheckerHeader = {
      version: '1.3',
      nodes: NODES.map((id) => ({ id, roles: ['acceptor', 'leader', 'learner'] })),
      complete: ['prepare', ...KINDS],
      ...profile,
      ...fields,
    };

    test.each(sampleOf(1, bugs))('keep their verdicts (bug: %s)', (bug) => {
      for (const seed of SEEDS) {
        const events = run(header, bug, seed, true);
        const usual = judge(header, run(header, bug, seed, false));
        if (bug === 'none') expect(usual).toEqual({ total: 'conforms', perNode: 'conforms' });
        expect(judge(header, events), `seed ${seed}: ${JSON.stringify(events)}`).toEqual(usual);
      }
    });
  });
});
