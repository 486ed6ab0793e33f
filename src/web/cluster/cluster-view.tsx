/** Shows the nodes of a trace, a schedule or a user's model as cards, with the messages on their way to each. */

import { useRef } from 'preact/hooks';
import { useMessagePaths } from './message-paths.js';
import { type Scene, type SceneMessage, type SceneNode, messageKeyOf } from './scene.js';

export function ClusterView({ scene }: { readonly scene: Scene }) {
  const picture = useRef<HTMLDivElement>(null);
  const paths = useMessagePaths(picture, scene);
  return (
    <div class="cluster">
      <div class="scroll" role="region" aria-label="Nodes and messages" tabIndex={0}>
        <div class="cluster-picture" ref={picture}>
          <svg class="routes" aria-hidden="true">
            <marker id="arrowhead" orient="auto" overflow="visible">
              <path d="M-2-2L2 0-2 2z" />
            </marker>
            {paths.map(({ key, path, status }) => (
              <path key={key} d={path} class={status === 'delivered' ? 'delivered' : ''} />
            ))}
          </svg>
          {scene.groups.map(({ title, nodes, hasMessagesBelow, fillsRow }) => (
            <section
              key={title}
              class={hasMessagesBelow ? 'node-group messages-below' : 'node-group'}
              style={{ '--nodes': nodes.length, flexBasis: fillsRow ? '100%' : undefined }}
            >
              <h2>{title}</h2>
              {nodes.map((node) => (
                <div class="station" key={node.id}>
                  <ul class="inbox">
                    {scene.messages
                      .filter(({ to }) => to === node.id)
                      .map((message) => (
                        <MessageChip key={messageKeyOf(message)} message={message} />
                      ))}
                  </ul>
                  <NodeCard node={node} />
                </div>
              ))}
            </section>
          ))}
        </div>
      </div>
    </div>
  );
}

export const NodeCard = ({
  node: { id, facts, isActive, fault },
}: {
  readonly node: SceneNode;
}) => (
  <div
    class={`node${isActive ? ' active' : ''}${fault === undefined ? '' : ' faulty'}`}
    data-key={id}
  >
    <strong class="node-name">{id}</strong>
    {facts.map(({ label, text, isChanged }) => (
      <span key={label} class={isChanged ? 'fact changed' : 'fact'}>
        {' '}
        <span class="dim">{label}:</span> {text.replaceAll('ballot ', 'ballot\u00a0')}
      </span>
    ))}
    {fault !== undefined && <span class="fault"> ✗ {fault}</span>}
  </div>
);

const MessageChip = ({ message }: { readonly message: SceneMessage }) => (
  <li>
    <div class={`message ${message.status.replace(' ', '-')}`} data-key={messageKeyOf(message)}>
      {message.text}
      <span class="hidden">
        {' '}
        from {message.from} to {message.to}, {message.status}
      </span>
    </div>
  </li>
);
