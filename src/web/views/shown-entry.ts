/** Gives the views access to the address and the history entry of the current screen. */

import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { ViewFlags } from './history-entry.js';

/** The screen's URL hash. `location.hash` lags behind it while the browser throttles the history. */
export const shownAddress = { hash: '' };

export const shownLocation = (): URL => new URL(shownAddress.hash, location.href);

export const ViewFlagsContext = createContext<readonly [ViewFlags, (flags: ViewFlags) => void]>([
  {},
  () => undefined,
]);

/** Works like `useState`, but keeps the value in the history entry. */
export function useViewFlag<Name extends keyof ViewFlags>(
  name: Name,
  initial: NonNullable<ViewFlags[Name]>,
): readonly [NonNullable<ViewFlags[Name]>, (value: ViewFlags[Name]) => void] {
  const [flags, setFlags] = useContext(ViewFlagsContext);
  return [flags[name] ?? initial, (value) => setFlags({ ...flags, [name]: value })];
}
