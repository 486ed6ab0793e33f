/** node:dns without a server. Every name has one address, and no other record. */

import dns from 'node:dns';
import { isIP } from 'node:net';
import { codedError } from '../failures.js';
import { replaceFunctions } from '../replace.js';
import { current } from '../start.js';
import { nameOf, resolveName } from './addresses.js';

type Callback = (error: unknown, ...results: unknown[]) => void;

const TTL_SECONDS = 60;

function lookUp(name: string, given?: unknown): object {
  const options = (
    typeof given === 'number' ? { family: given } : Object(given)
  ) as dns.LookupOptions;
  const address = resolveName(
    name || '',
    options.family === 6 || options.family === 'IPv6' ? 6 : 4,
  );
  const found = { address, family: isIP(address) };
  return options.all === true ? [found] : found;
}

const lookUpService = (address: string, port: number): object => ({
  hostname: address === resolveName('localhost') ? 'localhost' : nameOf(address),
  service: String(port),
});

/** `detail` is the type of record for `resolve`, and the options for `resolve4`. */
function query(method: string, name: string, detail: unknown): Promise<unknown> {
  if (method === 'reverse') return Promise.resolve([nameOf(name)]);
  const wantsAddress =
    method === 'resolve4' ||
    (method === 'resolve' && (typeof detail !== 'string' || detail === 'A'));
  if (!wantsAddress) return Promise.reject(codedError('ENODATA', `${method} ENODATA ${name}`));
  const address = resolveName(name);
  const wantsTtl = (Object(detail) as Partial<dns.ResolveOptions>).ttl === true;
  return Promise.resolve([wantsTtl ? { address, ttl: TTL_SECONDS } : address]);
}

/** The callback gets the fields of an object as its arguments, but a list whole. */
function answer(callback: Callback, found: object): void {
  const results: unknown[] = Array.isArray(found) ? [found] : Object.values(found);
  current().soon(() => callback(null, ...results));
}

export function replaceDns(): void {
  replaceFunctions(dns, {
    lookup: (name: string, options: unknown, callback = options as Callback) =>
      answer(callback, lookUp(name, options)),
    lookupService: (address: string, port: number, callback: Callback) =>
      answer(callback, lookUpService(address, port)),
  });
  replaceFunctions(dns.promises, {
    lookup: (name: string, options: unknown) => Promise.resolve(lookUp(name, options)),
    lookupService: (address: string, port: number) => Promise.resolve(lookUpService(address, port)),
  });
  for (const method of Object.keys(dns).filter((key) => /^(resolve|reverse)/.test(key))) {
    const promised = (name: string, detail: unknown): Promise<unknown> =>
      query(method, name, detail);
    const withCallback = (name: string, ...rest: unknown[]): void => {
      const callback = rest.at(-1) as Callback;
      query(method, name, rest[0]).then((result) => callback(null, result), callback);
    };
    for (const owner of [dns, dns.Resolver.prototype]) Reflect.set(owner, method, withCallback);
    for (const owner of [dns.promises, dns.promises.Resolver.prototype])
      Reflect.set(owner, method, promised);
  }
}
