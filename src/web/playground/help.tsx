/** The help panel, which lists the keyboard shortcuts and explains the diagram's glyphs. */
import { PLAIN_NAMES } from '../../../model/types.js';
import { Glyph } from '../diagram/glyph.js';
import { KEY_BINDINGS } from '../views/keys.js';
import type { GlyphShape } from '../playback/playback.js';

const GLYPH_LEGEND: readonly (readonly [shape: GlyphShape, meaning: string])[] = [
  ['prepare', 'a leader sends prepare; in it the ballot'],
  [
    'promise',
    'an acceptor promises the ballot; below it a fence, for no vote in a lower ' +
      'ballot may come after it: to one that does a red line leads down',
  ],
  ['accept', 'a leader sends accept; in it the value'],
  ['vote', 'an acceptor votes for the value'],
  ['refusal', 'an acceptor refuses'],
  ['loss', 'a message is lost on its way'],
  ['crash', 'an acceptor crashes, and restarts'],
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
    <h2 id="help-title">Keys and signs</h2>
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
        <dd>take the step with that number</dd>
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
      A cell of the ballot table reads <em>voted</em> (the value), <em>never</em> (the acceptor has
      gone past the ballot without a vote in it) or <em>open</em>. Messages are never used up: one
      that was lost can be sent again, one that was delivered can arrive again.
    </p>
  </section>
);
