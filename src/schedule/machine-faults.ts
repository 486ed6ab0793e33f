/** The faults of a real machine, which only programs meet, and how an action records them. */

import type { DriveCaps, StepFaults } from '../trace/wire/wire.js';

/** A power failure loses all that is `unsynced`, or only such `contents`, and keeps the files' names. */
export const POWER_LOSSES = ['unsynced', 'contents'] as const;

export type PowerLoss = (typeof POWER_LOSSES)[number];

export interface FaultyInput {
  readonly faults?: StepFaults;
  /** The action's crash is a power failure. Without this, a program's files keep every write. */
  readonly loses?: PowerLoss;
}

export type MachineFault = 'powerFailure' | 'kill' | keyof StepFaults;

/** What a fault has done beyond delaying or losing a message. Each kind has its own fix. */
export type Damage = 'lostWrite' | 'earlyReply' | 'tornFile' | 'race';

export interface MetFault {
  readonly fault: MachineFault;
  readonly text: string;
  readonly damage?: Damage;
  /** Set if no milder fault in this one's place has failed. It is `shown` if shrinking has run to its end. */
  readonly need?: 'shown' | 'likely';
}

/** Any action of a schedule. Only an input or a crash has faults. */
interface Action extends FaultyInput {
  readonly do: string;
}

export const faultsOf = ({ faults }: Action): StepFaults | undefined => faults;

export const lossOf = ({ loses }: Action): PowerLoss | undefined => loses;

export const hasPowerFailure = (actions: readonly Action[]): boolean =>
  actions.some((action) => lossOf(action) !== undefined);

/** Omits a field that is undefined or empty. */
export function withFaults<Kind extends Action>(
  action: Kind,
  changes: { readonly [Name in keyof FaultyInput]?: FaultyInput[Name] | undefined },
): Kind {
  const { faults = {}, loses, ...rest } = { ...(action as Action), ...changes };
  const hasFaults = Object.keys(faults).length > 0;
  return { ...rest, ...(hasFaults && { faults }), ...(loses && { loses }) } as Kind;
}

/** Lists an action's faults, apart from a kill, which is a crash within a step. */
export const listFaults = (action: Action): MachineFault[] => [
  ...(lossOf(action) === undefined ? [] : ['powerFailure' as const]),
  ...(Object.keys(faultsOf(action) ?? {}) as (keyof StepFaults)[]),
];

export function withoutFault<Kind extends Action>(action: Kind, fault: MachineFault): Kind {
  if (fault === 'powerFailure') return withFaults(action, { loses: undefined });
  const others = Object.entries(faultsOf(action) ?? {}).filter(([kind]) => kind !== fault);
  return withFaults(action, { faults: Object.fromEntries(others) });
}

/** The capability with which an adapter rules a fault out, by setting it to false. */
export const DECLARATIONS: Readonly<Partial<Record<MachineFault, keyof DriveCaps>>> = {
  powerFailure: 'powerFailures',
  overlap: 'overlappingRequests',
};

export function isRuledOut(fault: MachineFault, caps: DriveCaps): boolean {
  const declaration = DECLARATIONS[fault];
  return declaration !== undefined && caps[declaration] === false;
}
