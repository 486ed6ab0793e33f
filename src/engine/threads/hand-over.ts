/** What one thread has searched, for several to go on from: a checkpoint that stays in memory. */
import type { Part } from '../bfs/part.js';
import type { Resumed, Search, Tally } from '../bfs/search.js';
import { copyWithTag } from '../space/layout.js';

export interface HandOver extends Resumed, Tally {
  /** With their tags. Where levels are kept, in their order. */
  readonly states: Uint32Array;
}

/** At the end of a level. */
export function handOver({ part, levels, findings }: Search): HandOver {
  const { words } = part;
  const states = new Uint32Array(new SharedArrayBuffer(part.stored * words * 4));
  let to = 0;
  part.forEachKept((keys, at, tag) => {
    copyWithTag(keys, at, states, to, words, tag);
    to += words;
  });
  return {
    states,
    levels: [...levels],
    findings: [...findings],
    counts: part.counts.slice(),
    degrees: part.degrees.slice(),
  };
}

/** Gives the part the states that are its own. */
export function takeOver({ states, levels, counts, degrees }: HandOver, part: Part): void {
  const last = levels.length - 1;
  part.makeRoom(levels);
  let at = 0;
  levels.forEach((count, level) => {
    for (const end = at + count * part.words; at < end; at += part.words)
      part.takeBack(states, at, last);
    if (part.levels.keeps || level === last) part.nextLevel(level);
  });
  if (!part.isFirst) return;
  part.counts.set(counts);
  part.degrees.set(degrees);
}
