/**
 * The styles of the individual page components. Elements that may be empty reserve their space, so
 * the layout does not shift between steps.
 */

import { DIAGRAM_STYLE } from './style-figure.js';

export const COMPONENT_STYLE = `
.config { padding-top: .35rem; padding-bottom: .35rem; }
.config summary { cursor: pointer; }
.config summary .bad-text { font-weight: 400; }
.summary-title { font-weight: 700; }
.fields { display: flex; flex-wrap: wrap; gap: .5rem 1rem; margin-top: .6rem; align-items: baseline; }
.mutants { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(26rem, 100%), 1fr)); }
.mutant select { display: block; width: 100%; }
.change { display: block; color: var(--dim); min-height: 1.45em; }

.count { font-variant-numeric: tabular-nums; }
.branches { display: inline-flex; align-items: center; gap: .4rem; }
.branches button { min-height: 0; }

.timeline { position: relative; border: 1px solid var(--line); border-radius: .4rem; overflow: auto; }
.lanes { position: sticky; top: 0; z-index: 1; display: flex; background: var(--paper); \
border-bottom: 1px solid var(--line); height: 2rem; align-items: center; padding-right: 2px; }
.lanes-label { flex: 1; padding-left: .6rem; color: var(--dim); }
.lane-name { flex: none; text-align: center; font-weight: 600; }
.lane-name.long { font-size: .6875rem; line-height: 1; max-height: 2rem; overflow: hidden; overflow-wrap: anywhere; }
.lane-name.leader { color: var(--dim); }
.rows { position: relative; margin-right: 2px; }
.steps { list-style: none; margin: 0; padding: 0; position: absolute; left: 0; top: 0; bottom: 0; }
.step { position: absolute; left: 0; right: 0; }
.step button { display: flex; gap: .5rem; align-items: center; width: 100%; height: 100%; \
min-height: 0; border: 0; border-radius: 0; background: none; text-align: left; padding: 0 .3rem 0 .4rem; overflow: hidden; }
.step:not(.now) button:hover:not(:disabled) { background: var(--soft); }
.step.now button { background: var(--now); box-shadow: inset .3rem 0 0 var(--link); }
.step .number { flex: none; width: 1.7em; text-align: right; color: var(--dim); font-variant-numeric: tabular-nums; }
.step .what { flex: 1; min-width: 0; overflow: hidden; line-height: 1.3; }
.step .head, .step .detail { display: block; overflow: hidden; text-overflow: ellipsis; }
.step .head { font-weight: 600; display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; }
.step .detail { color: var(--dim); }
.step.future .head { color: var(--dim); font-weight: 400; }
.step .flag { flex: none; font-weight: 700; color: var(--good); }
.is-wrong .flag { color: var(--bad); }
.is-effect .flag, .is-cause .flag { font-size: .75rem; line-height: 1.15; text-align: center; \
width: min-content; white-space: normal; padding: .1rem .2rem; border-radius: .3rem; }
.is-effect .flag { font-weight: 400; color: var(--odd); border: 1px dashed; }
.is-cause .flag { color: var(--paper); background: var(--bad); }
.step.is-cause button { background: var(--bad-soft); }
.step.is-cause .what { font-size: .8125rem; line-height: 1.1; }
.is-effect .what { font-size: .875rem; }
.step.is-cause .detail { color: var(--bad); white-space: normal; display: -webkit-box; \
-webkit-box-orient: vertical; -webkit-line-clamp: 2; }
@media (max-width: 47.99rem) {
  .lane-name { font-size: .8125rem; }
  .step.is-cause .what { font-size: .75rem; }
  .step.is-effect .flag, .step.is-cause .flag { font-size: .6875rem; padding: .1rem; margin-right: .15rem; }
}
.timeline .diagram { position: absolute; right: 0; display: block; overflow: visible; }
${DIAGRAM_STYLE}

.invariants { list-style: none; margin: 0; padding: 0; display: grid; \
grid-template-columns: repeat(auto-fill, minmax(17rem, 1fr)); gap: .25rem .6rem; align-content: start; }
.invariants button { width: 100%; text-align: left; padding: .2rem .35rem; font-size: .875rem; min-height: 0; border-color: var(--line); }
.invariants .word { float: right; }
.invariants .good .word, .invariants .good span:first-child { color: var(--good); }
.invariants .bad { border-color: var(--bad); background: var(--bad-soft); color: var(--bad); }
.invariants .open { color: var(--dim); }
.told { min-height: 15.6rem; }
.told-head { display: flex; flex-wrap: wrap; justify-content: space-between; gap: .3rem 1rem; align-items: center; min-height: 2.3rem; }

.main { background: var(--link); border-color: var(--link); color: var(--paper); font-weight: 600; }
.main:disabled { background: var(--line); border-color: var(--line); }
.main:hover:not(:disabled) { background: var(--ink); }
.runs { display: flex; flex-wrap: wrap; gap: .4rem; align-items: center; }
.outcome { min-height: 5.6rem; margin-top: .5rem; }
.paste { display: inline-flex; align-items: center; gap: .4rem; flex: 1 1 16rem; }
.paste textarea { width: 100%; }
.said-line { min-height: 1.45em; overflow-wrap: anywhere; }
.notice p { white-space: pre-wrap; overflow-wrap: anywhere; }

.signs dt { width: 1.8rem; height: 1.8rem; }
.help-columns { display: flex; flex-wrap: wrap; gap: 0 3rem; }
.help-columns dl { flex: 1 1 20rem; }
.signs svg { overflow: visible; }
dl { display: grid; align-content: start; grid-template-columns: max-content 1fr; gap: .2rem 1rem; margin: .3rem 0; }
dt { color: var(--dim); }
dd { margin: 0; }
`;
