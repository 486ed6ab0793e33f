/** What is measured: the same spaces of states on every machine, with the counts that TLC and others agree on. */

/** A cluster to explore. Symmetry `full`: up to renaming of acceptors and of values. */
export interface Bounds {
  readonly acceptors: number;
  readonly ballots: number;
  /** Of a log; absent: one decision. The values are those of each slot. */
  readonly slots?: number;
  /** One value that changes: then it does not matter how many there are. */
  readonly isRegister?: true;
  readonly values: number;
  readonly symmetry: 'none' | 'full';
  /** Distinct states. */
  readonly states: number;
  /** Part of the time of the fastest peer in which we want to be done. */
  readonly goal?: number;
}

const bounds = (
  acceptors: number,
  ballots: number,
  symmetry: Bounds['symmetry'],
  states: number,
  goal?: number,
): Bounds => ({ acceptors, ballots, values: 2, symmetry, states, ...(goal && { goal }) });

export const YARDSTICK: readonly Bounds[] = [
  bounds(4, 3, 'none', 2_135_473, 0.5),
  bounds(3, 4, 'none', 8_220_065, 0.25),
  bounds(3, 4, 'full', 710_709, 1),
  bounds(5, 3, 'full', 2_088_565, 0.4),
  { ...bounds(3, 3, 'full', 12_049_737, 0.5), slots: 2 },
  { ...bounds(3, 4, 'none', 3_480_673, 1), isRegister: true },
  { ...bounds(5, 3, 'full', 1_988_593, 1), isRegister: true },
];

/** Where we are alone: no peer comes to an end in the memory that people have. */
export const FAR: readonly Bounds[] = [
  bounds(3, 5, 'full', 29_730_227),
  bounds(5, 4, 'full', 1_001_028_437),
];

/** Long enough to show what a second thread is worth; peers would take minutes. */
export const LONG: Bounds = { ...bounds(5, 3, 'none', 196_430_945), isRegister: true };

/** Seconds, not minutes: is everything there, and does it count right? */
export const QUICK: readonly Bounds[] = [
  bounds(3, 3, 'none', 185_369),
  bounds(3, 3, 'full', 17_153),
  { ...bounds(3, 2, 'full', 30_261), slots: 2 },
  { ...bounds(3, 3, 'none', 78_425), isRegister: true },
];

/** `A4-B3-V2-none`, of a log `A3-B3-S2-V2-full`, of a register `A3-B4-register-none`: how options and result files call it. */
export const boundsId = ({
  acceptors,
  ballots,
  slots,
  isRegister,
  values,
  symmetry,
}: Bounds): string =>
  `A${acceptors}-B${ballots}-${slots === undefined ? '' : `S${slots}-`}${isRegister ? 'register' : `V${values}`}-${symmetry}`;

/** States on the longest shortest run, as TLC counts depth: in the deepest state every message was sent once. */
export const depthOf = ({ acceptors, ballots, slots = 1 }: Bounds): number =>
  (1 + slots) * ballots * (acceptors + 1) + 1;

/** Actions on the shortest run by which the acceptor of the blog post (mutant A1) breaks agreement. */
export const A1_ACTIONS = 17;
