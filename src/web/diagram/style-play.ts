/** The styles of the screen of a model run: the board, and the side column with its invariants. */
export const PLAY_STYLE = `
.play { flex: 1 1 0; min-height: 0; display: grid; gap: .3rem 1.3rem; grid-template: minmax(0, 1fr) auto / minmax(0, 1fr) 24rem; }
.present .play { grid-template-columns: minmax(0, 1fr) 21rem; }
.board { position: relative; grid-area: 1 / 1; display: flex; gap: 1rem; min-width: 0; }
.board > .views { position: absolute; z-index: 3; top: 0; right: 0; }
.board > .views button { border-color: transparent; color: var(--dim); }
.board > .views [aria-pressed=true] { border-color: var(--ink); color: var(--ink); }
.picture { flex: 1 1 0; min-width: 0; display: flex; flex-direction: column; padding-top: max(1.7rem, 28px); }
.present .picture { font-size: .82rem; }
.picture .table-panel { min-height: calc(var(--rows) * 3.2em + .6em); }
.field + .table-panel .column-name { position: absolute; width: 1px; clip-path: inset(50%); }
.with-timeline .picture { padding-top: 2rem; font-size: .875rem; }
.with-timeline .timeline { min-height: 11rem; }
.with-algorithm .picture { font-size: .75rem; }
.board .algorithm { flex: 1.1 1 0; min-width: 0; padding-top: 2rem; }
.play .controls { grid-area: 2 / 1; }
/* The table shows what is chosen. Screen readers hear it here. */
.play .now-line { position: relative; }
.play .now-line strong { position: absolute; top: 0; display: block; width: 1px; height: 1px; overflow: hidden; }
.present .play .now-line { font-size: 1rem; }

.side { grid-area: 1 / 2 / 3; display: flex; flex-direction: column; justify-content: space-between; gap: .8rem; \
overflow: auto; padding: .5rem 4px 4px 1.3rem; border-left: 1px solid var(--line); }
.present .side { font-size: .875rem; }
/* A projector has no room for the title beside an answer, whose question takes its place. */
.present .task:has(.feedback, .told-answer) h1 { position: absolute; clip-path: inset(50%); }
.present .side:has(.feedback, .told-answer) { gap: .3rem; padding-top: 0; font-size: .8125rem; }
.present .source, :is(.present, .side:has(.feedback, .told-answer)) li:not(.latest) .detail { display: none; }
.task:has(.feedback, .told-answer) .question { font-size: .9375em; }
.words .told-answer { margin-top: .5em; }
.task h1 { font-size: 1.5em; line-height: 1.2; }
.task .views { flex-wrap: wrap; margin-top: .5em; }
.task .words, .feedback { margin: .6em 0; font-size: 1.0625em; line-height: 1.35; }
.task select { width: 100%; text-overflow: ellipsis; }
.answers { display: flex; flex-wrap: wrap; gap: .35em; }
.answers button { flex: 1 1 auto; min-height: max(24px, 2.3em); font-size: 1.0625em; white-space: normal; }
.answers button.correct { border-color: var(--good); color: var(--good); background: none; font-weight: 700; }
.answers button.wrong { border-color: var(--bad); color: var(--bad); background: none; font-weight: 700; }
.task .runs { margin-top: .6em; }
.source { color: var(--dim); font-size: .9375em; }
.source summary { cursor: pointer; min-height: 24px; }
.proof-link a { display: inline-block; min-height: 24px; }
.checks { line-height: 1.3; }
.checks h2 { margin: .6em 0 .2em; color: var(--dim); font-size: .8125em; letter-spacing: .06em; text-transform: uppercase; }
.checks ul { list-style: none; margin: 0; padding: 0; display: grid; gap: .15em; }
.checks li { display: grid; grid-template-columns: 1.3em minmax(0, 1fr); gap: 0 .5em; padding: .25em .4em; border-radius: .5em; }
.sign { width: 1.3em; height: 1.3em; border-radius: 50%; background: var(--good); color: var(--paper); text-align: center; }
.unjudged .sign { background: var(--dim); }
.checks .broken { background: var(--bad-soft); }
.checks .broken .sign { background: var(--bad); }
.checks .broken .sentence { color: var(--bad); font-weight: 700; }
.reason { grid-column: 2; font-size: .875em; overflow-wrap: anywhere; }
.cell.trimmed .box { width: auto; padding: 0 .3em; font-weight: 400; }
.sentence .name { color: var(--dim); font-size: .875em; }

/* Buttons keep their size in a small frame, which is then as short of room as a projector. */
@media (min-width: 48rem) and (max-height: 36rem) {
  .task:has(.feedback, .told-answer) h1 { position: absolute; clip-path: inset(50%); }
  .side:has(.feedback, .told-answer) { gap: 0; padding-top: 0; line-height: 1.25; }
  .task :is(.words, .feedback, .runs) { margin-block: .3em; line-height: 1.25; }
}

@media (max-width: 47.99rem) {
  #page:has(.play) { height: auto; min-height: 100dvh; }
  .play, .present .play { flex: 1 1 auto; display: flex; flex-direction: column; }
  .board { flex: none; }
  .picture, .present .picture { font-size: .75rem; }
  .field { flex: none; height: clamp(17em, 30dvh, 26em); }
  .field.with-clients { height: clamp(24em, 39dvh, 32em); }
  .picture .table-panel:not(.many) { --row: 2.4em; }
  .picture .table-panel { min-height: calc(var(--rows) * 2.7em + .6em); }
  .with-timeline .timeline { flex: none; height: 13rem; }
  .with-algorithm { height: 22rem; }
  .with-algorithm .picture { display: none; }
  .side { order: 1; flex: 1 0 auto; gap: .3rem; overflow: visible; padding: .3rem 0 0; border: 0; font-size: .875rem; }
  .play .controls { order: 2; }
  .task h1 { font-size: 1.2em; }
  .task .words, .feedback { margin: .3em 0; }
  /* The margin is the room of the controls and of a pinned failure. */
  .feedback { scroll-margin-bottom: 9rem; }
  .checks li { padding: .1em .3em; }
  /* The latest failure stays above the controls until the list scrolls into view. */
  .side .checks, .side .checks ul { display: contents; }
  .side .task { flex: 1 0 auto; }
  .side :is(.latest, .harm) { position: sticky; bottom: 5.2rem; z-index: 2; background: var(--bad-soft); box-shadow: 0 0 0 .25rem var(--paper); }
  .side .checks h2 { margin: 0; }
  /* A long list, such as a proof, needs the room of its heading. */
  .side .checks:has(li:nth-child(4)) h2 { position: absolute; clip-path: inset(50%); }
  .checks:has(li:nth-child(4)) li { padding-block: 0; }
}
`;
