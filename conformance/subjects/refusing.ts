/** Safe acceptors that refuse requests, for a while or for ever. They test the progress checks. */

import type { AcceptorModule, Released } from '../../src/drive/adapter/module/module.js';
import type { DriveRequest } from '../../src/trace/wire/wire.js';

/** What the acceptor has been through since it last started. */
interface Uptime {
  readonly hasRestarted: boolean;
  /** The requests before the current one. */
  readonly requests: readonly DriveRequest[];
  readonly refusedRequests: readonly DriveRequest[];
  /** The number of requests since the last vote, or undefined before the first vote. */
  readonly requestsSinceVote: number | undefined;
}

export type RefusalPolicy = (request: DriveRequest, uptime: Uptime) => boolean;

const isVote = (released: Released): boolean =>
  [released].flat().some((reply) => reply && 'kind' in reply && reply.kind === 'accepted');

/** Wraps a synchronous acceptor so that it ignores the requests that `refuses` selects. */
export function refusing(module: AcceptorModule, refuses: RefusalPolicy): AcceptorModule {
  const usedDisks = new Set<string>();
  return {
    ...module,
    async createAcceptor(init) {
      const acceptor = await module.createAcceptor(init);
      const hasRestarted = usedDisks.has(init.dir);
      usedDisks.add(init.dir);
      const requests: DriveRequest[] = [];
      const refusedRequests: DriveRequest[] = [];
      let requestsSinceVote: number | undefined;
      const deliver = acceptor.deliver.bind(acceptor);
      acceptor.deliver = async (request) => {
        const uptime = { hasRestarted, requests, refusedRequests, requestsSinceVote };
        const isRefused = refuses(request, uptime);
        requests.push(request);
        if (isRefused) refusedRequests.push(request);
        const released = isRefused ? [] : await deliver(request);
        if (isVote(released)) requestsSinceVote = 0;
        else if (requestsSinceVote !== undefined) requestsSinceVote++;
        return released;
      };
      return acceptor;
    },
  };
}

const includes = (requests: readonly DriveRequest[], request: DriveRequest): boolean =>
  requests.some((other) => JSON.stringify(other) === JSON.stringify(request));

const holdsLease = ({ kind }: DriveRequest, { requestsSinceVote }: Uptime, length: number) =>
  kind === 'prepare' && (requestsSinceVote ?? length) < length;

export const PERMANENT_REFUSALS: Readonly<Record<string, RefusalPolicy>> = {
  everything: () => true,
  'every prepare': ({ kind }) => kind === 'prepare',
  'every accept': ({ kind }) => kind === 'accept',
  'everything after its first vote': (_, { requestsSinceVote }) => requestsSinceVote !== undefined,
  'every prepare after its first vote': (request, uptime) => holdsLease(request, uptime, Infinity),
  'every accept after its first vote': ({ kind }, { requestsSinceVote }) =>
    kind === 'accept' && requestsSinceVote !== undefined,
  'everything after a restart': (_, { hasRestarted }) => hasRestarted,
  'every accept after a restart': ({ kind }, { hasRestarted }) => kind === 'accept' && hasRestarted,
};

export const TEMPORARY_REFUSALS: Readonly<Record<string, RefusalPolicy>> = {
  'the first copy of each request': (request, { requests }) => !includes(requests, request),
  'the first 20 requests after each start': (_, { requests }) => requests.length < 20,
  'prepares for 20 requests after a vote': (request, uptime) => holdsLease(request, uptime, 20),
  'five prepares after a vote, and their copies for ever': (request, uptime) =>
    holdsLease(request, uptime, 5) || includes(uptime.refusedRequests, request),
  'the ballots up to two million after a restart': ({ ballot }, { hasRestarted }) =>
    hasRestarted && Number(ballot) <= 2_000_000,
  'a ballot more than one above all that it has seen': ({ ballot }, { requests }) =>
    Number(ballot) > Math.max(0, ...requests.map((request) => Number(request.ballot))) + 1,
};
