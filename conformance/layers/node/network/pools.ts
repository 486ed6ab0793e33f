/**
 * The adapter reaches its own node directly, and the program through the simulated network. So a pool of
 * HTTP connections must keep theirs apart. Those to other nodes are alike, and may be shared.
 */

import type { RequestOptions } from 'node:http';
import { POOLS } from '../../../../src/schedule/pools.js';
import { clientWork, current, perStart } from '../start.js';
import { type Address, findNode, nameOf, resolveName } from './addresses.js';

export interface Dispatcher {
  dispatch(options: { readonly origin?: string | URL }, handler: unknown): boolean;
}

type Options = RequestOptions & { [IS_DIRECT]?: boolean };

const IS_DIRECT = Symbol('isDirect');
const HTTP_PORT = 80;

const callersByAddress = perStart(() => new Map<string, Set<'adapter' | 'program'>>());

/** Returns true if the request must stay out of the program's pool. */
function isDirect([name, port]: Address): boolean {
  const { host, sharesPools } = current();
  const caller = clientWork.getStore() === undefined ? 'program' : 'adapter';
  if (
    caller === 'adapter' &&
    findNode([port === 0 ? name : nameOf(resolveName(name)), port]) !== host.id
  )
    return false;
  const address = `${name}:${port}`;
  const callers = callersByAddress().get(address) ?? new Set();
  callersByAddress().set(address, callers.add(caller));
  // The run now depends on the pools, so its schedule must say how they were kept.
  if (callers.size > 1) host.choose(POOLS.name, [sharesPools ? POOLS.shared : POOLS.separate]);
  return caller === 'adapter' && !sharesPools;
}

const separated = perStart(() => new WeakSet<Dispatcher>());

/** For `fetch`. `findDirect` returns the dispatcher that takes the direct requests instead. */
export function separateDispatcher(dispatcher: Dispatcher, findDirect: () => Dispatcher): void {
  if (separated().has(dispatcher)) return;
  separated().add(dispatcher);
  const dispatch = dispatcher.dispatch.bind(dispatcher);
  dispatcher.dispatch = (options, handler) => {
    const url = URL.parse(options.origin ?? '');
    const host = url?.hostname.replace(/^\[(.*)\]$/, '$1');
    return url?.protocol === 'http:' && isDirect([host!, Number(url.port || HTTP_PORT)])
      ? findDirect().dispatch(options, handler)
      : dispatch(options, handler);
  };
}

/** For node:http, whose agents have a pool for each name. */
export function separateAgents(): void {
  const { prototype } = process.getBuiltinModule('node:http').Agent;
  const addRequest = Reflect.get(prototype, 'addRequest') as (...args: unknown[]) => void;
  const getName = Reflect.get(prototype, 'getName');
  Object.assign(prototype, {
    addRequest(request: unknown, options: Options | string, ...rest: unknown[]): void {
      const isMarked = typeof options === 'object' && isDirect(addressOf(options));
      addRequest.call(
        this,
        request,
        isMarked ? { ...options, [IS_DIRECT]: true } : options,
        ...rest,
      );
    },
    getName(options?: Options): string {
      return getName.call(this, options) + (options?.[IS_DIRECT] === true ? ':direct' : '');
    },
  });
}

const addressOf = ({ socketPath, host, port }: Options): Address =>
  socketPath ? [socketPath, 0] : [host ?? 'localhost', Number(port ?? HTTP_PORT)];
