/**
 * Finds reads of fields that are not there. JavaScript gives `undefined` for such a read, which
 * can make an invariant vacuous or a node deaf. The fields of every state are recorded, so a rare
 * field causes no warning. Watching reads is slow, so only a sample of calls is repeated for it.
 */

import type { Cluster, ClusterNode } from '../../../../model/nodes/cluster.js';
import { localSteps } from '../../../../model/nodes/local-steps.js';
import type { Inbox } from '../../../../model/nodes/network.js';
import type { ProtocolProperty, ProtocolStep } from '../../../../model/protocol.js';
import { evaluate } from '../properties.js';
import type { FieldRead, FieldUse } from './missing-fields.js';
import { type Place, ENTRY, isContainer, isIdentifier, isRecord, Places } from './place.js';

export interface FieldOptions {
  /** Whether the result lists the absent fields that the model reads. Default: false. */
  readonly watchesFields?: boolean;
}

/** The gap between watched calls grows by one after this many calls. */
const CALLS_PER_GAP = 128;
/** New kinds of data lead to new branches, so the calls that follow a discovery are watched too. */
const CALLS_PER_DISCOVERY = 8;
const MAX_DISCOVERY_CALLS = 1024;
/** Unlike a state, an action may be circular. */
const ACTION_DEPTH = 4;

/** A property, or the handlers of a group. */
class Reader {
  readonly keysByPlace = new Map<Place, Set<string>>();
  private calls = 0;
  private nextWatchedCall = 0;
  private discoveries = 0;
  private callOfDiscovery = 0;
  private discoveryCalls = 0;

  constructor(
    readonly kind: FieldRead['kind'],
    readonly name: string,
  ) {}

  /** Counts a call, and returns true if it belongs to the sample. */
  takeTurn(discoveries: number): boolean {
    const call = this.calls++;
    if (discoveries !== this.discoveries) this.callOfDiscovery = call;
    this.discoveries = discoveries;
    if (call === this.nextWatchedCall) {
      this.nextWatchedCall += 1 + Math.floor(call / CALLS_PER_GAP);
      return true;
    }
    return (
      call < this.callOfDiscovery + CALLS_PER_DISCOVERY &&
      this.discoveryCalls++ < MAX_DISCOVERY_CALLS
    );
  }

  readonly noteRead = (place: Place, key: string): void => {
    const keys = this.keysByPlace.get(place);
    if (keys === undefined) this.keysByPlace.set(place, new Set([key]));
    else keys.add(key);
  };
}

export class FieldWatch<S, A> {
  readonly state: Place;
  readonly action: Place;
  readonly message: Place;
  /** The place of each node's local state. The nodes of a group share it. */
  readonly locals: readonly Place[];
  private readonly places: Places;
  private readonly propertyReaders: readonly Reader[];
  /** Has only the groups whose restart has dropped a field. */
  private readonly handlerReaders = new Map<string, Reader>();

  constructor(
    private readonly properties: readonly ProtocolProperty<S, A>[],
    readonly cluster: Cluster | undefined,
  ) {
    this.places = new Places(cluster?.nodes.map(({ name }) => name) ?? []);
    this.state = this.places.add('state');
    this.action = this.places.add('action', ACTION_DEPTH);
    this.message = this.places.add('message');
    this.locals = cluster === undefined ? [] : this.declareCluster(cluster);
    for (const place of [this.state, this.message, ...this.locals]) place.isWhole = true;
    this.propertyReaders = properties.map(({ name }) => new Reader('property', name));
  }

  /** Counts an evaluation, and returns true if `watchProperty` should repeat it. */
  takeTurn(propertyIndex: number): boolean {
    return this.propertyReaders[propertyIndex]!.takeTurn(this.places.discoveries);
  }

  /** The states and the action must have been noted. */
  watchProperty(propertyIndex: number, source: S, { action, next }: ProtocolStep<S, A>): void {
    const { noteRead } = this.propertyReaders[propertyIndex]!;
    attempt(() =>
      evaluate(this.properties[propertyIndex]!, this.state.watch(source, noteRead), {
        action: this.action.watch(action, noteRead),
        next: this.state.watch(next, noteRead),
      }),
    );
  }

  noteRestart(node: number, before: unknown, after: unknown): void {
    const definition = this.cluster!.nodes[node]!;
    this.noteDrops(definition, this.locals[node]!, before, after, definition.initial);
  }

  lacksDroppedField(node: number, local: unknown): boolean {
    const { group } = this.cluster!.nodes[node]!;
    return this.handlerReaders.has(group) && lacksDropped(this.locals[node]!, local);
  }

  /** Takes a local state for which `lacksDroppedField` holds. */
  watchHandlers(node: number, local: unknown, readInbox: () => Inbox): void {
    const definition = this.cluster!.nodes[node]!;
    const reader = this.handlerReaders.get(definition.group)!;
    if (!reader.takeTurn(this.places.discoveries)) return;
    const watched = this.locals[node]!.watch(local, (place, key, field) => {
      if (field === undefined && place.dropped.has(key)) reader.noteRead(place, key);
    });
    attempt(() => localSteps(this.cluster!, definition, watched, readInbox()));
  }

  use(): FieldUse {
    const readers = [...this.propertyReaders, ...this.handlerReaders.values()];
    return {
      places: this.places.all.map(({ path, children, mayBeDictionary, hasMixedTypes }) => ({
        path,
        fields: [...children.keys()],
        mayBeDictionary,
        hasMixedTypes,
      })),
      reads: readers.flatMap(({ kind, name, keysByPlace }) =>
        [...keysByPlace].flatMap(([{ path, children }, keys]) =>
          [...keys].filter(isFieldName).map((field) => ({
            kind,
            reader: name,
            place: path,
            field,
            segment: children.has(field) ? field : this.places.segmentOf(field),
          })),
        ),
      ),
    };
  }

  /** Declares the fields that every node model has, and returns the places of the local states. */
  private declareCluster({ groups, nodes }: Cluster): Place[] {
    const { state, action, message } = this;
    const envelope = state.declare('inboxes').declare(ENTRY).declare(ENTRY);
    const send = action.declare('sent').declare(ENTRY);
    for (const holder of [envelope, send, action]) holder.declare('message', message);
    for (const key of ['kind', 'node', 'name', 'from']) action.declare(key);
    envelope.declare('from');
    send.declare('to');
    state.declare('crashes');
    const allGroups = state.declare('nodes');
    for (const group of groups) allGroups.declare(group);
    return nodes.map(({ group }) => allGroups.child(group).child(ENTRY));
  }

  private noteDrops(
    node: ClusterNode,
    place: Place,
    before: unknown,
    after: unknown,
    initial: unknown,
  ): void {
    if (before === after || !isContainer(before) || !isContainer(after)) return;
    for (const key of Object.keys(before)) {
      const initialField = isContainer(initial) ? initial[key] : undefined;
      if (after[key] !== undefined) {
        this.noteDrops(node, place.child(key), before[key], after[key], initialField);
        continue;
      }
      // Handlers already cope without a field that the node starts without.
      const isRequired = isRecord(initial)
        ? initialField !== undefined
        : !place.isWhole && !place.mayBeDictionary && Object.keys(after).length > 0;
      if (!isRequired || before[key] === undefined) continue;
      if (!place.isWhole && this.places.segmentOf(key) === ENTRY) continue;
      place.dropped.add(key);
      if (!this.handlerReaders.has(node.group))
        this.handlerReaders.set(node.group, new Reader('restart', node.group));
    }
  }
}

/** `JSON.stringify` asks every object for `toJSON`. */
const isFieldName = (key: string): boolean => isIdentifier(key) && key !== 'toJSON';

function lacksDropped(place: Place, value: unknown): boolean {
  if (!isContainer(value)) return false;
  for (const key of place.dropped) if (value[key] === undefined) return true;
  return Object.keys(value).some((key) => lacksDropped(place.child(key), value[key]));
}

function attempt(call: () => unknown): void {
  try {
    call();
  } catch {
    // The search reports the model's own errors. Others, as from structuredClone, are the proxy's.
  }
}
