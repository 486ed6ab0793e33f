/**
 * Hooks that connect the page to the browser: the address and history, the keyboard, dropped files and
 * presentation mode.
 */

import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type HistoryEntry, type ViewFlags, addressOf, entryOf } from './views/history-entry.js';
import { commandForKey, type KeyCommand } from './views/keys.js';
import type { PageState } from './views/page-state.js';
import { shownAddress } from './views/shown-entry.js';
import { hasUrlFlag } from './views/url-flag.js';

/** Returns what the page saved in the current history entry, or null if a link opened it. */
export const savedEntry = (): HistoryEntry | null =>
  (history.state as Partial<HistoryEntry> | null)?.state ? (history.state as HistoryEntry) : null;

const HISTORY_RETRY_MS = 500;

/** If the history changes too often, Safari throws and Chromium ignores the change. */
function writeHistory(method: 'pushState' | 'replaceState', entry: unknown, url?: string): void {
  try {
    history[method](entry, '', url);
  } catch (error) {
    if ((error as Error).name !== 'SecurityError') throw error;
  }
}

/** Makes the current screen the target of Back. */
export const keepInHistory = (): void => writeHistory('pushState', history.state);

/** Writes the state to the address and the history entry. Pass null while a file is being read. */
export function useHistorySync(
  state: PageState | null,
  isLabOpen: boolean,
  viewFlags: ViewFlags,
  isPresenting: boolean,
): void {
  useLayoutEffect(() => {
    if (state === null) return undefined;
    const address = `#${addressOf(state)}${isPresenting ? '&present' : ''}`;
    shownAddress.hash = address;
    // If a view cannot draw this state, the page is unmounted first, and the entry keeps the last one.
    let isShown = true;
    const write = (): void => {
      if (!isShown) return;
      const before: unknown = history.state;
      writeHistory('replaceState', { ...entryOf(state), isLabOpen, viewFlags }, address);
      if (history.state === before) setTimeout(write, HISTORY_RETRY_MS);
    };
    queueMicrotask(write);
    return () => {
      isShown = false;
    };
  }, [state, isLabOpen, viewFlags, isPresenting]);
}

/** Registers one window listener that always calls the handler of the latest render. */
export function useListener<K extends keyof WindowEventMap>(
  kind: K,
  handler: (event: WindowEventMap[K]) => void,
): void {
  const latestHandler = useRef(handler);
  latestHandler.current = handler;
  // A layout effect registers before the first paint, so early key presses are not lost.
  useLayoutEffect(() => {
    const listener = (event: WindowEventMap[K]): void => latestHandler.current(event);
    addEventListener(kind, listener);
    return () => removeEventListener(kind, listener);
  }, []);
}

/** Whoever presses one of these keys operates the controls by keyboard. */
const FOCUS_KEYS = ['Tab', 'Enter', 'ArrowUp', 'ArrowDown'];

export function useKeyCommands(handler: (command: KeyCommand, isKeyRepeat: boolean) => void): void {
  // The browser's `:focus-visible` cannot tell this, because any key press turns it on.
  const isFocusClicked = useRef(false);
  useListener('pointerdown', () => (isFocusClicked.current = true));
  useListener('keyup', ({ key }) => {
    if (FOCUS_KEYS.includes(key)) isFocusClicked.current = false;
  });
  useListener('keydown', (event) => {
    const { tagName, type, id } = event.target as HTMLInputElement;
    // The lesson list keeps the focus, but must not take a shortcut as the first letter of an entry.
    const focusedTag = id === 'lesson-list' ? 'BUTTON' : tagName;
    const command = commandForKey(
      event,
      type === 'range' ? 'RANGE' : focusedTag,
      isFocusClicked.current,
    );
    if (command === null) return;
    event.preventDefault();
    // On a blank screen, any shortcut only brings the picture back.
    handler(document.documentElement.classList.contains('blank') ? 'blank' : command, event.repeat);
  });
}

/** Accepts files that are dropped anywhere on the page. */
export function useFileDrop(onFiles: (files: readonly File[]) => void): void {
  useListener('dragover', (event) => event.preventDefault());
  useListener('drop', (event) => {
    event.preventDefault();
    onFiles([...(event.dataTransfer?.files ?? [])]);
  });
}

/**
 * Returns the presentation mode flag and its setter. The mode sets the `present` class on the root
 * element and requests full screen.
 */
export function usePresenting(): readonly [boolean, (isPresenting: boolean) => void] {
  const [isPresenting, setPresenting] = useState(() => hasUrlFlag('present'));
  useEffect(() => {
    document.documentElement.classList.toggle('present', isPresenting);
    document.documentElement.classList.remove('blank');
    // Dispatch a resize event so that the timeline diagram measures its size again.
    dispatchEvent(new Event('resize'));
  }, [isPresenting]);
  useEffect(() => {
    // The browser consumes the Escape key that leaves full screen, so watch `fullscreenchange`
    // instead.
    const onChange = (): void =>
      document.fullscreenElement === null ? setPresenting(false) : undefined;
    document.addEventListener('fullscreenchange', onChange);
    return () => document.removeEventListener('fullscreenchange', onChange);
  }, []);
  return [
    isPresenting,
    (shouldPresent) => {
      setPresenting(shouldPresent);
      // Full screen needs a user gesture and may be denied in an iframe. A denial is ignored,
      // because presentation mode also works in a window.
      if (shouldPresent && navigator.userActivation.isActive)
        document.documentElement.requestFullscreen().catch(() => undefined);
      else if (!shouldPresent && document.fullscreenElement !== null)
        void document.exitFullscreen();
    },
  ];
}

/** Toggles a blank screen in presentation mode, so that the audience looks at the lecturer. */
export const toggleBlankScreen = (): unknown =>
  document.documentElement.classList.contains('present') &&
  document.documentElement.classList.toggle('blank');
