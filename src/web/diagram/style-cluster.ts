/** The styles of the cluster picture, and of the buttons that switch between the views of a run. */
export const CLUSTER_STYLE = `
.cluster { flex: 1 1 0; min-width: 0; min-height: 0; display: flex; flex-direction: column; \
border: 1px solid var(--line); border-radius: .6rem; }
.cluster > .scroll { flex: 1 1 0; display: grid; border-radius: inherit; }
.cluster-picture { position: relative; isolation: isolate; display: flex; flex-wrap: wrap; align-content: space-between; \
gap: .3rem .9rem; padding: .4rem .6rem; font-size: .875rem; line-height: 1.25; }
.routes { position: absolute; inset: 0; z-index: -1; width: 100%; height: 100%; fill: none; \
stroke: var(--line); stroke-width: 1.5; stroke-dasharray: 4 3; }
.routes .delivered { stroke: var(--link); stroke-width: 2.5; stroke-dasharray: none; marker-mid: url(#arrowhead); }
.routes marker path { fill: var(--link); stroke: none; }
.node-group { flex: var(--nodes) 1 calc(var(--nodes) * 7.4rem); min-width: 0; display: flex; flex-wrap: wrap; \
justify-content: center; align-content: end; gap: .1rem .4rem; }
.node-group h2 { order: 1; width: 100%; margin: 0; font-size: 1em; font-weight: 400; color: var(--dim); text-align: center; }
.messages-below { align-content: start; }
.messages-below h2 { order: 0; }
.station { flex: 1 1 6rem; min-width: 0; max-width: 17em; display: flex; flex-direction: column; justify-content: end; gap: .45rem; }
.messages-below .station { flex-direction: column-reverse; justify-content: start; }
.inbox { list-style: none; margin: 0; padding: 0; display: flex; flex-wrap: wrap; justify-content: center; gap: .15rem; }
.cluster .node, .cluster .message { min-height: 0; white-space: normal; overflow-wrap: anywhere; border: 2px solid var(--dim); }
.cluster .node { display: block; padding: .15rem .4rem .25rem; border-radius: .6rem; background: var(--soft); text-align: left; }
.node-name { display: block; text-align: center; font-size: 1.15em; }
.fact, .fault { display: block; }
.fact.changed { font-weight: 700; color: var(--link); }
.cluster .node.active { border-color: var(--link); background: var(--now); }
.cluster .node.faulty { border-color: var(--bad); background: var(--bad-soft); }
.fault { color: var(--bad); font-weight: 700; }
.cluster .message { padding: 0 .3em; font-size: .92em; border-width: 1px; border-radius: .8rem; background: var(--paper); text-align: center; }
.cluster button.message { min-height: 24px; border-color: var(--link); }
.cluster .message.delivered { background: var(--link); border-color: var(--link); color: var(--on); font-weight: 600; }
.cluster button.message.delivered:hover { background: var(--link); }
.cluster .message.lost { color: var(--bad); border-color: var(--bad); text-decoration: line-through; }
.cluster [aria-expanded=true] { box-shadow: 0 0 0 3px var(--link); }
.action-menu { display: flex; flex-wrap: wrap; align-items: center; gap: .3rem; padding: .3rem .6rem; max-height: 50%; \
overflow: auto; border-top: 1px solid var(--line); font-size: .875rem; }

.figure { flex-direction: column; gap: .25rem; min-width: 0; }
.views { display: flex; align-items: center; gap: .3rem; font-size: .8125rem; }
.views button { min-height: max(24px, 1.5rem); padding: 0 .6rem; }
.scene.view-cluster { grid-template-columns: minmax(0, 2.1fr) minmax(0, 1fr); }
.scene.view-timeline { grid-template-columns: minmax(0, 1.1fr) minmax(0, 1fr); }
.view-cluster .signs-line { grid-template-columns: minmax(0, 1fr); }
@media (min-width: 48rem) {
  .view-cluster .cluster-picture { font-size: 1.0625rem; }
  .view-cluster .node-group { flex-basis: calc(var(--nodes) * 11rem); }
  /* A class cannot scroll to clients or replicas, so these pictures are not enlarged. */
  .present .crowded { font-size: .68rem; line-height: 1.2; gap: .15rem .5rem; padding: .2rem .4rem; }
  .present .view-cluster .crowded { font-size: .8rem; }
  .present .crowded .node-group { flex-basis: calc(var(--nodes) * 8em); }
  .present .station { flex-basis: 4.5rem; gap: .3rem; }
  .present .cluster .node { padding: .1rem .2rem; }
}
@media (max-width: 47.99rem) {
  .cluster-picture { font-size: .71rem; padding: .2rem; gap: .2rem; }
  .cluster .node { padding: .1rem .2rem; }
  .node-group { gap: .1rem .2rem; }
  .node-group { flex-basis: calc(var(--nodes) * 5.2rem); }
  .station { flex-basis: 4.5rem; }
  /* A phone shows one view at a time. */
  .view-table .cluster, .view-timeline .table-panel { display: none; }
  .view-table .figure { flex: none; min-height: 0; }
  .view-table .beside { flex: 1 1 0; }
  .scene .verdict-box .note { display: block; font-size: .8125rem; line-height: 1.25; min-height: 2.5em; }
  .scene .verdict-box:has(.cause) .note, .beside:has(.next-panel, .go-on) .verdict-box .note { display: none; }
}
@media (max-width: 47.99rem) and (max-height: 47.99rem) {
  .answered + .scene .crowded { font-size: .64rem; line-height: 1.1; }
  .answered + .scene .crowded h2 { display: none; }
  .answered + .scene .crowded .station { gap: .15rem; }
}
`;
