/** Works out which address in the leaders' log files belongs to which acceptor's log file. */

import { matchReplies, requiredReport } from './matching.js';
import type { AcceptorLog, LeaderLog } from './types.js';

/** All pairings are tried, so beyond this many addresses only the logged addresses are used. */
const MAX_UNCLAIMED_ADDRESSES = 7;

/** How well acceptors' log files fit the replies from the addresses that they are paired with. */
interface Fit {
  /** The number of replies that answer a logged promise. */
  readonly answers: number;
  /** The number of replies that omit a logged vote. */
  readonly contradictions: number;
}

interface Pairing extends Fit {
  readonly addresses: readonly (string | undefined)[];
}

export interface Addresses {
  readonly addressByNode: ReadonlyMap<string, string>;
  /** True if another pairing explains more replies, but shows more violations. */
  readonly isDoubtful: boolean;
}

const byAnswers = (a: Fit, b: Fit): number =>
  b.answers - a.answers || a.contradictions - b.contradictions;

/** One dropped line must not tip the choice toward a pairing that invents a violation. */
const byCautiousFit = (a: Fit, b: Fit): number =>
  b.answers - b.contradictions - (a.answers - a.contradictions) ||
  a.contradictions - b.contradictions;

/**
 * Returns the address of each acceptor that has one. Acceptors whose log files do not state their
 * address get the pairing that fits the replies best.
 */
export function assignAddresses(
  acceptors: ReadonlyMap<string, AcceptorLog>,
  senders: ReadonlySet<string>,
  leaderLogs: readonly LeaderLog[],
): Addresses {
  const addressByNode = new Map<string, string>();
  const unclaimedAddresses = new Set(senders);
  for (const [node, { address }] of acceptors)
    if (address !== undefined && unclaimedAddresses.delete(address))
      addressByNode.set(node, address);
  const unknownNodes = [...acceptors].filter(([, { address }]) => address === undefined);
  if (Math.max(unclaimedAddresses.size, unknownNodes.length) > MAX_UNCLAIMED_ADDRESSES)
    return { addressByNode, isDoubtful: unknownNodes.length > 0 };
  const candidates = [...unclaimedAddresses].sort();
  const fits = unknownNodes.map(
    ([, log]) => new Map(candidates.map((address) => [address, fitOf(log, address, leaderLogs)])),
  );
  const pairings = allPairings(fits, candidates);
  const { addresses, contradictions } = pairings.sort(byCautiousFit)[0]!;
  for (const [index, address] of addresses.entries())
    if (address !== undefined) addressByNode.set(unknownNodes[index]![0], address);
  return {
    addressByNode,
    isDoubtful: pairings.sort(byAnswers)[0]!.contradictions > contradictions,
  };
}

function fitOf(acceptor: AcceptorLog, address: string, leaderLogs: readonly LeaderLog[]): Fit {
  let [answers, contradictions] = [0, 0];
  for (const [ballot, { reported }] of matchReplies(leaderLogs, address, acceptor)) {
    if (acceptor.promises.has(ballot)) answers++;
    if (reported < requiredReport(acceptor, ballot)) contradictions++;
  }
  return { answers, contradictions };
}

const NO_FIT: Fit = { answers: 0, contradictions: 0 };

/** `fits` has one entry per node. A node goes without an address only if there are too few. */
function allPairings(
  fits: readonly ReadonlyMap<string, Fit>[],
  addresses: readonly string[],
): Pairing[] {
  const [fitByAddress, ...otherFits] = fits;
  if (fitByAddress === undefined) return [{ ...NO_FIT, addresses: [] }];
  const choices = addresses.length < fits.length ? [...addresses, undefined] : addresses;
  return choices.flatMap((address) => {
    const fit = address === undefined ? NO_FIT : fitByAddress.get(address)!;
    const otherAddresses = addresses.filter((other) => other !== address);
    return allPairings(otherFits, otherAddresses).map((rest) => ({
      answers: fit.answers + rest.answers,
      contradictions: fit.contradictions + rest.contradictions,
      addresses: [address, ...rest.addresses],
    }));
  });
}
