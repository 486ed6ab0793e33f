/**
 * The styles of the main screen. The screen is a grid as tall as the window, and its font size
 * scales with the window, so that all window sizes show the same layout. Only the timeline scrolls,
 * unless the font would become too small to read.
 */
export const LAYOUT_STYLE = `
html { font-size: clamp(10px, min(1.25vw, 2.22vh), 42px); }
html.present { font-size: clamp(10px, min(1.6vw, 2.85vh), 54px); }
#page { height: max(100dvh, 44rem); padding: .25rem 1.1rem .6rem; display: grid; grid-template-columns: minmax(0, 1fr); grid-template-rows: auto minmax(0, 1fr); gap: .4rem; }
.present #page { height: max(100dvh, 34rem); grid-template-rows: minmax(0, 1fr); }
.present header { display: none; }
header { display: flex; align-items: center; gap: .3rem; padding-bottom: .2rem; border-bottom: 1px solid var(--line); }
.blank #page { visibility: hidden; }
#page + details { padding: 0 .9rem .6rem; }
#page + details pre { white-space: pre-wrap; overflow-wrap: anywhere; }
.brand { white-space: nowrap; }
/* The headline shows the title, so the closed list shows only the lesson's number. */
.lesson-picker { position: relative; margin-left: auto; padding: .25rem .6rem; font-weight: 600; white-space: nowrap; }
.lesson-picker:has(:focus-visible) { outline: 3px solid var(--link); }
.lesson-picker select { position: absolute; inset: 0; width: 100%; opacity: 0; cursor: pointer; }
.head-buttons { display: flex; gap: .3rem; }
header button { border: 0; color: var(--dim); }
header button[aria-pressed=true] { background: none; color: var(--ink); font-weight: 600; }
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
.ask .words { grid-column: 1 / -1; }
.words p { margin: 0; text-wrap: pretty; }
.question { font-weight: 600; }

/* Size containment spares the browser from measuring the whole scene again in every step. */
.scene { flex: 1 1 0; min-height: 0; contain: size; display: grid; \
grid-template-columns: minmax(0, 1fr) minmax(0, 1.06fr); gap: .9rem; }
.figure { min-height: 0; display: flex; }
.timeline { flex: 1 1 0; min-width: 0; }
/* The margin lets the list scroll to a whole top row. */
.rows { margin-bottom: 5.5rem; }
.beside { min-height: 0; display: flex; flex-flow: column; gap: .5rem; padding: 3px; margin: -3px; }
.beside > * { width: 100%; }
.verdict-box { flex: none; }
/* A long table scrolls to leave room below it. */
.beside .table-panel { flex: 0 1 auto; min-height: 8rem; overflow: auto; }
.verdict { font-size: 1.3rem; font-weight: 700; margin: 0; }
.verdict.none { color: var(--dim); font-weight: 400; }
.verdict.good { color: var(--good); }
.verdict.bad, .cause { color: var(--bad); }
.cause { border-left: .35rem solid; background: var(--bad-soft); padding: .1rem .5rem; }
.cause button { font-weight: 700; }
.cause, .rule, .note { margin: 0; }

/* The controls stay visible if the page scrolls. */
.controls { display: flex; align-items: center; gap: .5rem; height: 2.85rem; position: sticky; \
bottom: 0; z-index: 3; background: var(--paper); }
.controls button { flex: none; min-height: 2.5rem; font-weight: 600; }
.controls .main { min-width: 10.5rem; }
.autoplay { min-width: 4.4rem; }
.now-line { flex: 1 1 0; min-width: 0; margin: 0; font-size: 1.125rem; line-height: 1.25; \
max-height: 2.5em; overflow: hidden; text-wrap: balance; }
.controls .count { color: var(--dim); }
.track { flex: 0 1 6rem; min-width: 0; min-height: 0; padding: 0; border: 0; accent-color: var(--link); }
.present .track { display: none; }

.drawer { position: fixed; z-index: 5; inset: 0 0 0 auto; width: min(54rem, 100vw); overflow: auto; \
background: var(--paper); border-left: 1px solid var(--dim); box-shadow: 0 0 3rem #0006; \
padding: 0 1rem 2rem; display: flex; flex-direction: column; gap: .7rem; outline: none; }
.drawer > * { flex: none; }
.drawer > .panel-head { position: sticky; top: 0; background: var(--paper); z-index: 2; padding: .8rem 0 .4rem; align-items: center; }
.notice { position: sticky; z-index: 6; top: 0; flex: none; max-height: 30vh; overflow: auto; margin: 0; }

/* Portrait phones stack the views. */
@media (max-width: 47.99rem) {
  html, html.present { font-size: clamp(14px, min(4.1vw, 2.4vh), 24px); }
  #page, .present #page { height: max(100dvh, 41rem); padding: .35rem .5rem .45rem; }
  .wide, .track, .now-line strong { display: none; }
  header { gap: .4rem; }
  .lesson-picker { margin: 0 auto 0 0; padding-left: 0; }
  .scene { flex: none; contain: none; display: flex; flex-direction: column; gap: .4rem; }
  .figure { flex: none; height: 18rem; }
  .rows { margin-bottom: 3rem; }
  .beside { flex: none; font-size: .8125rem; }
  #page:has(.scene) { height: auto; }
  .ask { padding: .3rem .6rem; }
  .ask h1 { grid-column: 1 / -1; font-size: 1rem; overflow-wrap: anywhere; }
  .ask .runs { min-height: 0; grid-column: 1 / -1; grid-row: auto; gap: .3rem; }
  .log .words { max-height: none; font-size: .875rem; }
  .go-on { gap: .3rem; }
  .go-on button { font-size: .75rem; padding: 0 .4rem; }
  .ask .runs > * { min-height: 1.7rem; padding: 0 .35rem; font-size: .8125rem; }
  .ask select { max-width: 15rem; }
  .verdict { font-size: 1rem; min-height: 1.9rem; }
  .cause { font-size: .8125rem; line-height: 1.25; }
  .controls { height: auto; flex-wrap: wrap; gap: .2rem .4rem; padding: .2rem 0; border-top: 1px solid var(--line); }
  .now-line { flex-basis: 100%; min-height: 2.5em; max-height: none; font-size: .875rem; }
  .controls .count { flex: 1 1 0; min-width: 0; font-size: .8125rem; }
  .controls button { min-height: 2.2rem; padding: 0 .5rem; font-size: .875rem; }
  .controls .autoplay { min-width: 3.8rem; }
}
`;
