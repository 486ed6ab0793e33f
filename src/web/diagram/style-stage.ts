/**
 * The styles of the main screen. The screen is a grid as tall as the window, and its font size
 * scales with the window, so that all window sizes show the same layout. Only the timeline scrolls,
 * unless the font would become too small to read.
 */
export const LAYOUT_STYLE = `
html { font-size: clamp(10px, min(1.25vw, 2.22vh), 42px); }
html.present { font-size: clamp(10px, min(1.6vw, 2.85vh), 54px); }
#page { height: max(100dvh, 44rem); padding: .5rem .9rem .6rem; display: grid; grid-template-rows: auto minmax(0, 1fr); gap: .4rem; }
.present #page { height: max(100dvh, 34rem); grid-template-rows: minmax(0, 1fr); }
.present header, .narrow { display: none; }
header { display: flex; align-items: center; gap: .8rem; }
.blank #page { visibility: hidden; }
#page + details { padding: 0 .9rem .6rem; }
#page + details pre { white-space: pre-wrap; overflow-wrap: anywhere; }
.brand { white-space: nowrap; }
.lesson-picker { position: relative; }
.lesson-picker select { font-weight: 600; }
.head-buttons { margin-left: auto; display: flex; gap: .5rem; }
.stage { display: flex; flex-direction: column; gap: .5rem; min-height: 0; }

.ask { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: .1rem 1rem; align-items: center; \
border-left: .35rem solid var(--line); background: var(--soft); border-radius: .3rem; padding: .45rem .9rem .5rem; }
.ask.asked { border-color: var(--link); }
.ask.answered { border-color: var(--good); }
.ask.broken { border-color: var(--bad); }
.ask.odd { border-color: var(--odd); }
.log .words { max-height: 6.6rem; overflow: auto; font-size: 1rem; }
.go-on { display: flex; flex-wrap: wrap; gap: .5rem; }
.ask h1 { font-size: 1.3rem; line-height: 1.3; }
.ask .runs { grid-row: 1; grid-column: 2; min-height: 2rem; }
.ask select { max-width: 30rem; text-overflow: ellipsis; }
.words { display: grid; grid-column: 1 / -1; min-height: 3.3rem; font-size: 1.125rem; line-height: 1.45; }
.words p { grid-area: 1 / 1; margin: 0; text-wrap: pretty; }
.invariant { grid-column: 1 / -1; margin: 0; }
.question { font-weight: 600; }

/* Size containment spares the browser from measuring the whole scene again in every step. */
.scene { flex: 1 1 0; min-height: 0; contain: size; display: grid; \
grid-template-columns: minmax(0, 1fr) minmax(0, 1.06fr); gap: .9rem; }
.figure { min-height: 0; display: flex; }
.timeline { flex: 1 1 0; min-width: 0; }
/* The margin lets the list scroll to a whole top row. */
.rows { margin-bottom: 5.5rem; }
.beside { min-height: 0; display: flex; flex-flow: column; gap: .5rem; padding: 3px; margin: -3px; }
/* Content that does not fit wraps into a hidden column. */
.beside.closed { flex-wrap: wrap; align-content: start; overflow: hidden; }
.beside > * { width: 100%; }
.table-panel, .verdict-box { flex: none; }
.closed .verdict-box { display: contents; }
/* A long table scrolls to leave room below it. */
.beside:not(.closed) .table-panel { flex: 0 1 auto; min-height: 8rem; overflow: auto; }
.verdict { font-size: 1.3rem; font-weight: 700; margin: 0; }
.verdict.none { color: var(--dim); font-weight: 400; }
.verdict.good { color: var(--good); }
.verdict.bad, .cause { color: var(--bad); }
.cause { border-left: .35rem solid; background: var(--bad-soft); padding: .1rem .5rem; }
.cause button { min-height: 0; padding: 0; border: 0; background: none; font-weight: 700; text-decoration: underline; }
.cause, .rule, .note { margin: 0; }
.beside:has(.next-panel) .note { display: none; }
.signs-line { list-style: none; margin: auto 0 0; padding: .5rem 0 0; border-top: 1px solid var(--line); \
display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: .35rem 1rem; }
.signs-line li { display: flex; align-items: center; gap: .6rem; line-height: 1.25; }
.signs-line svg { flex: none; width: 1.9rem; height: 1.9rem; overflow: visible; }
.source { display: block; color: var(--dim); }

.ballots .outlooks { text-align: left; padding: .15rem 0 .15rem .6rem; vertical-align: middle; }
.outlook { display: flex; align-items: center; gap: .35em; white-space: nowrap; line-height: 1.45; }
.outlook .value { flex: none; margin: .06rem 0; line-height: 1.3; max-width: 42%; }
.slots .outlook .value, .register .outlook .value { max-width: none; }
.ballots.register .of-values { width: 14rem; }
.register .outlook .value { font-size: .9em; }
.slots .cell .value { font-size: .85em; padding: 0 .1em; }
.because { overflow: hidden; text-overflow: ellipsis; }
.outlook.chosen .value { background: currentColor; -webkit-text-fill-color: var(--on); }
.outlook.chosen .because, .outlook.second .because { font-weight: 700; }
.outlook.out, .outlook.out .value { color: var(--dim); }
.outlook.out .value { border-color: var(--line); text-decoration: line-through 2px; font-weight: 400; }
.outlook.second .because, .split .outlook.chosen .because { color: var(--bad); }
.asking .outlook { visibility: hidden; }
.answers { display: flex; flex-wrap: wrap; gap: .5rem; }
.answers button { font-size: 1.125rem; font-weight: 600; min-height: 2.4rem; border: 2px solid var(--link); }
.asking .outlooks { position: relative; background: var(--soft); }
.asking .outlooks::after { content: '?'; position: absolute; inset: 0; display: grid; \
place-items: center; font-size: 1.5rem; font-weight: 700; color: var(--dim); }

/* The controls stay visible if the page scrolls. */
.controls { display: flex; align-items: center; gap: .7rem; height: 2.85rem; position: sticky; \
bottom: 0; z-index: 2; background: var(--paper); }
.controls button { flex: none; min-height: 2.5rem; font-weight: 600; }
.controls .main { min-width: 13rem; font-size: 1.125rem; }
.now-line { flex: 1 1 0; min-width: 0; margin: 0; font-size: 1.125rem; line-height: 1.25; \
max-height: 2.5em; overflow: hidden; text-wrap: balance; }
.now-line .count { color: var(--dim); margin-right: .3em; }
.track { flex: 0 1 9rem; min-width: 0; min-height: 0; padding: 0; border: 0; accent-color: var(--link); }
.present .track, .present .controls .wide { display: none; }

.drawer { position: fixed; z-index: 5; inset: 0 0 0 auto; width: min(54rem, 100vw); overflow: auto; \
background: var(--paper); border-left: 1px solid var(--dim); box-shadow: 0 0 3rem #0006; \
padding: 0 1rem 2rem; display: flex; flex-direction: column; gap: .7rem; outline: none; }
.drawer > * { flex: none; }
.drawer > .panel-head { position: sticky; top: 0; background: var(--paper); z-index: 2; padding: .8rem 0 .4rem; align-items: center; }
.notice { position: fixed; z-index: 6; inset: auto 1rem 4rem; max-height: 50vh; overflow: auto; margin: 0; }

@media (min-width: 48rem) {
  .present .answered .words { font-size: 1rem; line-height: 1.35; }
  .present .invariant { font-size: .875rem; }
  .present .cell { height: 3.2rem; }
  .present thead .at { margin: 0 -.3rem; font-size: .6875rem; }
  .present .outlook { line-height: 1.36; }
  .ballots.register .cell { height: calc(3.1rem + 11px); }
}
/* Portrait phones stack the views and hide the reasons. */
@media (max-width: 47.99rem) {
  html, html.present { font-size: clamp(14px, min(4.1vw, 2.4vh), 24px); }
  #page, .present #page { height: max(100dvh, 41rem); padding: .35rem .5rem .45rem; }
  .wide, .track, .because, .signs-line, .of-values .at, .verdict-box .note, .verdict-box .rule, \
.now-line strong, .beside .next-panel .panel-head { display: none; }
  .narrow { display: block; }
  header { gap: .4rem; }
  /* The headline shows the title, so the closed list shows only the lesson's number. */
  .lesson-picker { flex: 1 1 0; min-width: 0; border: 1px solid var(--dim); border-radius: .4rem; padding: .22rem .6rem; white-space: nowrap; }
  .lesson-picker:focus-within { outline: 3px solid var(--link); }
  .lesson-picker select { position: absolute; inset: 0; width: 100%; opacity: 0; }
  .scene { display: flex; flex-direction: column; gap: .4rem; }
  .figure { flex: 1 1 0; min-height: 7rem; }
  .rows { margin-bottom: 3rem; }
  .beside { flex: 0 1 auto; }
  .many .outlook .value > span { display: none; }
  .many .outlook .value { max-width: 1.5rem; }
  .beside.closed { flex-wrap: nowrap; }
  .ask { padding: .3rem .6rem; }
  .ask h1 { grid-column: 1 / -1; font-size: 1rem; overflow-wrap: anywhere; }
  .ask .runs { min-height: 0; grid-column: 1 / -1; grid-row: auto; gap: .3rem; }
  /* An answer is longer than a question, and shares its panel with the invariant. */
  .answered .words { font-size: .8125rem; line-height: 1.25; }
  .invariant { font-size: .75rem; line-height: 1.2; }
  .ballots thead th { line-height: 1.15; }
  thead .at { min-height: 1.15em; }
  .log .words { max-height: none; font-size: .875rem; }
  .go-on { gap: .3rem; }
  .go-on button { font-size: .75rem; padding: 0 .4rem; }
  .ask .runs > * { min-height: 1.7rem; padding: 0 .35rem; font-size: .8125rem; }
  .ask select { max-width: 15rem; }
  .words { font-size: .9375rem; line-height: 1.35; min-height: 4.05em; }
  .feedback { font-size: .875rem; line-height: 1.25; }
  .verdict { font-size: 1rem; min-height: 1.9rem; }
  .cause { font-size: .8125rem; line-height: 1.25; }
  .answers { flex-wrap: nowrap; gap: .3rem; }
  .answers button { font-size: .875rem; min-height: 1.9rem; padding: 0 .5rem; }
  .ballots .of-values { width: 5.4rem; font-size: .75rem; padding-left: .3rem; }
  .ballots .outlooks { padding-left: .3rem; white-space: nowrap; }
  .outlook { display: inline-flex; margin-right: .2rem; }
  .outlook { max-width: 46%; }
  .outlook .value { padding: 0 .25em; max-width: 100%; }
  .outlook.second .value { outline: 3px solid var(--bad); }
  .register .outlooks { white-space: normal; }
  .ballots.register .of-values { width: 6rem; }
  .register .outlook, .long-names .outlook { max-width: none; }
  .ballots.long-names .of-values { width: 6.6rem; }
  .long-names .outlooks { white-space: normal; }
  .cell { height: 2.3rem; }
  .now-line { font-size: .8125rem; max-height: 3.75em; }
  .controls { height: 3.1rem; }
  .controls .main { height: 100%; min-width: 6.5rem; max-width: 8.5rem; padding: 0 .4rem; font-size: 1rem; white-space: normal; line-height: 1.15; }
}
/* Landscape phones and zoomed laptops. */
@media (max-width: 47.99rem) and (min-aspect-ratio: 5/4) {
  #page, .present #page { height: max(100dvh, 25rem); }
  #page:has(.register) { height: max(100dvh, 31rem); }
  .scene { flex-direction: row; }
  .beside { flex: 1 1 0; min-width: 0; }
}
`;
