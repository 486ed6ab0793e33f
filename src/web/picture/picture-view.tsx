/** The picture of a model run. Its nodes and requests are buttons that open menus. */

import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { NodeCard } from '../cluster/cluster-view.js';
import type { BallotTable } from '../playback/ballot-table.js';
import type { RunAction } from '../run/run-action.js';
import type { Run } from '../run/run.js';
import { drawnName } from './drawn.js';
import type { Envelope } from './envelopes.js';
import { Acceptor, Leader, Message } from './figures.js';
import { KeyView } from './key-view.js';
import { keyOf } from './key.js';
import { type Box, type Field, type Layout, layOut } from './layout.js';
import { MenuView } from './menu-view.js';
import { menuOfNode, menuOfRequest } from './menus.js';
import type { Figure, Picture } from './picture.js';

export interface PictureControl {
  readonly run: Run;
  readonly cursor: number;
  /** False while a menu's notes would give away a lesson's answer. */
  readonly explains: boolean;
  readonly showsKeys: boolean;
  readonly takeStep: (action: RunAction) => void;
  /** Holds back autoplay while a menu is open. */
  readonly hold: (isHeld: boolean) => void;
}

interface PictureViewProps {
  readonly picture: Picture;
  /** The table below the picture, whose cells the key explains too. */
  readonly table?: BallotTable;
  /** True if changes are animated. */
  readonly isMoving: boolean;
  /** Absent for a trace, in which the user can take no step. */
  readonly control?: PictureControl;
}

const MIN_TARGET_PX = 24.5;
const [ROW_LABEL_WIDTH, NAME_LETTER_WIDTH] = [5, 0.55];

function useField(element: RefObject<HTMLElement | null>): Field {
  const [field, setField] = useState<Field>({ width: 50, height: 24, target: 1.6 });
  const measure = (): void => {
    const { clientWidth, clientHeight } = element.current!;
    const em = Number.parseFloat(getComputedStyle(element.current!).fontSize);
    const target = Math.max(1.6, MIN_TARGET_PX / em);
    const measured = { width: clientWidth / em, height: clientHeight / em, target };
    if (clientWidth > 0)
      setField((old) => (JSON.stringify(old) === JSON.stringify(measured) ? old : measured));
  };
  // A step can resize the field, by adding a row below it.
  useLayoutEffect(measure);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return field;
}

const placed = ({ x, y }: Box) => ({ left: `${x}em`, top: `${y}em` });

function Wires({ picture, layout }: { readonly picture: Picture; readonly layout: Layout }) {
  const { clients, leaders, acceptors, envelopes } = picture;
  const wires = leaders.flatMap(({ id }) =>
    [...clients.filter((client) => client.leaders.includes(id)), ...acceptors].map(
      (peer) => [id, peer.id] as const,
    ),
  );
  const cutIds = [...leaders, ...acceptors].filter(({ isCut }) => isCut).map(({ id }) => id);
  return (
    <svg class="wires" aria-hidden="true">
      {wires.map((ends) => {
        const [start, end] = ends.map((id) => layout.nodes.get(id)!) as [Box, Box];
        const current = envelopes.find(
          ({ isCurrent, isNamed, from, to }) =>
            (isCurrent || isNamed) && ends.includes(from) && ends.includes(to),
        );
        return (
          <line
            key={ends.join()}
            class={
              ends.some((id) => cutIds.includes(id))
                ? 'cut'
                : current && `busy ${current.colour ?? ''}`
            }
            {...{ x1: `${start.x}em`, y1: `${start.y}em`, x2: `${end.x}em`, y2: `${end.y}em` }}
          />
        );
      })}
    </svg>
  );
}

function nameIn(width: number, { name }: Figure, row: readonly Figure[]): string {
  const peers = row.map((peer) => peer.name);
  return drawnName(name, peers, Math.max(3, Math.floor(width / NAME_LETTER_WIDTH)));
}

function captionStyle({ nodes, captions, captionWidth, disc }: Layout, id: string, index: number) {
  const { y, height } = captions[index]!;
  const top = y - height / 2 - (nodes.get(id)!.y - disc / 2);
  return { '--caption-top': `${top}em`, '--caption-width': `${captionWidth}em` };
}

function messageStyle(envelope: Envelope, { nodes, spots }: Layout) {
  const { x, y } = nodes.get(envelope.from)!;
  return { ...placed(spots.get(envelope)!), '--from-x': `${x}em`, '--from-y': `${y}em` };
}

function messageClass(envelope: Envelope, { nodes, spots }: Layout): string {
  const { from, to, status, colour = '', isNew, isNamed } = envelope;
  const direction = nodes.get(from)!.y < nodes.get(to)!.y ? 'downwards' : 'upwards';
  const size = spots.get(envelope)!.isDot ? 'dot' : 'pill';
  return `envelope ${size} ${direction} ${status.replace(' ', '-')} ${colour} ${isNew ? 'new' : ''} ${isNamed ? 'named' : ''}`;
}

export function PictureView({ picture, table, isMoving, control }: PictureViewProps) {
  const { clients, leaders, acceptors } = picture;
  const element = useRef<HTMLDivElement>(null);
  const field = useField(element);
  const keyEntries = keyOf(picture, table);
  const layout = layOut(picture, field, keyEntries);
  const envelopes = picture.envelopes.filter((envelope) => layout.spots.has(envelope));
  const [selectedId, select] = useState<string | null>(null);
  useLayoutEffect(() => select(null), [control?.run, control?.cursor]);
  useEffect(() => {
    control?.hold(selectedId !== null);
    return () => control?.hold(false);
  }, [selectedId]);
  const requests = envelopes.filter(({ delivery, status }) => delivery && status === 'in flight');
  const request = requests.find(({ id }) => id === selectedId);
  const anchor = request ? layout.spots.get(request) : layout.nodes.get(selectedId ?? '');
  // An open menu can cover so much of another message that a finger could not hit it.
  const canOpen = (envelope: Envelope): boolean =>
    anchor ? envelope === request : requests.includes(envelope);
  const close = (): void => {
    // A message may be about to disappear, so the focus moves to its recipient.
    const nodes = [...element.current!.querySelectorAll<HTMLElement>('[data-key]')];
    nodes.find(({ dataset }) => dataset.key === (request?.to ?? selectedId))?.focus();
    select(null);
  };
  const opener = (id: string) => ({
    disabled: control === undefined,
    'aria-expanded': control && selectedId === id,
    onClick: (event: MouseEvent) => {
      event.stopPropagation();
      select(selectedId === id ? null : id);
    },
  });
  const node = (
    { id, health, isFaulty }: Figure,
    classes: string,
    children: ComponentChildren,
    style = {},
  ) => (
    <button
      type="button"
      key={id}
      data-key={id}
      class={`${classes} ${health}${isFaulty ? ' faulty' : ''}`}
      style={{ ...placed(layout.nodes.get(id)!), ...style }}
      {...opener(id)}
    >
      {children}
    </button>
  );
  const renderMenu = (at: Box, { run, cursor, explains, showsKeys, takeStep }: PictureControl) => {
    const drawn = requests.map(({ delivery }) => delivery!);
    const menu = request
      ? menuOfRequest(run, cursor, request.delivery!)
      : menuOfNode(run, cursor, selectedId!, drawn);
    return (
      <MenuView
        key={selectedId}
        title={request ? `${request.text} to ${request.to}` : selectedId!}
        menu={explains ? menu : { ...menu, notes: [] }}
        anchor={at}
        field={field}
        showsKeys={showsKeys}
        takeStep={takeStep}
        close={close}
      />
    );
  };
  const modes = { moving: isMoving, compact: layout.isCompact, 'with-clients': clients.length > 0 };
  const rowLabel = (text: string, id: string | undefined) =>
    id &&
    layout.nodes.get(id)!.x - layout.disc / 2 > ROW_LABEL_WIDTH && (
      <span class="row-label" style={{ top: `${layout.nodes.get(id)!.y}em` }}>
        {text}
      </span>
    );
  return (
    <div
      class={['field', ...Object.entries(modes).flatMap(([name, isOn]) => (isOn ? name : []))].join(
        ' ',
      )}
      role="group"
      aria-label="Nodes and messages"
      style={{
        '--disc': `${layout.disc}em`,
        '--target': `${field.target}em`,
        '--column': `${layout.column}em`,
      }}
      ref={element}
      onClick={() => select(null)}
    >
      <Wires picture={picture} layout={layout} />
      {rowLabel('Leaders', leaders[0]?.id)}
      {rowLabel('Acceptors', acceptors[0]!.id)}
      {clients.map((client) => {
        const box = layout.nodes.get(client.id)!;
        return (
          <div
            key={client.id}
            class="client"
            style={{ ...placed(box), maxWidth: `${box.width}em` }}
          >
            <NodeCard node={client} />
          </div>
        );
      })}
      {leaders.map((leader, index) =>
        node(
          leader,
          `leader ${leader.proposal?.colour ?? ''}`,
          <Leader {...leader} name={nameIn(layout.disc, leader, leaders)} />,
          captionStyle(layout, leader.id, index),
        ),
      )}
      {acceptors.map((acceptor) =>
        node(
          acceptor,
          'acceptor',
          <Acceptor {...acceptor} name={nameIn(layout.column, acceptor, acceptors)} />,
        ),
      )}
      <KeyView entries={keyEntries} box={layout.key} />
      {envelopes.map((envelope) => (
        <button
          type="button"
          key={envelope.id}
          class={messageClass(envelope, layout)}
          style={messageStyle(envelope, layout)}
          title={envelope.text}
          {...(canOpen(envelope) ? opener(envelope.id) : { disabled: true })}
        >
          <Message {...envelope} isDot={layout.spots.get(envelope)!.isDot} />
        </button>
      ))}
      {anchor && control && renderMenu(anchor, control)}
    </div>
  );
}
