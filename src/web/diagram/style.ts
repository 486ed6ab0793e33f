/**
 * The complete style sheet of the teaching page, for light and dark themes and for screens from
 * phones to projectors.
 */

import { TRACE_SECTION_STYLE } from '../../report/html/html-style.js';
import { PALETTE } from '../../report/html/palette.js';
import { ALGORITHM_STYLE } from './style-algorithm.js';
import { CLUSTER_STYLE } from './style-cluster.js';
import { DIAGRAM_COLOURS } from './style-figure.js';
import { COMPONENT_STYLE } from './style-parts.js';
import { PICTURE_STYLE } from './style-picture.js';
import { PLAY_STYLE } from './style-play.js';
import { LAYOUT_STYLE } from './style-stage.js';

export const PAGE_STYLE = `${PALETTE}
${DIAGRAM_COLOURS}
/* Colour means a value, so the controls have none. */
#page { --link: var(--ink); }
* { box-sizing: border-box; }
body { margin: 0; background: var(--paper); color: var(--ink); font: 1rem/1.45 system-ui, sans-serif; }
h1 { margin: 0; }
h2 { font-size: 1.0625rem; margin: 0 0 .4rem; }
h3 { font-size: 1rem; margin: .3rem 0; }
p { margin: .3rem 0; overflow-wrap: anywhere; }
code, kbd { font-family: ui-monospace, monospace; font-size: .9em; overflow-wrap: anywhere; }
kbd { border: 1px solid var(--line); border-radius: .25rem; padding: 0 .3em; background: var(--soft); }
button, select, input, textarea { font: inherit; color: inherit; background: var(--paper); \
border: 1px solid var(--dim); border-radius: .5rem; padding: .1rem .7rem; min-height: 2rem; }
button, select { white-space: nowrap; }
button { cursor: pointer; }
button:hover:not(:disabled) { background: var(--now); }
button:disabled { color: var(--dim); border-color: var(--line); cursor: default; }
button[aria-pressed=true] { background: var(--now); border-color: var(--link); }
button.link { min-height: 0; padding: 0; border: 0; border-radius: 0; background: none; text-decoration: underline; }
select, input { max-width: 100%; }
input[type=checkbox] { min-height: 0; width: 1.1rem; height: 1.1rem; vertical-align: text-bottom; }
label { max-width: 100%; }
a { color: var(--link); }
:focus-visible { outline: 3px solid var(--link); outline-offset: 1px; }
.panel { border: 1px solid var(--line); border-radius: .6rem; padding: .6rem .8rem; background: var(--paper); min-width: 0; }
.panel-head { display: flex; flex-wrap: wrap; justify-content: space-between; gap: .3rem 1rem; align-items: baseline; }
.scroll { overflow: auto; }
.dim { color: var(--dim); }
.good-text { color: var(--good); }
.bad-text { color: var(--bad); font-weight: 600; }
.hidden { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
.notice { display: flex; gap: 1rem; align-items: center; justify-content: space-between; \
border: 2px solid var(--odd); background: var(--odd-soft); border-radius: .6rem; padding: .4rem .8rem; }
.halves { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 0 1.6rem; }
${COMPONENT_STYLE}
.report { overflow-wrap: anywhere;
${TRACE_SECTION_STYLE}
svg text, .said { font-family: ui-monospace, monospace; }
table { border-collapse: collapse; width: 100%; }
caption, th, td { text-align: left; vertical-align: top; padding: .25rem .6rem .25rem 0; \
font-weight: normal; border-bottom: 1px solid var(--line); }
}
@media (max-width: 62rem) { .halves { grid-template-columns: minmax(0, 1fr); } }
@media (max-width: 47.99rem) {
  .steps .what { font-size: .8125rem; line-height: 1.3; }
  .step button { gap: .25rem; padding: 0 0 0 .2rem; }
  .invariants { grid-template-columns: 1fr; }
}
${LAYOUT_STYLE}
${PICTURE_STYLE}
${PLAY_STYLE}
${CLUSTER_STYLE}
${ALGORITHM_STYLE}
@media print {
  html, body, #page, .stage, .scene, .figure, .play, .board, .picture, .side { display: block; height: auto; overflow: visible; contain: none; }
  button, header, .controls, .drawer, .notice { display: none; }
  .steps button { display: flex; }
  .field { height: 24em; print-color-adjust: exact; }
  .field > button, button.link { display: revert; }
  .table-panel { print-color-adjust: exact; }
  .cluster > .scroll { flex: none; }
  .stage .timeline { height: auto; overflow: visible; border: 0; }
}
`;
