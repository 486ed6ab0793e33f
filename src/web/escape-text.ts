/** Keeps direction overrides in the user's files from reordering what the page shows. */

import type { VNode } from 'preact';
import { escapeControls } from '../trace/parse/show.js';

const TEXT_PROPS = ['title', 'label', 'aria-label'];

/** Preact calls this hook for every element, so that no view can forget to escape its text. */
export function escapeTextOf(element: VNode): void {
  const node = element as { props: string | number | Record<string, unknown> };
  // A text node holds its text in place of the props.
  if (typeof node.props === 'string') node.props = escapeControls(node.props);
  else if (typeof node.props === 'object')
    for (const name of TEXT_PROPS) {
      const text = node.props[name];
      if (typeof text === 'string') node.props[name] = escapeControls(text);
    }
}
