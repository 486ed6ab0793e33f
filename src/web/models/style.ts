/** The styles of the screen for a user's model. */
export const MODEL_STYLE = `
.model h1 { overflow-wrap: anywhere; }
.model h1 .dim { font-size: .7em; font-weight: 400; }
.model-run { flex: 1 1 0; min-height: 0; display: grid; gap: .5rem .9rem; \
grid-template: minmax(0, 1fr) 11rem / minmax(0, 1.15fr) minmax(0, 1fr); }
.model-run .figure { grid-area: 1 / 2 / 3; }
.model-cluster { display: flex; min-height: 0; min-width: 0; }
.model-cluster .cluster-picture { align-content: end; }
.model-cluster .node-group { flex-basis: 100%; }
.model-cluster .station { max-width: 20em; }
.model-cluster li:has(.delivered) { order: 1; }
/* A route between peers would run behind the nodes between them. */
.model-cluster .routes { display: none; }
.model-run .what { font-size: .8125rem; }
.model-changes { padding: .3rem .7rem; font-size: .875rem; line-height: 1.3; }
.model-changes h2 { margin: 0; font-size: 1.1em; overflow-wrap: anywhere; }
.model-changes table { width: 100%; border-collapse: collapse; }
.model-changes th, .model-changes td { text-align: left; vertical-align: top; \
padding: .05rem .6rem .05rem 0; border-bottom: 1px solid var(--line); }
.model-changes td { font-family: ui-monospace, monospace; font-size: .9em; overflow-wrap: anywhere; min-width: 7em; }
@media (max-width: 47.99rem) {
  #page:has(.model-run) { height: auto; grid-template-columns: minmax(0, 1fr); }
  .model-run { flex: none; grid-template: auto auto 20rem / minmax(0, 1fr); }
  .model-run .figure { grid-area: auto; }
  .model-cluster { min-height: 26rem; }
  .model-cluster .cluster > .scroll { flex-basis: auto; }
  .model-cluster .message { padding: 0 .2rem; font-size: .6875rem; }
  .model-changes { min-height: 11rem; font-size: .8125rem; }
}
`;
