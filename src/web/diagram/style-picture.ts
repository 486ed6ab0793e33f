/** The styles of the picture of a model run, and of the ballot table. Colour always means a value. */

import { LABEL_SHARE, REMARK_SHARE, TRAVEL_MS } from './dimensions.js';

export const PICTURE_STYLE = `
.v0 { --value: var(--v0); }
.v1 { --value: var(--v1); }
.v2 { --value: var(--v2); }
.v3 { --value: var(--v3); }
.field { position: relative; flex: 1 1 0; min-height: 12em; line-height: 1.2; }
.field.with-clients { min-height: 17em; }
.field > * { position: absolute; }
.wires { inset: 0; width: 100%; height: 100%; stroke: var(--line); stroke-width: 1.5; }
.wires .busy { stroke: var(--value, var(--ink)); stroke-width: 2.5; }
.row-label { left: 0; translate: 0 -50%; color: var(--dim); }
.compact .row-label, .compact .word { display: none; }
.field > button, .client { translate: -50% -50%; }
.field > button, .field > button:hover:not(:disabled) { padding: 0; border: 0; min-height: 0; background: none; color: inherit; }
.field > .leader, .field > .acceptor { z-index: 2; width: var(--disc); height: var(--disc); border-radius: 50%; }
.field > .leader { border-radius: 26%; }
.body { position: absolute; inset: 0; display: flex; flex-wrap: wrap; place-content: center; gap: .1em; \
border: .18em solid var(--value, var(--ink)); border-radius: inherit; background: var(--paper); font-weight: 700; }
.field > :hover > .body, .field > [aria-expanded=true] > .body { box-shadow: 0 0 0 .25em var(--line); }
.field > .faulty > .body { box-shadow: 0 0 0 .2em var(--paper), 0 0 0 .42em var(--bad); }
.body .name { max-width: 100%; overflow: hidden; text-overflow: ellipsis; font-size: calc(var(--disc) * .33); }
.leader .body { background: color-mix(in srgb, var(--value, var(--paper)) 12%, var(--paper)); }
.acceptor .name { position: absolute; top: calc(100% + .35em); max-width: 120%; font-size: 1.05em; }
.vote { padding: 0 .2em; border-radius: .3em; background: var(--value); color: var(--on); font-size: calc(var(--disc) * .22); }
.body:not(:has(.vote + .vote)) .vote { position: absolute; display: grid; place-items: center; \
border-radius: 50%; font-size: calc(var(--disc) * .42); inset: -.11em; }
.badge { position: absolute; top: -.5em; right: -.6em; min-width: 1.7em; padding: .1em .25em; border: .15em solid var(--paper); \
border-radius: 1em; background: var(--ink); color: var(--paper); font-weight: 700; text-align: center; }
.caption { position: absolute; left: calc(100% + 1em); bottom: 0; display: grid; gap: .15em; text-align: left; font-weight: 400; }
.caption .word { color: var(--dim); }
.caption b { color: var(--value); }
.compact .caption { left: calc(100% + .75em); top: .9em; bottom: auto; width: 3em; gap: 0; }
.pips { display: inline-flex; gap: .2em; vertical-align: -.08em; }
.compact .pips { flex-wrap: wrap; }
.pips i { width: .85em; height: .85em; border: .13em solid var(--dim); border-radius: 50%; }
.pips .received { border: 0; background: var(--value, var(--ink)); }
.pips .rejected, .acceptor:is(.crashed, .down) .body::after { border: 0; border-radius: 0; background: var(--bad); \
clip-path: polygon(0 18%, 18% 0, 50% 32%, 82% 0, 100% 18%, 68% 50%, 100% 82%, 82% 100%, 50% 68%, 18% 100%, 0 82%, 32% 50%); }
.acceptor:is(.crashed, .down) .body { border: .18em dashed var(--dim); background: var(--soft); }
.acceptor:is(.crashed, .down) .body::after { content: ''; position: absolute; inset: 22%; }
.acceptor.crashed .body::after { inset: -8% 62% 62% -8%; clip-path: polygon(70% 0, 10% 58%, 44% 58%, 30% 100%, 90% 40%, 56% 40%); }
.acceptor.down .vote { display: none !important; }

.field > .envelope { z-index: 1; min-width: var(--target); height: var(--target); display: grid; place-items: center; border-radius: 1em; }
.envelope .label { padding: .12em .6em; border: .12em solid var(--value, var(--ink)); border-radius: 1em; \
background: var(--value, var(--paper)); font-size: .92em; font-weight: 700; }
.envelope:is(.v0, .v1, .v2, .v3) .label { color: var(--on); }
.envelope .label::before { content: '↓ ' / ''; }
.envelope.upwards .label::before { content: '↑ ' / ''; }
.envelope.lost .label { border: .12em dashed var(--bad); background: var(--paper); color: var(--bad); text-decoration: line-through; }
.envelope .point:not([data-letter]) { width: .8em; height: .8em; border: .13em solid var(--dim); border-radius: 50%; \
background: var(--paper); }
.envelope .point[data-letter]::before { content: attr(data-letter); display: block; min-width: 1.4em; padding: 0 .15em; border-radius: 1em; \
background: var(--value); color: var(--on); font-size: .75em; font-weight: 700; line-height: 1.4; }
.envelope:is(:hover, [aria-expanded=true]):not(:disabled) { box-shadow: 0 0 0 .2em var(--line); }
.moving .envelope { transition: left ${TRAVEL_MS}ms ease-in, top ${TRAVEL_MS}ms ease-in; }
.moving .envelope.new { animation: leave ${TRAVEL_MS}ms ease-out; }
.moving .badge, .moving .vote { animation: pop .25s; }
.moving :is(.crashed, .down) .body { animation: shake .12s 4; }
@keyframes leave { from { left: var(--from-x); top: var(--from-y); } }
@keyframes pop { from { scale: .4; } }
@keyframes shake { 25% { rotate: -9deg; } 75% { rotate: 9deg; } }

.client { z-index: 2; width: max-content; }
.client .node, .learners .node { padding: .1em .7em; border: 2px solid var(--line); border-radius: .6em; background: var(--paper); \
font-size: .92em; line-height: 1.25; text-align: center; }
.client .node-name { font-size: 1em; }
.client .fact, .learners :is(.fact, .fault, .node-name) { display: inline-block; margin: 0 .3em; }
.learners { display: flex; justify-content: center; gap: .5em; margin-top: .3em; }
.learners .node { flex: 0 1 50%; }
.learners .node.faulty { border-color: var(--bad); }

.action-menu { z-index: 4; display: grid; gap: .15em; width: max-content; max-width: min(100%, 19em); max-height: 16em; overflow: auto; \
padding: .4em; border: 1px solid var(--line); border-radius: .6em; background: var(--paper); box-shadow: 0 .3em 1.2em #0003; }
.action-menu > * { margin: 0; padding: .15em .5em; }
.action-menu button { display: flex; align-items: center; justify-content: space-between; gap: 1.5em; min-height: max(24px, 2em); border: 0; }
.action-menu p { color: var(--dim); font-size: .875em; }
.action-menu :focus-visible { outline-offset: -2px; outline-width: 2px; }

.table-panel { --row: 2.9em; flex: none; }
.table-panel.many { --row: 1.7em; }
.ballots { width: 100%; table-layout: fixed; border-collapse: separate; border-spacing: 0 .3em; line-height: 1.15; }
.of-ballots { width: ${LABEL_SHARE * 100}%; }
.of-remarks { width: ${REMARK_SHARE * 100}%; }
.ballots :is(th, td) { padding: 0; }
.column-name { display: block; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.ballots tbody tr { height: var(--row); }
.ballots tbody :is(th, td) { background: color-mix(in srgb, var(--value, var(--dim)) 9%, var(--paper)); }
.ballots tbody th { border-radius: .7em 0 0 .7em; font-weight: 400; overflow-wrap: anywhere; }
.ballots .remark { padding-right: .7em; border-radius: 0 .7em .7em 0; color: var(--dim); text-align: right; overflow-wrap: anywhere; }
.chosen .remark { color: var(--value, var(--ink)); font-weight: 700; }
.harmful .remark { color: var(--bad); font-weight: 700; }
.cell { text-align: center; }
.box { position: relative; display: inline-flex; flex-wrap: wrap; place-content: center; gap: 2px; vertical-align: middle; \
min-width: calc(var(--row) * .72); min-height: calc(var(--row) * .72); max-width: 100%; border-radius: .4em; }
.cell:not(.voted) .box { border: .12em dashed var(--dim); }
.cell.never .box { border: .12em solid var(--line); background: repeating-linear-gradient(135deg, var(--dim) 0 1.5px, transparent 1.5px 6px); }
.value { display: inline-block; padding: 0 .3em; border-radius: .4em; background: var(--value); color: var(--on); font-weight: 700; white-space: nowrap; }
.box .value { min-width: calc(var(--row) * .72); max-width: 100%; line-height: calc(var(--row) * .72); overflow: hidden; text-overflow: ellipsis; }
.box .badge { font-size: .7em; top: -.45em; right: -.9em; }
.mark-deciding .box { outline: 2px solid var(--ink); outline-offset: 2px; }
:is(.mark-wrong, .cell.odd) .box { outline: 3px solid var(--bad); outline-offset: 2px; }
.mark-answer .box { outline: 3px solid var(--ink); outline-offset: 2px; }
.mark-answer .box::before { content: '►' / ''; position: absolute; right: calc(100% + .45em); top: calc(50% - .6em); }
.value-key { list-style: none; margin: .2rem 0 0; padding: 0; font-size: .8125rem; overflow-wrap: anywhere; }
.value-key li { display: inline-block; margin: .1rem 1rem 0 0; }
.table-panel { container-type: inline-size; }
@container (max-width: 44em) { .row-name { display: none; } .ballots .remark { font-size: .9em; } }
`;
