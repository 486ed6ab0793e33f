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
.step .head { font-weight: 600; }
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

.ballots { border-collapse: separate; border-spacing: 2px; width: 100%; table-layout: fixed; }
.ballots .of-values { width: 12.5rem; text-align: left; padding-left: .6rem; }
.ballots .of-ballots { width: 4.7rem; }
.register .of-values { width: 10.5rem; }
.ballots .at .value { padding: 0 .25em; margin: 0; max-width: 46%; }
.at .value > span { display: none; }
.ballots th, .ballots td { text-align: center; padding: .25rem .3rem; border-radius: .3rem; vertical-align: top; }
.ballots th { font-weight: 700; overflow-wrap: break-word; }
.at { display: block; font-weight: 400; font-size: .8125rem; color: var(--dim); white-space: nowrap; min-height: 1.9em; }
thead .at { min-height: 0; overflow: hidden; text-overflow: ellipsis; }
tbody .at { white-space: normal; }
.ballots .cell { padding-left: 0; padding-right: 0; }
.cell .value { margin: 0; padding: 0 .25em; max-width: 100%; }
.cell { scroll-margin: 5rem; border: 2px solid var(--line); height: 3.5rem; }
.cell:has(.value + .value) .value { max-width: 48%; padding: 0 .2em; }
.cell:has(.value + .value) .value > span { display: none; }
.many .cell { height: 1.75rem; padding-top: 0; padding-bottom: 0; }
.many tbody .at, .many .mark, .many .because { display: none; }
.many .outlook { display: inline-flex; margin-right: .15rem; max-width: none; }
.many .outlook .value { max-width: 2.95rem; padding: 0 .2em; }
/* Longer value names need no symbol. */
.register .value > span, .long-names .value > span { display: none; }
.cell.never { background: repeating-linear-gradient(135deg, var(--soft) 0 6px, var(--paper) 6px 12px); }
.value-key { list-style: none; margin: .2rem 0 0; padding: 0; font-size: .8125rem; overflow-wrap: anywhere; }
.value-key li { display: inline-block; margin: .1rem 1rem 0 0; }
.cell.open, .cell.concealed { color: var(--dim); border-style: dashed; }
.cell .mark { display: block; font-size: .8125rem; min-height: 1.2em; white-space: nowrap; color: var(--ink); }
.cell.mark-here, .cell.mark-deciding { border-color: var(--link); box-shadow: 0 0 0 2px var(--link); }
.cell.mark-counted { border-color: var(--link); background: var(--counted); }
.cell.mark-wrong, .cell.odd { border-color: var(--bad); background: var(--bad-soft); }
.value { display: inline-block; max-width: calc(100% - .2em); overflow: hidden; text-overflow: ellipsis; \
vertical-align: top; white-space: nowrap; font-weight: 700; border-radius: .35rem; padding: 0 .4em; \
border: 2px solid currentColor; margin: 0 .1em; background: var(--paper); }
.value.v0 { color: var(--v0); }
.value.v1 { color: var(--v1); }
.value.v2 { color: var(--v2); }
.value.v3 { color: var(--v3); }

.filter input { width: 8rem; min-height: 1.9rem; }
.next-panel { flex: 1 1 0; min-height: 7rem; display: flex; flex-direction: column; }
.next { flex: 1 1 0; min-height: 0; display: grid; grid-template-columns: repeat(auto-fill, \
minmax(13.5rem, 1fr)); gap: 0 1rem; align-content: start; }
.next ul { list-style: none; margin: 0; padding: 0; }
.next h3 { border-bottom: 1px solid var(--line); }
.next .now-list { display: flex; flex-wrap: wrap; gap: .4rem .5rem; grid-column: 1 / -1; padding-bottom: .5rem; }
.now-list .choice { display: inline-flex; margin: 0; }
.choice { margin: .2rem 0; position: relative; }
.choice > button { text-align: left; }
.choice.new > button:first-child { font-weight: 600; border-color: var(--link); }
.choice .small { font-size: .875rem; padding: 0 .4rem; border-color: var(--line); margin-left: -1px; border-radius: 0 .4rem .4rem 0; }
.choice.can-lose > button:first-child { border-radius: .4rem 0 0 .4rem; }
.again button { min-height: 0; padding: 0 .35rem; border-color: var(--line); margin: .1rem .3rem .1rem 0; font-size: .875rem; }
.why { display: block; font-size: .875rem; color: var(--dim); }
.why code { display: block; }
.formulas { grid-column: 1 / -1; font-size: .875rem; }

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
.cell.mark-answer { border-color: var(--odd); box-shadow: 0 0 0 3px var(--odd); background: var(--odd-soft); }

.signs dt { width: 1.8rem; height: 1.8rem; }
.help-columns { display: flex; flex-wrap: wrap; gap: 0 3rem; }
.help-columns dl { flex: 1 1 20rem; }
.signs svg { overflow: visible; }
dl { display: grid; align-content: start; grid-template-columns: max-content 1fr; gap: .2rem 1rem; margin: .3rem 0; }
dt { color: var(--dim); }
dd { margin: 0; }
`;
