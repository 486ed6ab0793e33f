/**
 * Calls one node's handlers without the search bounds. Unlike a search, it memoises only the last
 * few calls, because the states of a long trace rarely repeat.
 */

import type { Cluster, ClusterNode } from '../../../model/nodes/cluster.js';
import {
  receiveEffects,
  restartEffects,
  stepEffects,
  type Effect,
} from '../../../model/nodes/local-steps.js';
import type { Inbox } from '../../../model/nodes/network.js';
import { SearchBounds } from '../../../model/nodes/search-bounds.js';
import { typeNameOf } from '../../../model/nodes/text.js';
import type { NodeContext, NodeEnvelope } from '../../../model/nodes/types.js';
import { isSameJson } from '../../base/objects.js';
import { canonicalText } from '../../engine/general/plain-data.js';
import { BlindChoices, type Choice } from './blind-choices.js';
import { NONE, type Candidate, type LateSend } from './candidates.js';
import type { Monitor } from './monitor.js';
import type { PendingLines } from './pending-lines.js';
import type { ModelLine } from './types.js';
import { inboxOf, inboxWith } from './values.js';

/** How often one call may exceed a limit, at first and at most. This ends a loop over `within`. */
const FIRST_EXCESSES = 16;
const MAX_EXCESSES = 4096;

/** The first calls get the slow checks of the model, and then a sample. */
const CHECKED_CALLS = 128;
const SAMPLE_INTERVAL = 8191;

const MAX_RECENT_STEPS = 32;

export class Handlers {
  readonly stepNames: readonly string[];
  readonly blindChoices = new BlindChoices();
  hasReadInbox = false;
  hasQueued = false;
  /** A handler whose untried outcomes might have explained the trace. */
  cutHandler: string | undefined;
  private readonly node: ClusterNode;
  private readonly context: NodeContext & { readonly inbox: Inbox };
  private readonly searchBounds = new SearchBounds(0);
  private excessesLeft = 0;
  private callCount = 0;
  /** The lines that the current call must not read, and the choices that it has made. */
  private late: readonly LateSend[] = NONE;
  private choices: readonly Choice[] = NONE;
  private arrivals: NodeEnvelope<unknown>[] = [];
  private inbox: Inbox = [];
  private recentSteps: { name: string; local: unknown; effects: Effect[] }[] = [];
  private recentVersion = 0;

  constructor(
    private readonly cluster: Cluster,
    node: ClusterNode,
    private readonly lines: PendingLines,
    private readonly monitor: Monitor,
  ) {
    const { within, choose, readInbox } = this;
    this.stepNames = Object.keys(node.steps ?? {});
    this.node = { ...node, bounds: Object.assign(new SearchBounds(Infinity), { within, choose }) };
    this.context = {
      self: node.name,
      within,
      choose,
      get inbox() {
        return readInbox();
      },
    };
  }

  step(name: string, { move: { local }, late }: Candidate): Effect[] {
    if (late.length > 0) return this.call('step', name, local, late);
    const { version } = this.lines;
    if (version !== this.recentVersion || this.recentSteps.length === MAX_RECENT_STEPS)
      this.recentSteps = [];
    this.recentVersion = version;
    for (const recent of this.recentSteps)
      if (recent.local === local && recent.name === name) return recent.effects;
    const effects = this.call('step', name, local);
    if (!this.hasReadInbox && !this.wasCut()) this.recentSteps.push({ name, local, effects });
    return effects;
  }

  receive({ move, late }: Candidate, envelope: NodeEnvelope<unknown>): Effect[] {
    return this.call('receive', envelope, move.local, late);
  }

  restart(local: unknown): Effect[] {
    return this.call('restart', null, local);
  }

  /** Updates the inbox that the steps see. */
  noteArrival({ from, message, queued = false }: ModelLine): void {
    if (from === undefined || this.stepNames.length === 0) return;
    this.hasQueued ||= queued;
    if (queued || this.cluster.network === 'persistent') this.arrivals.push({ from, message });
    else if (this.hasQueued) {
      const inbox = this.currentInbox();
      const handled = inbox.find((envelope) => isSameJson(envelope, { from, message }));
      this.inbox = inbox.filter((envelope) => envelope !== handled);
    }
  }

  /** Returns a function that creates handlers with the inbox as it is now. */
  save(): (lines: PendingLines) => Handlers {
    const { inbox, arrivals, hasQueued } = this;
    const arrivalCount = arrivals.length;
    return (lines) => {
      const copy = new Handlers(this.cluster, this.node, lines, this.monitor);
      copy.inbox = inbox;
      copy.arrivals = arrivals.slice(0, arrivalCount);
      copy.hasQueued = hasQueued;
      return copy;
    };
  }

  /** True if what the node sends can depend on what other nodes have done. */
  canReact(): boolean {
    if (this.node.receive !== undefined) return true;
    if (this.callCount === 0)
      for (const name of this.stepNames) this.call('step', name, this.node.initial);
    return this.hasReadInbox;
  }

  private currentInbox(): Inbox {
    if (this.arrivals.length > 0) {
      const { network } = this.cluster;
      this.inbox =
        this.arrivals.length === 1
          ? inboxWith(network, this.inbox, this.arrivals[0]!)
          : inboxOf(network, [...this.inbox, ...this.arrivals]);
      this.arrivals = [];
    }
    return this.inbox;
  }

  private readonly readInbox = (): Inbox => {
    this.hasReadInbox = true;
    return [...this.currentInbox()];
  };

  private readonly within: NodeContext['within'] = (amount, limit) =>
    this.searchBounds.within(amount, limit) || --this.excessesLeft >= 0;

  private readonly choose: NodeContext['choose'] = (domain, read) => {
    // The domain keeps the bounds of the search.
    const { excessesLeft } = this;
    this.excessesLeft = 0;
    const values = this.searchBounds.choose(domain, read);
    this.excessesLeft = excessesLeft;
    const logged = this.lines.readChoices(read, this.late);
    this.choices = [...this.choices, { read, domain: values, isBlind: logged.length === 0 }];
    return [...logged.filter((value) => !values.includes(value)), ...values];
  };

  private call(
    kind: HandlerKind,
    input: HandlerInput,
    local: unknown,
    late: readonly LateSend[] = NONE,
  ): Effect[] {
    this.late = late;
    this.monitor.noteHandlerCall();
    if (this.callCount++ < CHECKED_CALLS || this.callCount % SAMPLE_INTERVAL === 0)
      this.assertPure(kind, input, local);
    let effects = this.run(kind, input, local, FIRST_EXCESSES);
    if (this.choices.length > 0) this.blindChoices.noteCall(nameOf(input), this.choices, effects);
    if (!this.wasCut()) return effects;
    for (const excesses of [2 * FIRST_EXCESSES, MAX_EXCESSES]) {
      const earlierCount = effects.length;
      effects = this.run(kind, input, local, excesses);
      // A loop that adds no outcomes is building one, which a cut would falsify.
      const isChoice = effects.length > earlierCount;
      if (!this.wasCut() || (isChoice && !this.mayLackOutcome(kind, effects))) return effects;
    }
    this.cutHandler = kind === 'step' ? `step ${input as string}` : `${kind} handler`;
    return effects;
  }

  private wasCut(): boolean {
    return this.excessesLeft < 0;
  }

  private run(kind: HandlerKind, input: HandlerInput, local: unknown, excesses: number): Effect[] {
    const { cluster, node } = this;
    this.excessesLeft = excesses;
    this.choices = NONE;
    if (kind === 'step') return stepEffects(cluster, node, input as string, local, this.context);
    if (kind === 'restart') return restartEffects(node, local);
    return receiveEffects(cluster, node, local, input as NodeEnvelope<unknown>);
  }

  private assertPure(kind: HandlerKind, input: HandlerInput, local: unknown): void {
    const argumentText = (): string => canonicalText(local) + JSON.stringify(input);
    const resultText = (): string => canonicalText(this.run(kind, input, local, FIRST_EXCESSES));
    const [before, result] = [argumentText(), resultText()];
    if (argumentText() !== before) throw new Error(`A ${kind} handler modified its arguments.`);
    if (resultText() !== result)
      throw new Error(`A ${kind} handler gave different results for the same arguments.`);
  }

  /** Assumes that the untried rounds of a loop send the same types of message as the tried ones. */
  private mayLackOutcome(kind: HandlerKind, effects: readonly Effect[]): boolean {
    if (effects.some(({ sent }) => sent.length === 0)) return true;
    if (kind === 'step' && this.lines.at(0)?.data.from !== undefined) return false;
    const [next] = this.lines.readChoices((message) => message, this.late);
    const similar = effects
      .flatMap(({ sent }) => sent)
      .filter(({ message }) => typeNameOf(message) === typeNameOf(next));
    return similar.length > 0 && !similar.some(({ message }) => isSameJson(message, next));
  }
}

type HandlerKind = 'step' | 'receive' | 'restart';
/** The name of a step, or the envelope of a receive. */
type HandlerInput = string | NodeEnvelope<unknown> | null;

function nameOf(input: HandlerInput): string {
  if (typeof input === 'string') return input;
  return input === null ? 'on restart' : `on ${typeNameOf(input.message)}`;
}
