/** The styles of the nodes' cards, and of the buttons that switch between the views of a run. */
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
.cluster .message.delivered { background: var(--link); border-color: var(--link); color: var(--on); font-weight: 600; }
.cluster .message.lost { color: var(--bad); border-color: var(--bad); text-decoration: line-through; }

.figure { flex-direction: column; gap: .25rem; min-width: 0; }
.views { display: flex; align-items: center; gap: .3rem; font-size: .8125rem; }
.views button { min-height: max(24px, 1.5rem); padding: 0 .6rem; }
@media (max-width: 47.99rem) {
  .cluster-picture { font-size: .71rem; padding: .2rem; gap: .2rem; }
  .cluster .node { padding: .1rem .2rem; }
  .node-group { gap: .1rem .2rem; }
  .node-group { flex-basis: calc(var(--nodes) * 5.2rem); }
  .station { flex-basis: 4.5rem; }
}
`;
