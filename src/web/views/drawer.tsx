/**
 * A drawer that overlays the main screen. The drawer takes the keyboard focus when it opens, and
 * returns the focus to the previous element when it closes. Escape closes it.
 */

import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';

export function Drawer({
  title,
  close,
  children,
}: {
  readonly title: string;
  readonly close: () => void;
  readonly children: ComponentChildren;
}) {
  const drawerElement = useRef<HTMLElement>(null);
  useEffect(() => {
    const previouslyFocusedElement = document.activeElement;
    drawerElement.current!.focus();
    return () =>
      previouslyFocusedElement instanceof HTMLElement
        ? previouslyFocusedElement.focus()
        : undefined;
  }, []);
  useLayoutEffect(() => {
    const closeOnEscape = (event: KeyboardEvent): void => {
      if (event.key !== 'Escape') return;
      // The same key press must not also end presentation mode.
      event.stopPropagation();
      close();
    };
    addEventListener('keydown', closeOnEscape, true);
    return () => removeEventListener('keydown', closeOnEscape, true);
  });
  return (
    <aside class="drawer" aria-label={title} ref={drawerElement} tabIndex={-1}>
      <div class="panel-head">
        <h2>{title}</h2>
        <button type="button" onClick={close}>
          Close
        </button>
      </div>
      {children}
    </aside>
  );
}
