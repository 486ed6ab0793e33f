/** Explains the marks that are on the screen, in the free corner beside the acceptors. */

import type { KeyEntry } from './key.js';
import type { Box } from './layout.js';

export const KeyView = ({ entries, box }: { readonly entries: KeyEntry[]; readonly box: Box }) => (
  // The nodes and cells describe themselves to screen readers.
  <div class="picture-key" style={{ width: `${box.width}em` }} aria-hidden="true">
    {entries.map(({ mark, text }) => (
      <span key={mark}>
        <i class={`sample-${mark}`} />
        {text}
      </span>
    ))}
  </div>
);
