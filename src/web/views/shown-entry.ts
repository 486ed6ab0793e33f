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
export function useViewFlag(
  name: keyof ViewFlags,
  initial: boolean,
): readonly [boolean, (isOn: boolean) => void] {
  const [flags, setFlags] = useContext(ViewFlagsContext);
  return [flags[name] ?? initial, (isOn) => setFlags({ ...flags, [name]: isOn })];
}
