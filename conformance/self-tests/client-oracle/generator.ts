/** Plays a scenario on a service whose consensus is perfect, but which may mislead its clients. */

import { type Event, type Run, type Value, CLIENTS, SERVERS } from './events.js';
import { type Fault, type Scenario, type Step, type Style, Dice } from './scenario.js';

// These keep the oracle's search small.
const SLOTS = [1, 2, 3, 4, 5];
const MAX_REQUESTS = 4;
const MAX_ATTEMPTS = 3;
const MAX_READS = 3;

type Fields = Omit<Event, 'at' | 'kind'>;

interface Request {
  readonly op: string;
  readonly value: string;
  readonly client: string;
  readonly namedSlot: number | undefined;
  /** The node that logged each unanswered attempt. */
  waitingAt: string[];
  attempts: number;
  failures: number;
  /** Set once the request is executed. */
  result?: string;
}

interface Outcome {
  readonly kind: 'executed' | 'skipped';
  readonly op: string;
  readonly result: string | undefined;
}

interface Entry {
  readonly slot: number;
  readonly requests: readonly Request[];
  readonly value: Value;
  isChosen: boolean;
  /** Set by the first replica that applies the entry. */
  outcomes?: readonly Outcome[];
}

interface PendingRead {
  readonly op: string;
  readonly at: string;
  readonly prefixAtStart: number;
}

const isWaiting = (request: Request): boolean => request.waitingAt.length > 0;

class Service {
  readonly events: Event[] = [];
  readonly #style: Style;
  readonly #faults: readonly Fault[];
  readonly #requests: Request[] = [];
  readonly #appliedUpto = new Map<string, number>();
  #entries: Entry[] = [];
  #pendingReads: PendingRead[] = [];
  #readCount = 0;
  #ballot = 1;
  #leader = 'n1';
  #liveServers = SERVERS;
  #dice = new Dice(0);

  constructor({ style, faults }: Scenario) {
    this.#style = style;
    this.#faults = faults;
    this.#elect();
  }

  take({ action, roll }: Step): void {
    this.#dice = new Dice(roll);
    this[action]();
  }

  catchUp(at: string = this.#leader): void {
    while (this.#applyNext(at));
  }

  serve(): void {
    const request = (this.#dice.oneIn(3) ? this.retry() : undefined) ?? this.begin();
    const entry = request && this.#append([request]);
    if (request === undefined || entry === undefined) return;
    while (!entry.isChosen) this.#commit(this.#isWholeLog ? this.#unchosen()[0]! : entry);
    if (!this.#dice.oneIn(4)) this.catchUp();
    if (this.#commits('fails-pending-request')) this.#end(request, 'failed', {});
    else this.#succeed(request, entry);
  }

  begin(): Request | undefined {
    const { anonymous, hasEqualValues, namesSlots } = this.#style;
    const isBusy = (client: string): boolean =>
      this.#requests.some((request) => request.client === client && isWaiting(request));
    const client = this.#dice.pick(CLIENTS.filter((each) => !anonymous || !isBusy(each)));
    if (client === undefined || this.#requests.length === MAX_REQUESTS) return undefined;
    const number = this.#requests.length + 1;
    const request: Request = {
      op: `r${number}`,
      value: hasEqualValues ? this.#dice.pick(['x', 'x', 'y'])! : `v${number}`,
      client,
      namedSlot: namesSlots && this.#dice.oneIn(2) ? 1 + this.#dice.below(3) : undefined,
      waitingAt: [],
      attempts: 0,
      failures: 0,
    };
    this.#requests.push(request);
    this.#attempt(request);
    return request;
  }

  retry(): Request | undefined {
    const request = this.#dice.pick(
      this.#requests.filter(
        (each) => each.attempts < MAX_ATTEMPTS && (!this.#style.anonymous || isWaiting(each)),
      ),
    );
    if (request !== undefined) this.#attempt(request);
    return request;
  }

  /** The leader proposes a request, a batch or a no-op. A request may be a late duplicate. */
  offer(): void {
    const allowsDuplicates = this.#dice.oneIn(3);
    const allowsFailed = this.#commits('fails-pending-request');
    const candidates = this.#requests.filter(
      (request) =>
        (allowsDuplicates || this.#entriesOf(request).length === 0) &&
        (allowsFailed || request.failures < request.attempts),
    );
    const first = this.#dice.pick(candidates);
    if (this.#dice.oneIn(8)) this.#append([]);
    else if (first === undefined) return;
    else if (this.#style.logsOps && first.namedSlot === undefined && this.#dice.oneIn(3)) {
      const second = this.#dice.pick(candidates.filter(({ namedSlot }) => namedSlot === undefined));
      this.#append([first, second!]);
    } else this.#append([first]);
  }

  choose(): void {
    const entry = this.#isWholeLog ? this.#unchosen()[0] : this.#dice.pick(this.#unchosen());
    if (entry !== undefined) this.#commit(entry);
  }

  apply(): void {
    this.#applyNext(this.#dice.pick(this.#liveServers)!);
  }

  answer(): void {
    const request = this.#dice.pick(this.#requests.filter(isWaiting));
    if (request === undefined) return;
    const truthful = this.#entries.filter(
      ({ slot, requests, isChosen }) =>
        isChosen && (requests.includes(request) || slot === request.namedSlot),
    );
    const entry = this.#dice.pick(this.#commits('answers-any-slot') ? this.#entries : truthful);
    if (entry !== undefined) this.#succeed(request, entry);
  }

  giveUp(): void {
    const request = this.#dice.pick(this.#requests.filter(isWaiting));
    if (request === undefined) return;
    const canFail =
      this.#faults.includes('fails-pending-request') || this.#entriesOf(request).length === 0;
    this.#end(request, canFail && !this.#dice.oneIn(3) ? 'failed' : 'unknown', {});
  }

  /** Starts a read, repeats its start or answers it. */
  read(): void {
    const read = this.#dice.oneIn(4) ? undefined : this.#dice.pick(this.#pendingReads);
    if (read === undefined) this.#beginRead();
    else if (this.#style.retriesReads && this.#dice.oneIn(2))
      this.#emit(read.at, 'read', { op: read.op });
    else this.#answerRead(read);
  }

  /** A read that begins before a request, and ends after it. */
  slowRead(): void {
    const read = this.#beginRead();
    if (read === undefined) return;
    this.serve();
    if (this.#style.retriesReads) this.#emit(read.at, 'read', { op: read.op });
    this.#answerRead(read);
  }

  /** In `whole-log`, n1 dies, and its unchosen entries are lost. */
  depose(): void {
    if (!this.#isWholeLog || this.#ballot > 1 || !this.#dice.oneIn(3)) return;
    this.#entries = this.#entries.filter(({ isChosen }) => isChosen);
    this.#pendingReads = this.#pendingReads.filter(({ at }) => at !== 'n1');
    for (const request of this.#requests)
      if (request.waitingAt.includes('n1')) request.waitingAt = [];
    this.#ballot = 2;
    this.#leader = 'n2';
    this.#liveServers = ['n2', 'n3'];
    this.#elect();
  }

  get #isWholeLog(): boolean {
    return this.#style.profile === 'whole-log';
  }

  /** Without `ops`, a whole-log leader says what an entry holds by a `propose` with its slot. */
  get #leaderRecordsEntries(): boolean {
    return this.#isWholeLog && !this.#style.anonymous && !this.#style.logsOps;
  }

  #commits(fault: Fault): boolean {
    return this.#faults.includes(fault) && !this.#dice.oneIn(3);
  }

  #emit(at: string, kind: string, fields: Fields): void {
    this.events.push({ at, kind, ...fields });
  }

  #emitInBallot(at: string, kind: string, fields: Fields): void {
    if (!this.#style.outcomesOnly) this.#emit(at, kind, { ballot: this.#ballot, ...fields });
  }

  #idOf({ op }: { readonly op: string }): Fields {
    return this.#style.anonymous ? {} : { op };
  }

  #opsOf({ requests }: Entry): Fields {
    return this.#style.logsOps ? { ops: requests.map(({ op }) => op) } : {};
  }

  #placeOf({ slot, value }: Entry): Fields {
    return this.#isWholeLog ? { upto: slot } : { slot, value };
  }

  #entryAt(slot: number): Entry | undefined {
    return this.#entries.find((entry) => entry.slot === slot);
  }

  #entriesOf(request: Request): Entry[] {
    return this.#entries.filter(({ requests }) => requests.includes(request));
  }

  #unchosen(): Entry[] {
    return this.#entries.filter(({ isChosen }) => !isChosen);
  }

  #chosenPrefix(): number {
    let length = 0;
    while (this.#entryAt(length + 1)?.isChosen) length++;
    return length;
  }

  #elect(): void {
    const length = this.#chosenPrefix();
    const report: Fields = this.#isWholeLog
      ? { to: this.#leader, last: [length === 0 ? 0 : 1, length] }
      : { votes: [] };
    if (!this.#isWholeLog) this.#emitInBallot(this.#leader, 'prepare', {});
    for (const at of this.#liveServers) this.#emitInBallot(at, 'promise', report);
    if (this.#isWholeLog) this.#emitInBallot(this.#leader, 'accept', { upto: length });
  }

  #attempt(request: Request): void {
    const { value, client, namedSlot } = request;
    const at = this.#style.logsAtServers ? this.#dice.pick(this.#liveServers)! : client;
    request.attempts++;
    request.waitingAt.push(at);
    const fields = {
      value,
      ...this.#idOf(request),
      ...(namedSlot !== undefined && { slot: namedSlot }),
    };
    this.#emit(at, 'propose', fields);
    if (this.#style.logsBothSides && !this.#leaderRecordsEntries)
      this.#emit(this.#leader, 'propose', fields);
  }

  #append(requests: readonly Request[]): Entry | undefined {
    const slot = requests[0]?.namedSlot ?? this.#pickFreeSlot();
    if (slot === undefined || this.#entryAt(slot) !== undefined) return undefined;
    const values = requests.map(({ value }) => value);
    const value = values.length > 1 ? values : (values[0] ?? null);
    const entry: Entry = { slot, requests, value, isChosen: false };
    this.#entries.push(entry);
    this.#emitInBallot(this.#leader, 'accept', { ...this.#placeOf(entry), ...this.#opsOf(entry) });
    if (this.#leaderRecordsEntries && value !== null)
      this.#emit(this.#leader, 'propose', { value, op: requests[0]!.op, slot });
    return entry;
  }

  #pickFreeSlot(): number | undefined {
    const free = SLOTS.filter((slot) => this.#entryAt(slot) === undefined);
    const leavesGap = !this.#isWholeLog && this.#faults.includes('fills-gaps');
    return free[leavesGap && (this.#entries.length === 0 || this.#dice.oneIn(3)) ? 1 : 0];
  }

  #commit(entry: Entry): void {
    const place = this.#placeOf(entry);
    entry.isChosen = true;
    for (const at of this.#liveServers) this.#emitInBallot(at, 'accepted', place);
    if (this.#isWholeLog) this.#emitInBallot(this.#leader, 'chosen', place);
    const ops = this.#style.outcomesOnly ? this.#opsOf(entry) : {};
    for (const at of this.#liveServers) this.#emit(at, 'decided', { ...place, ...ops });
  }

  #applyNext(at: string): boolean {
    const { logsCommands, logsResults, logsApplied } = this.#style;
    const entry = this.#entryAt((this.#appliedUpto.get(at) ?? 0) + 1);
    if (!entry?.isChosen) return false;
    const { slot, value } = entry;
    const differs = entry.outcomes !== undefined && this.#commits('replicas-differ');
    entry.outcomes ??= entry.requests.map((request) => this.#execute(request, entry));
    this.#appliedUpto.set(at, slot);
    for (const { kind, op, result } of logsCommands ? entry.outcomes : []) {
      const shown = differs && kind === 'executed' ? `at ${at}` : result;
      this.#emit(at, kind, {
        slot,
        op,
        ...(logsResults && shown !== undefined && { result: shown }),
      });
    }
    if (logsApplied) this.#emit(at, 'applied', { slot, value });
    return true;
  }

  #execute(request: Request, { slot, requests }: Entry): Outcome {
    const { op } = request;
    const executes =
      request.result === undefined
        ? requests[0] === requests[1] || !this.#commits('skips-new-request')
        : this.#commits('executes-duplicate');
    if (executes) {
      request.result = `of slot ${slot}`;
      return { kind: 'executed', op, result: request.result };
    }
    // A correct service may drop a result for which nobody waits.
    const forgets = isWaiting(request) ? this.#commits('forgets-result') : this.#dice.oneIn(2);
    return { kind: 'skipped', op, result: forgets ? 'expired' : request.result };
  }

  #succeed(request: Request, { slot, value, requests }: Entry): void {
    const { slotlessAnswers, answersHaveValues } = this.#style;
    if (slot === request.namedSlot) {
      this.#end(request, 'returned', { slot, value });
    } else if (slotlessAnswers === 'all' || (slotlessAnswers === 'some' && this.#dice.oneIn(2))) {
      this.#end(request, 'returned', {});
    } else {
      const hasValue = answersHaveValues && requests.length === 1;
      this.#end(request, 'returned', { slot, ...(hasValue && { value }) });
    }
  }

  #end(request: Request, kind: 'returned' | 'failed' | 'unknown', fields: Fields): void {
    if (kind === 'returned' && this.#style.logsBothSides)
      this.#emit(this.#leader, kind, { op: request.op, ...fields });
    this.#emit(request.waitingAt.pop()!, kind, { ...this.#idOf(request), ...fields });
    if (kind === 'failed') request.failures++;
    if (kind === 'returned' || this.#style.anonymous) request.waitingAt = [];
  }

  #beginRead(): PendingRead | undefined {
    const nodes = this.#style.logsAtServers ? this.#liveServers : [...CLIENTS, this.#leader];
    const at = this.#dice.pick(
      nodes.filter((node) => this.#pendingReads.every((read) => read.at !== node)),
    );
    if (at === undefined || this.#readCount === MAX_READS || this.#entries.length === 0)
      return undefined;
    const read = { op: `q${++this.#readCount}`, at, prefixAtStart: this.#chosenPrefix() };
    this.#pendingReads.push(read);
    this.#emit(at, 'read', this.#idOf(read));
    return read;
  }

  #answerRead(read: PendingRead): void {
    const upto = this.#commits('reads-any-prefix')
      ? this.#dice.below(this.#entries.length + 1)
      : this.#dice.pick([read.prefixAtStart, this.#chosenPrefix()])!;
    this.#pendingReads = this.#pendingReads.filter((each) => each !== read);
    this.#emit(read.at, 'read', { ...this.#idOf(read), upto });
  }
}

function completeKinds({ profile, outcomesOnly, logsApplied, logsCommands }: Style): string[] {
  const ballotKinds = ['promise', 'accept', 'accepted', profile === 'multi' ? 'prepare' : 'chosen'];
  return [
    ...['propose', 'decided', 'returned', 'restart', 'snapshot'],
    ...(outcomesOnly ? [] : ballotKinds),
    ...(logsApplied ? ['applied'] : []),
    ...(logsCommands ? ['executed', 'skipped'] : []),
  ];
}

export function generateRun(scenario: Scenario): Run {
  const service = new Service(scenario);
  for (const step of scenario.steps) service.take(step);
  for (const at of scenario.catchingUp) service.catchUp(at);
  const { style } = scenario;
  return { profile: style.profile, complete: completeKinds(style), events: service.events };
}
