/**
 * A drawer that overlays the main screen. The drawer takes the keyboard focus when it opens, and
 * returns the focus to the previous element when it closes.
 */

import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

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
