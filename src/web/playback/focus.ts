/** What of the ballot table the current step is about, and in a sentence why. */
import { noneOtherChoosableAt } from '../../../model/properties/invariants.js';
import { ballotsBetween, isPassedOver } from '../../../model/properties/register.js';
import { cannotVoteAt, highestVoteBelow, maxBal } from '../../../model/history.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { slotOf } from '../../../model/slots.js';
import { REGISTER_NAMES } from '../../../model/register.js';
import { proposalContext, saidIn } from '../../../model/synod.js';
import type { Names, PromiseMessage, Vote } from '../../../model/words.js';
import { sameVote, showVote } from '../../../model/words.js';
import type { Story } from './story.js';
import { cellKey } from './table.js';

/** `answer`: of a lesson. `here`: what the step changed. `counted`: of a promise that was counted. `deciding`: the highest vote reported. `wrong`: what contradicts it. */
export type CellMark = 'answer' | 'here' | 'counted' | 'deciding' | 'wrong';

export interface Focus {
  /** By cell, see cellKey. */
  readonly cells: ReadonlyMap<string, CellMark>;
  /** Ballots in which another value can still be chosen, or is, below an accept. */
  readonly unsafe: ReadonlySet<number>;
  readonly note: string;
}

export const NO_FOCUS: Focus = { cells: new Map(), unsafe: new Set(), note: '' };

/** The part of a step that this is about. */
export interface Moment {
  readonly kind: 'promise' | 'accept' | 'vote' | 'other';
  readonly acceptor: number | null;
  readonly ballot: number | null;
  readonly value: number | null;
  readonly before: Cluster;
  readonly after: Cluster;
}

/** The step before the cursor. */
export function momentAt({ rows, lanes, clusterAt }: Story, cursor: number): Moment | null {
  const row = rows[cursor - 1];
  if (row === undefined) return null;
  const { shape, ballot, value } = row;
  const acceptors = lanes.filter(({ role }) => role === 'acceptor').map(({ id }) => id);
  const acceptor = acceptors.indexOf(lanes[row.lane]!.id);
  const kind = shape === 'promise' || shape === 'accept' || shape === 'vote' ? shape : 'other';
  return {
    kind,
    acceptor: acceptor < 0 ? null : acceptor,
    ballot,
    value,
    before: clusterAt(cursor - 1),
    after: clusterAt(cursor),
  };
}

export function focusOf(protocol: Synod, moment: Moment, names: Names): Focus {
  const { kind, ballot, value, acceptor } = moment;
  if (protocol.slots !== undefined) return ofLog(protocol, moment);
  if (kind === 'accept' && ballot !== null && value !== null)
    return ofAccept(protocol, moment, { ballot, value }, names);
  if (acceptor === null || ballot === null) return NO_FOCUS;
  if (kind === 'promise') return ofPromise(moment, acceptor, ballot, names);
  if (kind === 'vote')
    return {
      ...NO_FOCUS,
      cells: new Map([[cellKey(acceptor, ballot), 'here']]),
      note: noteOfVote(moment, acceptor, ballot, names),
    };
  return NO_FOCUS;
}

/** In a log the cells are those of slots: of the vote, or of all votes that the promise reports. */
function ofLog(protocol: Synod, { kind, acceptor, ballot, value, after }: Moment): Focus {
  const cell = (voted: number): string => cellKey(acceptor!, slotOf(protocol, voted) + 1);
  if (kind === 'vote') return { ...NO_FOCUS, cells: new Map([[cell(value!), 'here']]) };
  if (kind !== 'promise') return NO_FOCUS;
  const reported = after.acceptors[acceptor!]!.history.promises.flatMap((promise) =>
    promise.ballot === ballot && promise.vote !== null ? [promise.vote.value] : [],
  );
  return { ...NO_FOCUS, cells: new Map(reported.map((one) => [cell(one), 'deciding'])) };
}

/** Nothing, unless the cell read *never* before. */
function noteOfVote({ before }: Moment, acceptor: number, ballot: number, names: Names): string {
  const { history } = before.acceptors[acceptor]!;
  if (!cannotVoteAt(history, ballot)) return '';
  return `Before this vote the cell read never: ${names.acceptor(acceptor)} was at ballot ${names.ballot(maxBal(history))} already, and the leaders of higher ballots may rely on that.`;
}

function ofAccept(protocol: Synod, { before, after }: Moment, vote: Vote, names: Names): Focus {
  const { heard } = proposalContext(protocol, before, vote);
  const reports = heard.flatMap((promises, acceptor) =>
    promises.map((promise) => ({ acceptor, promise })),
  );
  const highest = Math.max(0, ...reports.map(({ promise }) => promise.vote?.ballot ?? 0));
  const said = saidIn(protocol, after);
  const lower = Array.from({ length: vote.ballot - 1 }, (_, index) => index + 1);
  const cells = new Map<string, CellMark>();
  for (const { acceptor } of reports)
    for (const ballot of lower) cells.set(cellKey(acceptor, ballot), 'counted');
  for (const { acceptor, promise } of reports)
    if (promise.vote !== null && promise.vote.ballot === highest)
      cells.set(cellKey(acceptor, highest), 'deciding');
  // Of a register what is not passed over must be in the new value, and so must be what that is made from.
  const unsafe = new Set(
    protocol.profile === 'register'
      ? ballotsBetween(vote).filter((ballot) => !isPassedOver(said, ballot))
      : lower.filter((ballot) => !noneOtherChoosableAt(said, ballot, vote.value)),
  );
  return { cells, unsafe, note: noteOfAccept(reports, highest, vote, unsafe, names) };
}

function noteOfAccept(
  reports: readonly { readonly acceptor: number; readonly promise: PromiseMessage }[],
  highest: number,
  vote: Vote,
  unsafe: ReadonlySet<number>,
  names: Names,
): string {
  const who = [...new Set(reports.map(({ acceptor }) => names.acceptor(acceptor)))].join(', ');
  const value = names.value(vote.value);
  const deciding =
    reports.find(({ promise }) => promise.vote?.ballot === highest)?.promise.vote ?? null;
  const heard =
    who === ''
      ? 'No promise was counted.'
      : `Counted: the promises of ${who}. ${deciding === null ? `They report no vote: ${names === REGISTER_NAMES ? 'the new value is made from v0' : 'any value may be proposed'}.` : `The highest vote that they report is ${showVote(deciding, names)}.`}`;
  const isSafe =
    unsafe.size === 0
      ? `${value} is safe in ballot ${names.ballot(vote.ballot)}.`
      : `${value} is not safe: in ballot ${[...unsafe].map(names.ballot).join(', ')} another value was chosen, or still can be.`;
  return `${heard} ${isSafe}`;
}

function ofPromise(
  { before, after }: Moment,
  acceptor: number,
  ballot: number,
  names: Names,
): Focus {
  const history = before.acceptors[acceptor]!.history;
  const said = after.acceptors[acceptor]!.history.promises.filter(
    (promise) => promise.ballot === ballot,
  );
  const fresh =
    said.find(
      (promise) =>
        !history.promises.some(
          (known) => known.ballot === ballot && sameVote(known.vote, promise.vote),
        ),
    ) ?? said.at(-1);
  if (fresh === undefined) return NO_FOCUS;
  const real = highestVoteBelow(history, ballot);
  const cells = new Map<string, CellMark>();
  if (fresh.vote !== null) cells.set(cellKey(acceptor, fresh.vote.ballot), 'deciding');
  const isTrue = sameVote(real, fresh.vote);
  if (!isTrue && real !== null) cells.set(cellKey(acceptor, real.ballot), 'wrong');
  const truth = real === null ? 'it has no vote' : `its highest vote is ${showVote(real, names)}`;
  const note = `${names.acceptor(acceptor)} ${isTrue ? 'says what the table shows:' : `reports ${showVote(fresh.vote, names)}, but`} below ballot ${names.ballot(ballot)} ${truth}.`;
  return { cells, unsafe: new Set(), note };
}
