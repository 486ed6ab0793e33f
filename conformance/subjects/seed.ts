/**
 * The acceptor from a widely copied blog post, unchanged, wrapped for the driver protocol. Its
 * promised and accepted ballots start at 0, its refusals carry no ballot, and a vote does not raise
 * its promise. It can be imported as a module or run as an adapter.
 */

import type { AcceptorModule, LocalAcceptor } from '../../src/drive/adapter/module/module.js';
import { isEntryScript, serve } from '../../src/drive/adapter/module/serve.js';

class Acceptor {
  promisedNumber = 0;
  acceptedValue: unknown = null;
  acceptedNumber = 0;

  handlePrepare(proposalNumber: number) {
    if (proposalNumber > this.promisedNumber) {
      this.promisedNumber = proposalNumber;
      return {
        promise: true,
        acceptedValue: this.acceptedValue,
        acceptedNumber: this.acceptedNumber,
      };
    }
    return { promise: false };
  }

  handleAccept(proposalNumber: number, value: unknown) {
    if (proposalNumber >= this.promisedNumber) {
      this.acceptedValue = value;
      this.acceptedNumber = proposalNumber;
      return { accepted: true };
    }
    return { accepted: false };
  }
}

export const implementation = { name: "the blog post's acceptor", language: 'JavaScript' };

export function createAcceptor(): LocalAcceptor {
  const acceptor = new Acceptor();
  return {
    deliver(message) {
      const ballot = message.ballot as number;
      if (message.kind === 'prepare') {
        const { promise, acceptedValue, acceptedNumber } = acceptor.handlePrepare(ballot);
        if (!promise) return { kind: 'nack', ballot, of: 'prepare' };
        return {
          kind: 'promise',
          ballot,
          votes: acceptedNumber ? [{ ballot: acceptedNumber, value: acceptedValue }] : [],
        };
      }
      const { accepted } = acceptor.handleAccept(ballot, message.value);
      return accepted
        ? { kind: 'accepted', ballot, value: message.value }
        : { kind: 'nack', ballot, of: 'accept' };
    },
  };
}

if (isEntryScript(import.meta.url))
  await serve({ createAcceptor, implementation } satisfies AcceptorModule, 'seed');
