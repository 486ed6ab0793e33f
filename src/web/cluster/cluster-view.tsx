/**
 * The cluster picture: a card for each node, and beside it the messages on their way to that node.
 * Selecting a node or a message lists what the student can do to it.
 */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useMessagePaths } from './message-paths.js';
import type { Scene, SceneAction, SceneMessage, SceneNode } from './scene.js';
import { messageKeyOf } from './scene.js';

interface Selection {
  readonly selectedKey: string | null;
  readonly select: (key: string | null) => void;
}

export function ClusterView({ scene }: { readonly scene: Scene }) {
  const picture = useRef<HTMLDivElement>(null);
  const [selectedKey, select] = useState<string | null>(null);
  const paths = useMessagePaths(picture, scene);
  const selection: Selection = { selectedKey, select };
  const selected = [
    ...scene.groups.flatMap(({ nodes }) =>
      nodes.map(({ id, actions }) => ({ key: id, title: id, actions })),
    ),
    ...scene.messages.map((message) => ({
      key: messageKeyOf(message),
      title: `${message.text} to ${message.to}`,
      actions: message.actions,
    })),
  ].find(({ key }) => key === selectedKey);
  const closeMenu = (): void => {
    // The menu's buttons are about to disappear, and so may a message. The focus moves to its node.
    const station = picture.current!.querySelector('[aria-expanded=true]')!.closest('.station')!;
    (station.querySelector<HTMLElement>('button.node') ?? picture.current!.parentElement!).focus();
    select(null);
  };
  return (
    <div class="cluster">
      <div class="scroll" role="region" aria-label="Nodes and messages" tabIndex={0}>
        <div class={`cluster-picture${scene.groups.length > 2 ? ' crowded' : ''}`} ref={picture}>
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
                        <MessageChip key={messageKeyOf(message)} message={message} {...selection} />
                      ))}
                  </ul>
                  <NodeCard node={node} {...selection} />
                </div>
              ))}
            </section>
          ))}
        </div>
      </div>
      {selected?.actions !== undefined && selected.actions.length > 0 && (
        <ActionMenu
          key={selected.key}
          title={selected.title}
          actions={selected.actions}
          close={closeMenu}
        />
      )}
    </div>
  );
}

interface SelectableProps extends Selection {
  readonly itemKey: string;
  readonly className: string;
  readonly actions: readonly SceneAction[] | undefined;
  readonly children: ComponentChildren;
}

/** Renders a node or a message, as a button if the student can do something to it. */
const Selectable = ({
  itemKey,
  className,
  actions = [],
  selectedKey,
  select,
  children,
}: SelectableProps) =>
  actions.length === 0 ? (
    <div class={className} data-key={itemKey}>
      {children}
    </div>
  ) : (
    <button
      type="button"
      class={className}
      data-key={itemKey}
      aria-expanded={selectedKey === itemKey}
      onClick={() => select(selectedKey === itemKey ? null : itemKey)}
    >
      {children}
    </button>
  );

const NodeCard = ({
  node: { id, facts, isActive, fault, actions },
  ...selection
}: Selection & { readonly node: SceneNode }) => (
  <Selectable
    itemKey={id}
    className={`node${isActive ? ' active' : ''}${fault === undefined ? '' : ' faulty'}`}
    actions={actions}
    {...selection}
  >
    <strong class="node-name">{id}</strong>
    {facts.map(({ label, text, isChanged }) => (
      <span key={label} class={isChanged ? 'fact changed' : 'fact'}>
        {' '}
        <span class="dim">{label}:</span> {text.replaceAll('ballot ', 'ballot\u00a0')}
      </span>
    ))}
    {fault !== undefined && <span class="fault"> ✗ {fault}</span>}
  </Selectable>
);

const MessageChip = ({ message, ...selection }: Selection & { readonly message: SceneMessage }) => (
  <li>
    <Selectable
      itemKey={messageKeyOf(message)}
      className={`message ${message.status.replace(' ', '-')}`}
      actions={message.actions}
      {...selection}
    >
      {message.text}
      <span class="hidden">
        {' '}
        from {message.from} to {message.to}, {message.status}
      </span>
    </Selectable>
  </li>
);

function ActionMenu({
  title,
  actions,
  close,
}: {
  readonly title: string;
  readonly actions: readonly SceneAction[];
  readonly close: () => void;
}) {
  const menu = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => menu.current!.querySelector('button')!.focus(), []);
  // The page's shortcuts would change the step behind the open menu.
  const onKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation();
    if (event.key === 'Escape') close();
  };
  return (
    <div
      class="action-menu"
      role="group"
      aria-label={`Actions for ${title}`}
      ref={menu}
      onKeyDown={onKeyDown}
    >
      <strong>{title}</strong>
      {actions.map(({ label, perform }) => (
        <button
          type="button"
          key={label}
          onClick={() => {
            close();
            perform();
          }}
        >
          {label}
        </button>
      ))}
      <button type="button" onClick={close}>
        Cancel
      </button>
    </div>
  );
}
