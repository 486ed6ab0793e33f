/**
 * Predicts where the module of trace-spec.ts deadlocks on a conforming trace. It restates only the
 * conditions in which the module is stricter than the checker, under the module's names.
 * to-tla.integration.test.ts compares it with TLC.
 */

import { type AcceptorSet, includesQuorum, setOf } from '../../model/quorum.js';
import { type CompiledTrace, compileTrace } from '../check/rules/compile.js';
import type { Trace } from '../trace/trace.js';
import { type TlaRecord, NOT_LOGGED, recordOf } from './to-tla.js';
import { completeKinds } from './trace-spec.js';

interface SpecRefusal {
  /** The position of the event in the trace. */
  readonly index: number;
  readonly expected: string;
}

export function findSpecRefusal(trace: Trace): SpecRefusal | undefined {
  const compiledTrace = compileTrace(trace);
  const names = new Map(trace.header.nodes.map(({ id }) => [id, id]));
  const module = new ModuleState(compiledTrace, completeKinds(trace));
  for (const [index, { event }] of trace.events.entries()) {
    const expected = module.step(recordOf(event, compiledTrace, names));
    if (expected !== undefined) return { index, expected };
  }
  return undefined;
}

/** What the module expects instead of a record, or undefined if it takes the step. */
type Expected = string | undefined;

const isSameEntry = (a: TlaRecord, b: TlaRecord): boolean => a.bal === b.bal && a.val === b.val;

const ofNode = (records: readonly TlaRecord[], node: string): TlaRecord[] =>
  records.filter(({ at }) => at === node);

const countedBy = ({ named, quorum }: TlaRecord, replies: readonly TlaRecord[]): TlaRecord[] =>
  replies.filter(({ at }) => !named || quorum.includes(at));

class ModuleState {
  private readonly prepares = new Set<number>();
  private readonly owners = new Map<number, string>();
  private readonly promises: TlaRecord[] = [];
  private readonly accepts: TlaRecord[] = [];
  private readonly votes: TlaRecord[] = [];

  constructor(
    private readonly symbols: CompiledTrace,
    private readonly logged: readonly string[],
  ) {}

  step(record: TlaRecord): Expected {
    switch (record.kind) {
      case 'prepare':
        this.prepares.add(record.bal);
        return this.own(record);
      case 'promise':
        return this.promise(record);
      case 'accept':
        return this.own(record) ?? this.accept(record);
      case 'accepted':
        return this.accepted(record);
      case 'chosen':
      case 'decided':
      case 'returned':
        return this.decide(record);
      case 'restart':
      case 'state':
        return this.remember(record);
      default:
        return undefined;
    }
  }

  private own({ at, bal }: TlaRecord): Expected {
    if ((this.owners.get(bal) ?? at) !== at)
      return 'a ballot that no other leader has used, nor this one before a restart';
    this.owners.set(bal, at);
    return undefined;
  }

  private promise(promise: TlaRecord): Expected {
    const { at, bal, mbal } = promise;
    if (this.lacksPrepare(bal)) return "a prepare before every promise, also the leader's own";
    if (ofNode(this.promises, at).some((earlier) => earlier.bal > bal))
      return 'no promise below an earlier one';
    if (ofNode(this.votes, at).some((vote) => vote.bal < bal && vote.bal > mbal))
      return "a report of the node's highest vote";
    this.promises.push(promise);
    return this.told(promise, !this.logged.includes('accepted'));
  }

  private told(report: TlaRecord, mayBeUnlogged: boolean): Expected {
    const vote = { ...report, bal: report.mbal, val: report.mval };
    if (vote.bal <= 0 || this.isCast(vote)) return undefined;
    const isDenied = ofNode(this.promises, vote.at).some(
      ({ bal, mbal }) => bal > vote.bal && mbal < vote.bal,
    );
    if (!mayBeUnlogged || isDenied || this.lacksProposal(vote))
      return 'a report of a vote that the node has cast for an earlier accept';
    this.votes.push(vote);
    return undefined;
  }

  private accept(proposal: TlaRecord): Expected {
    this.accepts.push(proposal);
    if (proposal.bal === 1) return undefined;
    if (this.lacksPrepare(proposal.bal)) return 'a prepare before the accept';
    if (this.logged.includes('promise') && !this.showsSafe(proposal))
      return 'a quorum of promises, and the value of the highest vote that they report';
    return undefined;
  }

  private showsSafe(proposal: TlaRecord): boolean {
    const heard = countedBy(proposal, this.promises).filter(
      ({ bal, mbal }) => bal === proposal.bal && mbal < bal,
    );
    const highest = Math.max(
      0,
      ...heard.map(({ mbal, mval }) => (mval === proposal.val ? mbal : 0)),
    );
    const quiet = heard.filter(({ mbal }) => mbal <= highest);
    return includesQuorum(this.symbols.quorums.phase1, this.sendersOf(quiet));
  }

  private accepted(vote: TlaRecord): Expected {
    if (this.isCast(vote)) return undefined;
    if (this.lacksProposal(vote)) return "an accept before every vote, also the leader's own";
    if (
      ofNode(this.promises, vote.at).some(({ bal }) => bal > vote.bal) ||
      ofNode(this.votes, vote.at).some(({ bal }) => bal >= vote.bal)
    )
      return "a vote above the node's earlier votes, and not below its promise";
    this.votes.push(vote);
    return undefined;
  }

  private decide(decision: TlaRecord): Expected {
    if (decision.val === NOT_LOGGED) return undefined;
    const matches = ({ bal, val }: TlaRecord): boolean =>
      val === decision.val && [NOT_LOGGED, bal].includes(decision.bal);
    const needsProposal = decision.bal !== NOT_LOGGED || !this.logged.includes('propose');
    if (needsProposal && this.logged.includes('accept') && !this.accepts.some(matches))
      return 'an accept before the decision';
    const votes = countedBy(decision, this.votes).filter(matches);
    const hasQuorum = votes.some((vote) => {
      const equalVotes = votes.filter(({ bal }) => bal === vote.bal);
      return includesQuorum(this.symbols.quorums.phase2, this.sendersOf(equalVotes));
    });
    if (this.logged.includes('accepted') && !hasQuorum)
      return 'a quorum of logged votes before the decision';
    return undefined;
  }

  private remember(report: TlaRecord): Expected {
    const { kind, at, bal, mbal } = report;
    if (kind === 'restart')
      for (const [ballot, owner] of this.owners) if (owner === at) this.owners.set(ballot, '');
    if (
      (bal !== NOT_LOGGED && ofNode(this.promises, at).some((promise) => promise.bal > bal)) ||
      (mbal !== NOT_LOGGED && ofNode(this.votes, at).some((vote) => vote.bal > mbal))
    )
      return "a report of the node's highest promise and vote";
    return this.told(report, true);
  }

  private lacksPrepare(ballot: number): boolean {
    return this.logged.includes('prepare') && !this.prepares.has(ballot);
  }

  private lacksProposal(vote: TlaRecord): boolean {
    return this.logged.includes('accept') && !this.accepts.some((each) => isSameEntry(each, vote));
  }

  private isCast(vote: TlaRecord): boolean {
    return ofNode(this.votes, vote.at).some((each) => isSameEntry(each, vote));
  }

  private sendersOf(replies: readonly TlaRecord[]): AcceptorSet {
    return setOf(replies.map(({ at }) => this.symbols.acceptors.indexOf(at)));
  }
}
