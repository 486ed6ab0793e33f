/** The styles of the diagram, shared by the page and the exported SVG figure. */
/** The colours of values and highlights, in the light and dark themes. */
export const DIAGRAM_COLOURS = `:root { --v0: #0b57d0; --v1: #a84a00; --v2: #6b2fa0; --v3: #00665c; \
--on: #fff; --now: #eaebee; }
@media (prefers-color-scheme: dark) { :root { --v0: #8ab8ff; --v1: #ffb27a; --v2: #d3a8ff; \
--v3: #6fd8c9; --on: #16171a; --now: #2e3036; } }`;

export const DIAGRAM_STYLE = `.diagram .now { fill: var(--now); }
.diagram .lane { stroke: var(--line); stroke-width: 2; }
.diagram .lane.leader { stroke-dasharray: 2 4; }
.diagram .fence { fill: none; stroke: var(--ink); stroke-width: 3; }
.diagram .fence.future { stroke: var(--dim); stroke-width: 1.4; stroke-dasharray: 2 3; }
.diagram .fence.wrong { stroke: var(--bad); stroke-width: 4; }
.diagram .arrow { fill: none; stroke: var(--dim); stroke-width: 1.4; stroke-linejoin: round; }
.diagram .arrow.future { stroke-dasharray: 2 4; }
.diagram .arrow.here { stroke: var(--link); stroke-width: 2.6; }
.diagram text { font: 700 13px system-ui, sans-serif; text-anchor: middle; fill: var(--ink); }
.diagram text.tight { font-size: 9px; letter-spacing: -.4px; }
.glyph circle, .glyph rect { stroke-width: 2.2; }
.glyph.ring circle { fill: var(--paper); stroke: var(--ink); }
.glyph.ring.prepare circle { stroke-dasharray: 3 2; }
.glyph.solid.v0 > :first-child { fill: var(--v0); stroke: var(--v0); }
.glyph.solid.v1 > :first-child { fill: var(--v1); stroke: var(--v1); }
.glyph.solid.v2 > :first-child { fill: var(--v2); stroke: var(--v2); }
.glyph.solid.v3 > :first-child { fill: var(--v3); stroke: var(--v3); }
.diagram .glyph.solid text { fill: var(--on); }
.glyph.refusal circle, .glyph.loss circle { fill: var(--paper); stroke: var(--dim); }
.glyph path { fill: none; stroke: var(--bad); stroke-width: 3; }
.glyph.icon path { fill: var(--paper); stroke: var(--ink); stroke-width: 1.8; }
.diagram .network { stroke: var(--odd); stroke-width: 2; stroke-dasharray: 6 4; }
.glyph.dot circle { fill: var(--dim); }
.diagram .glyph.crash circle { fill: var(--paper); stroke: none; }
.diagram .future .glyph:not(.crash) > :first-child { fill: var(--paper); stroke: var(--dim); stroke-width: 1.4; stroke-dasharray: 2 3; }
.diagram .future .glyph path { stroke: var(--dim); stroke-width: 1.4; }
.diagram .future .glyph.glyph text { fill: var(--dim); font-weight: 400; }
.diagram .paper { fill: var(--paper); }
.diagram .label { font-weight: 600; text-anchor: start; }
.diagram .small { font-weight: 400; font-size: 12px; fill: var(--dim); }
.diagram .outcome { font-size: 16px; }
.diagram .label.wrong, .diagram .is-wrong, .diagram .is-cause, .diagram .cause-band text { fill: var(--bad); }
.diagram .is-effect { fill: var(--odd); }
.diagram .cause-band rect { fill: var(--bad-soft); }
.diagram .cause-band .faulty { fill: var(--paper); stroke: var(--bad); stroke-width: 2.5; }
.diagram .cause-band text { font-size: 20px; }
.aside { position: absolute; visibility: hidden; }`;
