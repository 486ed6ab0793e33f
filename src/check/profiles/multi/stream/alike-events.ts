/**
 * Takes lines of a long log that are made of known parts (alike-lines.ts): most say of a slot what was said of many, and change nothing but its state, in a way that is
 * known (slot-states.ts). All else that an event does was done by those that it is like. Whatever is not as usual is left to LogChecker.feed;
 * alike-events.test.ts compares both.
 */
import type { Ballot } from '../../../../../model/words.js';
import { AlikeLines } from '../../../../trace/alike-lines.js';
import { CountedLines } from '../../../../trace/counted-lines.js';
import type { Skip } from '../../../../trace/parse/lines.js';
import type { BallotToken, TraceEvent } from '../../../../trace/wire/wire.js';
import { keyOfValue } from '../slots/live-terms.js';
import type { OwnBallots } from '../slots/own-ballots.js';
import { numberIn, placeAmong } from '../slots/own-ballots.js';
import { SIZE } from '../slots/slot-pages.js';
import { after, readyKey } from '../slots/slot-states.js';
import type { Step } from '../slots/slot-states.js';
import { FREQUENT, NODES, plainKey } from '../slots/step-keys.js';
import type { LogChecker } from './log.js';

/** Of lines with the same first part: an event, and what it says whatever the slot. */
interface Said {
  readonly event: TraceEvent;
  readonly node: number;
  /** As in the keys of steps. */
  readonly kind: number;
  /** One, or none. */
  readonly ballots: readonly Ballot[];
  /** The last step that gave a slot other names for its ballots: slot after slot begins alike, and then they share them. */
  renaming: { readonly step: Step; readonly own: OwnBallots; readonly names: OwnBallots } | null;
}

const KINDS: ReadonlySet<string> = new Set(['accept', 'accepted', 'chosen', 'decided', 'applied']);

/** Of logs of single nodes: what comes next of each. */
export interface Turns {
  readonly isNext: (at: string, index: number) => boolean;
  readonly pass: (at: string) => void;
}

export class AlikeEvents {
  /** The line that is looked at, or was left: the checker is given its event next. */
  line = 0;
  private readonly lines: AlikeLines<Said> | CountedLines<Said>;
  private bytes: Uint8Array = new Uint8Array(0);
  private start = 0;

  /** `tell`: is given the events that are taken, as if they had been read. `turns`: of a log without an order between nodes, whose events are taken if they may come now. */
  constructor(
    private readonly log: LogChecker,
    public tell: ((event: TraceEvent, line: number) => void) | null,
    private readonly turns: Turns | null = null,
  ) {
    this.lines = turns === null ? new AlikeLines<Said>() : new CountedLines<Said>();
  }

  /** Takes the lines from here on that are like others. Throws what LogChecker.feed throws. */
  readonly skip: Skip = (bytes, start, line) => {
    // It was left, and is asked for once more.
    if (this.line === line) return null;
    let next = start;
    for (this.line = line; this.takes(bytes, next); this.line++) next = this.lines.next;
    const lines = this.line - line;
    this.log.events += lines;
    [this.bytes, this.start] = [bytes, next];
    return lines === 0 ? null : { lines, next };
  };

  /** Told of each event that the checker has taken: from now on those that are like it are taken here. */
  learn(event: TraceEvent, line: number): void {
    const {
      terms: { header, ranks },
      spots,
      excluded,
    } = this.log;
    const { at, kind, ballot } = event as TraceEvent & { readonly ballot?: BallotToken };
    if (
      this.line !== line ||
      !KINDS.has(kind) ||
      excluded.end > 0 ||
      spots?.survey.areValuesSizes === true
    )
      return;
    const node = header.nodes.findIndex(({ id }) => id === at);
    // A leader that goes on with the ballot of another one is asked about it.
    if (node >= NODES || (kind === 'accept' && Array.isArray(ballot) && ballot[1] !== at)) return;
    this.lines.learn(this.bytes, this.start, event, () => ({
      event,
      node,
      kind: FREQUENT[kind]!,
      ballots: ballot === undefined ? [] : [ranks.of(ballot)],
      renaming: null,
    }));
  }

  private takes(bytes: Uint8Array, start: number): boolean {
    const { lines, log, turns } = this;
    const said = lines.read(bytes, start);
    if (said === undefined || !this.isUsual(said)) return false;
    const { slot } = lines;
    if (
      turns !== null &&
      (!turns.isNext(said.event.at, (lines as CountedLines<Said>).index) ||
        log.isGone(said.event.at, slot))
    )
      return false;
    const {
      slots: { pages, shapes, broad },
      configurations,
    } = log;
    if (pages.stateOf(slot) === 0 && !this.begins(slot)) return false;
    const page = pages.pageOf(slot)!;
    const place = slot % SIZE;
    // It may have been told nothing yet of events that are of many slots.
    if (
      page.seen[place] !== broad.length &&
      (configurations.isChanging || log.slots.upToDate(slot) === undefined)
    )
      return false;
    if (page.states[place]! < 0) return false;
    const shape = shapes.of(page.states[place]! - 1);
    if (configurations.isChanging && configurations.inForce(slot).quorums !== shape.state.quorums)
      return false;
    const own = page.ballots[place]!;
    const [ballot] = said.ballots;
    // What was put aside may be about this ballot.
    if (
      own.aside !== null &&
      ballot !== undefined &&
      !shape.atHand.has(numberIn(own.known, ballot))
    )
      return false;
    if (!lines.isKnown) {
      if (pages.placeOf(slot, keyOfValue(lines.said)) > 0) return false;
      lines.keep();
    }
    const isProposed =
      log.terms.isComplete('propose') && log.values.wasProposed(page.first[place]!);
    const key = plainKey(
      said.kind,
      said.node,
      ballot === undefined ? 0 : placeAmong(own.known, ballot),
      1,
      Number(isProposed),
    );
    const step = shape.steps.get(key);
    if (step === undefined || step.suspects.length > 0) return false;
    if (turns !== null) {
      if (shape.ready.get(readyKey(key, 0)) !== true) return false;
      turns.pass(said.event.at);
    }
    step.times += 1;
    page.states[place] = step.to.id + 1;
    if (step.kept !== null) page.ballots[place] = namesAfter(step, own, said);
    this.note(slot, said);
    return true;
  }

  private isUsual({ event: { at, kind } }: Said): boolean {
    const { downSince, restarts } = this.log.nodes;
    return (downSince.size === 0 || !downSince.has(at)) && (kind !== 'accept' || !restarts.has(at));
  }

  /** Something is said of this slot for the first time; false if it was forgotten. */
  private begins(slot: number): boolean {
    const { slots, forgotten } = this.log;
    if (slot <= forgotten) return false;

    slots.beginWith(slot);
    return true;
  }

  /** What the event does besides. */
  private note(slot: number, { event, ballots }: Said): void {
    const {
      log,
      line,
      tell,
      lines: { said: value },
    } = this;
    const { uses } = log.configurations;
    if (tell !== null) tell({ ...event, slot, value } as TraceEvent, line);
    if (slot > uses.highest || uses.areAsked) uses.see(slot, event, line);
    if (event.kind === 'accept') log.upto.propose(ballots[0]!, slot);
    else if (event.kind === 'applied') log.applied.apply(event.at, slot, line);
  }
}

function namesAfter(step: Step, own: OwnBallots, said: Said): OwnBallots {
  if (said.renaming?.step !== step || said.renaming.own !== own)
    said.renaming = { step, own, names: after(step, own, said.ballots) };
  return said.renaming.names;
}
