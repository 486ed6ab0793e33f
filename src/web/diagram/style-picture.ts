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
.wires .cut { stroke-dasharray: 2 7; }
.row-label { left: 0; translate: 0 -50%; color: var(--dim); }
@media (max-width: 47.99rem) { .row-label { scale: .85; transform-origin: left; } }
.compact .word { display: none; }
.field > button, .client { translate: -50% -50%; }
.field > button, .field > button:hover:not(:disabled) { padding: 0; border: 0; min-height: 0; background: none; color: inherit; }
.field > .leader, .field > .acceptor { z-index: 2; width: var(--disc); height: var(--disc); border-radius: 50%; }
.field > .leader { border-radius: 26%; }
.body { position: absolute; inset: 0; display: flex; flex-wrap: wrap; place-content: center; gap: .1em; \
border: .18em solid var(--value, var(--ink)); border-radius: inherit; background: var(--paper); font-weight: 700; }
.field > :hover > .body, .field > [aria-expanded=true] > .body { box-shadow: 0 0 0 .25em var(--line); }
.field > .faulty > .body { box-shadow: 0 0 0 .2em var(--paper), 0 0 0 .42em var(--bad); }
.body .name { font-size: calc(var(--disc) * .33); }
.leader .name.long { max-width: 100%; overflow: hidden; font-size: max(.7em, var(--disc) * .19); }
.leader .body { background: color-mix(in srgb, var(--value, var(--paper)) 12%, var(--paper)); }
.acceptor .name { position: absolute; top: calc(100% + .35em); font-size: 1.05em; }
.acceptor .name.long { max-width: var(--column); overflow: hidden; text-overflow: ellipsis; font-size: .85em; }
.vote { padding: 0 .25em; border-radius: .3em; background: var(--value); color: var(--on); font-size: max(.75em, var(--disc) * .2); line-height: 1.15; }
.vote small { font-size: 1em; font-weight: 400; }
.acceptor .body:has(.vote + .vote) { flex-flow: column; align-items: center; }
.acceptor .badge { top: -.75em; right: -.8em; font-size: min(1em, var(--disc) * .28); }
.acceptor .body:has(.vote + .vote) .badge { top: -1.1em; right: -1em; }
.body:not(:has(.vote + .vote)) .vote { position: absolute; display: grid; place-content: center; padding: 0; \
border-radius: 50%; font-size: calc(var(--disc) * .37); line-height: 1; inset: -.13em; }
.body:not(:has(.vote + .vote)) small { font-size: .64em; line-height: 1.2; }
.badge { position: absolute; top: -.5em; right: -.6em; min-width: 1.7em; padding: .1em .25em; border: .15em solid var(--paper); \
border-radius: 1em; background: var(--ink); color: var(--paper); font-weight: 700; text-align: center; }
.leader .badge { border-color: var(--ink); border-radius: .4em; background: var(--paper); color: var(--ink); padding: 0 .2em; min-width: 1.5em; right: -.5em; }
.caption { position: absolute; left: calc(100% + 1.05em); top: calc(var(--caption-top) - .18em); display: grid; width: max-content; \
max-width: var(--caption-width); border-radius: .3em; background: var(--paper); text-align: left; font-weight: 400; }
.caption .word { color: var(--dim); }
.proposal { display: grid; }
.compact .proposal { display: flex; flex-wrap: wrap; gap: 0 .4em; }
.proposal b { color: var(--value); }
.promise { display: flex; flex-wrap: wrap; align-items: center; gap: 0 .35em; padding-left: .3em; border-left: .25em solid transparent; \
font-size: .85em; line-height: 1.41; }
.promise.in-quorum { border-color: var(--ink); }
.promise .note { color: var(--dim); }
.promise.mistaken .note { color: var(--bad); }
.reported { padding: 0 .25em; border-radius: .3em; color: var(--value); line-height: 1.25; }
.reported.adopted { background: var(--value); color: var(--on); }
.reported.ignored { outline: .12em solid var(--bad); outline-offset: -.1em; text-decoration: line-through var(--bad); }
.pips { display: inline-flex; flex-wrap: wrap; gap: .2em; vertical-align: -.08em; }
.pips i { width: .85em; height: .85em; border: .13em solid var(--dim); border-radius: 50%; }
.pips .received { border: 0; background: var(--value, var(--ink)); }
.pips .rejected, :is(.crashed, .down) > .body::after { border: 0; border-radius: 0; background: var(--bad); \
clip-path: polygon(0 18%, 18% 0, 50% 32%, 82% 0, 100% 18%, 68% 50%, 100% 82%, 82% 100%, 50% 68%, 18% 100%, 0 82%, 32% 50%); }
.field > :is(.crashed, .down) > .body { border: .18em dashed var(--dim); background: var(--soft); }
:is(.crashed, .down) > .body::after { content: ''; position: absolute; inset: 22%; }
.leader.down .body::after { inset: -12% 68% 68% -12%; }
.leader.down .caption { color: var(--dim); }
.barrier { position: absolute; left: 50%; bottom: calc(100% + .7em); translate: -50%; padding: 0 .3em; border-block: .15em solid var(--ink); \
background: var(--paper); font-size: .85em; }
.leader .barrier { top: calc(100% + .7em); bottom: auto; }
.acceptor.crashed .body::after { inset: -8% 62% 62% -8%; clip-path: polygon(70% 0, 10% 58%, 44% 58%, 30% 100%, 90% 40%, 56% 40%); }
.acceptor.down .vote { display: none !important; }

.field > .envelope { z-index: 1; min-width: var(--target); height: var(--target); display: grid; place-items: center; border-radius: 1em; }
.envelope .label { padding: .12em .6em; border: .12em solid var(--value, var(--ink)); border-radius: 1em; \
background: var(--value, var(--paper)); font-size: .92em; font-weight: 700; }
.envelope:is(.v0, .v1, .v2, .v3) .label { color: var(--on); }
.envelope .label::before { content: '↓ ' / ''; }
.envelope.upwards .label::before { content: '↑ ' / ''; }
.envelope.lost .label { border: .12em dashed var(--bad); background: var(--paper); color: var(--bad); text-decoration: line-through; }
.envelope.named .label { outline: .15em solid var(--ink); outline-offset: .12em; }
.point, .sample-request { min-width: 1.5em; padding: 0 .25em; border: .12em solid var(--value, var(--dim)); border-radius: 1em; \
background: var(--paper); color: var(--value, var(--dim)); font-size: .75em; font-weight: 700; line-height: 1.26; }
.envelope:is(:hover, [aria-expanded=true]):not(:disabled) { box-shadow: 0 0 0 .2em var(--line); }
.field:has(.action-menu) > .envelope:disabled { pointer-events: none; }
.moving .envelope { transition: left ${TRAVEL_MS}ms ease-in, top ${TRAVEL_MS}ms ease-in; }
.moving .envelope.new { animation: leave ${TRAVEL_MS}ms ease-out; }
.moving .badge, .moving .vote { animation: pop .25s; }
.moving :is(.crashed, .down) .body { animation: shake .12s 4; }
@keyframes leave { from { left: var(--from-x); top: var(--from-y); } }
@keyframes pop { from { scale: .4; } }
@keyframes shake { 25% { rotate: -9deg; } 75% { rotate: 9deg; } }

.picture-key { right: 0; bottom: 0; color: var(--dim); }
.picture-key > span { display: flex; align-items: center; gap: .45em; font-size: .8em; line-height: 1.43; white-space: nowrap; }
.picture-key i { flex: none; display: grid; place-content: center; width: 1.2em; min-width: 0; height: 1.2em; font-size: 1em; }
.sample-adopted { border-radius: .3em; background: linear-gradient(90deg, var(--v0) 50%, var(--v1) 0); scale: 1 .75; }
.sample-quorum { background: var(--ink); scale: .22 1; }
.sample-promise { border-radius: 50%; background: var(--ink); color: var(--paper); }
.sample-ballot { border: .12em solid; border-radius: .3em; color: var(--ink); }
:is(.sample-request, .sample-ballot, .sample-promise)::before { content: '1'; font: 700 .75em/1 system-ui, sans-serif; }
.sample-open, .sample-never { border-radius: .25em; }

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
.cell:not(.voted) .box, .sample-open { border: .12em dashed var(--dim); }
.cell.never .box, .sample-never { border: .12em solid var(--line); background: repeating-linear-gradient(135deg, var(--dim) 0 1.5px, transparent 1.5px 6px); }
.value { display: inline-block; padding: 0 .3em; border-radius: .4em; background: var(--value); color: var(--on); font-weight: 700; white-space: nowrap; }
.box .value { min-width: calc(var(--row) * .72); max-width: 100%; line-height: calc(var(--row) * .72); overflow: hidden; text-overflow: ellipsis; }
.vote-ballot { position: absolute; left: calc(100% + .5em); top: calc(50% - .6em); font-size: .85em; white-space: nowrap; }
.mark-deciding .box { outline: 2px solid var(--ink); outline-offset: 2px; }
:is(.mark-wrong, .cell.odd) .box { outline: 3px solid var(--bad); outline-offset: 2px; }
.mark-answer .box { outline: 3px solid var(--ink); outline-offset: 2px; }
.mark-answer .box::before { content: '►' / ''; position: absolute; right: calc(100% + .45em); top: calc(50% - .6em); }
.value-key { list-style: none; margin: .2rem 0 0; padding: 0; font-size: .8125rem; overflow-wrap: anywhere; }
.value-key li { display: inline-block; margin: .1rem 1rem 0 0; }
.table-panel { container-type: inline-size; }
@container (max-width: 44em) { .row-name { display: none; } .ballots .remark { font-size: .9em; } }
`;
