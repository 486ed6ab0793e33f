/** The menu that opens at a node or a message. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import type { RunAction } from '../run/run-action.js';
import type { Box, Field } from './layout.js';
import type { Menu } from './menus.js';

interface MenuViewProps {
  readonly title: string;
  readonly menu: Menu;
  readonly anchor: Box;
  readonly field: Field;
  readonly showsKeys: boolean;
  readonly takeStep: (action: RunAction) => void;
  readonly close: () => void;
}

export function MenuView({
  title,
  menu,
  anchor,
  field,
  showsKeys,
  takeStep,
  close,
}: MenuViewProps) {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => (element.current!.querySelector('button') ?? element.current!).focus(), []);
  const choose = (action: RunAction): void => {
    close();
    takeStep(action);
  };
  // Only a remote control's keys reach the page. The step that they take closes the menu.
  const onKeyDown = (event: KeyboardEvent): void => {
    if (![' ', 'PageDown', 'PageUp'].includes(event.key)) event.stopPropagation();
    const item = menu.items.find(({ key }) => showsKeys && String(key) === event.key);
    if (item !== undefined) choose(item.action);
    else if (event.key === 'Escape') close();
    else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault();
      const buttons = [...element.current!.querySelectorAll('button')];
      const index = buttons.findIndex((button) => button === document.activeElement);
      buttons.at((index + (event.key === 'ArrowDown' ? 1 : -1)) % buttons.length)?.focus();
    }
  };
  // Shifted by the same share of its own width, the menu stays within the field.
  const share = `${(100 * anchor.x) / field.width}%`;
  const side =
    anchor.y < field.height / 2
      ? { top: `${anchor.y + anchor.height / 2}em` }
      : { bottom: `${field.height - anchor.y + anchor.height / 2}em`, maxHeight: `${anchor.y}em` };
  return (
    <div
      class="action-menu"
      role="group"
      aria-label={`Actions for ${title}`}
      tabIndex={-1}
      style={{ left: share, translate: `-${share}`, ...side }}
      ref={element}
      onKeyDown={onKeyDown}
    >
      <strong>{title}</strong>
      {menu.items.map(({ label, action, key }) => (
        <button type="button" key={label} onClick={() => choose(action)}>
          {label}
          {showsKeys && typeof key === 'number' && <kbd aria-hidden="true">{key}</kbd>}
        </button>
      ))}
      {menu.notes.map(({ text, formula }) => (
        <p key={text} title={formula}>
          {text}
        </p>
      ))}
    </div>
  );
}
