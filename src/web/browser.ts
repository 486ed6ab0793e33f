/** What the page has of the browser: its address, its keys, its clock, and files that are dropped on it. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Flow } from './views/flow.js';
import { linkOf } from './views/flow.js';
import { commandOf } from './views/keys.js';
import type { KeyCommand } from './views/keys.js';
import type { Command, PageState } from './views/page-state.js';
import { lengthOf } from './views/page-state.js';

/** `#present`, alone or with anything else: for a projector, or for a frame in somebody's page. `play` begins to play at once. */
export const isLinked = (flag: 'present' | 'play', hash = location.hash): boolean =>
  new URLSearchParams(hash.slice(1)).has(flag);

/** Keeps the address the same as the state; `follow` is told of an address that somebody else set. */
export function useAddress(
  state: PageState,
  flow: Flow,
  isPresenting: boolean,
  follow: (hash: string) => void,
): void {
  const words = linkOf(state, flow);
  const link = words === null ? null : `${words}${isPresenting ? '&present' : ''}`;
  useEffect(() => {
    if (link !== null && location.hash.slice(1) !== link)
      history.replaceState(null, '', `#${link}`);
  }, [link]);
  // By now the page may have written its own over it.
  useListener('hashchange', ({ newURL }) => follow(new URL(newURL).hash));
}

/** The newest handler is called, and the listener stays the same. */
function useListener<K extends keyof WindowEventMap>(
  kind: K,
  handle: (event: WindowEventMap[K]) => void,
): void {
  const newest = useRef(handle);
  newest.current = handle;
  // At once: a key that comes before the first picture is lost otherwise.
  useLayoutEffect(() => {
    const listener = (event: WindowEventMap[K]): void => newest.current(event);
    addEventListener(kind, listener);
    return () => removeEventListener(kind, listener);
  }, []);
}

export function useKeys(handle: (command: KeyCommand, isHeld: boolean) => void): void {
  useListener('keydown', (event) => {
    const command = commandOf(event, (event.target as Element).tagName);
    if (command === null) return;
    event.preventDefault();
    handle(command, event.repeat);
  });
}

/** Files may be dropped anywhere. */
export function useDrop(take: (files: readonly File[]) => void): void {
  useListener('dragover', (event) => event.preventDefault());
  useListener('drop', (event) => {
    event.preventDefault();
    take([...(event.dataTransfer?.files ?? [])]);
  });
}

/** Whether the page is presented: then the root has a class, by which the styles know, and the page the whole screen, if it may. */
export function usePresenting(): readonly [boolean, (isPresenting: boolean) => void] {
  const [isPresenting, present] = useState(() => isLinked('present'));
  useEffect(() => {
    document.documentElement.classList.toggle('present', isPresenting);
    document.documentElement.classList.remove('blank');
    // The run is measured again.
    dispatchEvent(new Event('resize'));
  }, [isPresenting]);
  useEffect(() => {
    // Escape ends the whole screen before the page hears of it.
    const onChange = (): void => (document.fullscreenElement === null ? present(false) : undefined);
    document.addEventListener('fullscreenchange', onChange);
    return () => document.removeEventListener('fullscreenchange', onChange);
  }, []);
  return [
    isPresenting,
    (next) => {
      present(next);
      // Only a person can ask for it; a frame may not have it, and nobody needs it.
      if (next && navigator.userActivation.isActive)
        document.documentElement.requestFullscreen().catch(() => undefined);
      else if (!next && document.fullscreenElement !== null) void document.exitFullscreen();
    },
  ];
}

/** Hides the picture of a projector, so that all look at the lecturer, and shows it again. */
export const blank = (): unknown =>
  document.documentElement.classList.contains('present') &&
  document.documentElement.classList.toggle('blank');

/** Between two steps that are played. */
const PACE = 1700;

/** Plays the run. It stops at the question, so that there is time to think, and goes on when it is told to. */
export function usePlaying(
  state: PageState,
  { next }: Flow,
  dispatch: (command: Command) => void,
): readonly [boolean, (isPlaying: boolean) => void] {
  const [isPlaying, play] = useState(() => isLinked('play'));
  const hasBegun = useRef(false);
  const { cursor } = state;
  const isOver = cursor === lengthOf(state);
  useEffect(() => {
    if (!isPlaying) {
      hasBegun.current = false;
      return undefined;
    }
    if (isOver || (next?.isStop === true && hasBegun.current)) {
      play(false);
      return undefined;
    }
    const timer = setTimeout(() => {
      hasBegun.current = true;
      dispatch({ kind: 'move', by: 1 });
    }, PACE);
    return () => clearTimeout(timer);
  }, [isPlaying, cursor, isOver, next?.isStop]);
  return [isPlaying, play];
}
