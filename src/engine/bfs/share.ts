/** Which part of a search a state belongs to. */
import type { Layout } from '../space/layout.js';
import { hashPair } from './visited-segment.js';
import type { Allocate } from './visited.js';

export interface Share {
  readonly id: number;
  readonly of: number;
  readonly allocate?: Allocate;
  /** Hands a state over to another part. */
  readonly post?: (owner: number, keys: Uint32Array, at: number) => void;
}

/**
 * The bits of a state's first word that say whose it is: what was sent, and the first acceptor. Most steps change neither, so that their
 * successors stay with their part, and in its memory of late ones. Many parts need all bits to get equal shares.
 */
export const owningBits = ({ word, shift }: Layout, parts: number): number =>
  parts <= 4 && word[1] === 0 ? (1 << shift[1]!) - 1 : -1;

export const ownerOf = (owning: number, parts: number): number =>
  Math.imul(hashPair(owning, 0) & 0xffff, parts) >>> 16;
