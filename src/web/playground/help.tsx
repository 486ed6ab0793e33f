/** The help panel, which lists the keyboard shortcuts and explains the diagram's glyphs. */

import { PLAIN_NAMES } from '../../../model/types.js';
import { Glyph } from '../diagram/glyph.js';
import type { GlyphShape } from '../playback/playback.js';
import { KEY_BINDINGS } from '../views/keys.js';

const GLYPH_LEGEND: readonly (readonly [shape: GlyphShape, meaning: string])[] = [
  ['prepare', 'A leader sends a prepare. The number is the ballot.'],
  [
    'promise',
    'An acceptor promises a ballot. The bar marks its promise to reject lower ballots. A ' +
      'red line points to any vote that violates the promise.',
  ],
  ['accept', 'A leader sends an accept, which proposes the value shown.'],
  ['vote', 'An acceptor votes for the value shown.'],
  ['refusal', 'An acceptor rejects (refuses) a request with a nack.'],
  ['loss', 'The network loses a message.'],
  ['crash', 'A node crashes.'],
  ['restart', 'A node restarts.'],
  ['cut', "A node's links are cut."],
  ['mend', "A node's links are mended."],
];

const LegendGlyph = ({ shape }: { readonly shape: GlyphShape }) => (
  <svg class="diagram" aria-hidden="true" viewBox="0 0 28 28">
    <Glyph
      row={{ shape, ballot: 2, value: shape === 'accept' || shape === 'vote' ? 0 : null }}
      x={14}
      y={14}
      names={PLAIN_NAMES}
    />
    {shape === 'promise' && <path class="fence" d="M3 29h22" />}
  </svg>
);

export const HelpView = () => (
  <section class="panel help" aria-labelledby="help-title">
    <h2 id="help-title">Keyboard shortcuts and symbols</h2>
    <div class="help-columns">
      <dl>
        {KEY_BINDINGS.map(({ key, description }) => [
          <dt>
            <kbd>{key === ' ' ? 'Space' : key.replace('Arrow', '')}</kbd>
          </dt>,
          <dd>{description}</dd>,
        ])}
        <dt>
          <kbd>1</kbd> to <kbd>9</kbd>
        </dt>
        <dd>Pick the answer or step with that number</dd>
      </dl>
      <dl class="signs">
        {GLYPH_LEGEND.map(([shape, meaning]) => [
          <dt>
            <LegendGlyph shape={shape} />
          </dt>,
          <dd>{meaning}</dd>,
        ])}
      </dl>
    </div>
    <p>
      In the picture, an acceptor's disc holds its vote, and its black badge the ballot that it has
      promised. A leader's dots count its replies towards a quorum. In the table, a dashed cell can
      still get a vote, and a hatched one cannot, because the acceptor has moved on to a higher
      ballot.
    </p>
    <p>A lost message can be resent, and a delivered message can arrive again.</p>
  </section>
);
