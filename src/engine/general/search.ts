/**
 * The breadth-first search of the general model checker. It works on fingerprints and leaves the
 * states to a frontier. search.test.ts compares it with reference-explorer.ts on random protocols.
 */
import type { Protocol } from '../../../model/protocol.js';
import type { SearchLimits, StopReason } from '../bfs/search.js';
import type { Frontier } from './frontier.js';
import type { Heap } from './memory.js';
import { MemoryBudget } from './memory.js';
import { Pacer } from './pacer.js';
import { Findings } from './properties.js';
import type { ProtocolSearchResult } from './types.js';
import { VisitedStates } from './visited-states.js';

export interface GeneralSearchOptions extends SearchLimits {
  readonly exhaust?: boolean;
  /** Without it, the memory limit does not count the states in the queue. */
  readonly heap?: Heap;
}

type SearchOutcome<S, A> = Omit<ProtocolSearchResult<S, A>, 'symmetry' | 'collisionProbability'>;

export class GeneralSearch<S, A> {
  private readonly visited = new VisitedStates();
  private readonly findings: Findings<S, A>;
  private readonly memory: MemoryBudget;
  private limit: StopReason | null = null;
  /** The number of the state being expanded, and of its step being taken. */
  private source = -1;
  private stepIndex = 0;
  private expandedCount = 0;
  private transitions = 0;
  /** The distance of the source from the initial state, and the first state that is farther. */
  private level = 0;
  private levelEnd = 1;

  constructor(
    protocol: Protocol<S, A>,
    private readonly frontier: Frontier,
    private readonly options: GeneralSearchOptions,
  ) {
    this.findings = new Findings(protocol, frontier);
    this.memory = new MemoryBudget(options.maxBytes, options.heap);
  }

  /** Yields every few milliseconds, so that the caller can handle signals. */
  *run(): Generator<undefined, SearchOutcome<S, A>> {
    this.frontier.selectInitial();
    this.visitCandidate();
    const pacer = new Pacer();
    while (this.canContinue()) {
      this.expandStates(pacer.startBatch());
      pacer.endBatch();
      if (!this.canContinue()) break;
      this.pollLimits();
      yield;
    }
    const isComplete = this.expandedCount === this.visited.size && this.limit === null;
    const depth = this.level + (this.visited.size > this.levelEnd ? 2 : 1);
    const bytes = this.memory.usedBytes(this.bufferBytes);
    return {
      ...this.findings.results(isComplete),
      distinct: this.visited.size,
      depth,
      transitions: this.transitions,
      complete: isComplete,
      limit: this.limit,
      exploredLength: isComplete ? depth - 1 : this.level,
      bytes,
    };
  }

  private get bufferBytes(): number {
    return this.visited.bytes + this.frontier.bufferBytes;
  }

  private mustStop(): boolean {
    return this.limit !== null || (this.findings.hasViolation && this.options.exhaust !== true);
  }

  private canContinue(): boolean {
    if (this.mustStop()) return false;
    if (this.visited.size > (this.options.maxStates ?? Infinity)) this.limit = 'states';
    return this.limit === null && this.expandedCount < this.visited.size;
  }

  private pollLimits(): void {
    const { progress, interrupted } = this.options;
    progress?.({
      states: this.visited.size,
      bytes: this.memory.usedBytes(this.bufferBytes),
      length: this.level,
      queue: this.visited.size - this.expandedCount,
    });
    this.limit = this.memory.allows(this.bufferBytes) ? (interrupted?.() ?? null) : 'memory';
  }

  private expandStates(count: number): void {
    for (let expanded = 0; expanded < count && this.canContinue(); expanded++) this.expandNext();
  }

  private expandNext(): void {
    const { frontier, findings } = this;
    if (++this.source === this.levelEnd) {
      this.level++;
      this.levelEnd = this.visited.size;
    }
    const stepCount = frontier.dequeue();
    for (let stepIndex = 0; stepIndex < stepCount; stepIndex++) {
      this.stepIndex = stepIndex;
      const changesState = frontier.select(stepIndex);
      if (findings.stepProperties.length > 0) {
        findings.check(findings.stepProperties, this.stepIndicesToCandidate);
        if (this.mustStop()) return;
      }
      if (!changesState) continue;
      this.transitions++;
      if (frontier.isCandidateVisited) continue;
      if (this.visitCandidate() && this.mustStop()) return;
    }
    this.expandedCount++;
  }

  /** Returns true if the candidate is new. */
  private visitCandidate(): boolean {
    const { frontier, findings, visited } = this;
    const { fingerprint } = frontier;
    if (!visited.add(fingerprint[0]!, fingerprint[1]!, this.source, this.stepIndex)) return false;
    frontier.enqueue();
    findings.check(findings.stateProperties, this.stepIndicesToCandidate);
    if (visited.isFull && !this.tryToGrow()) this.limit = 'memory';
    return true;
  }

  private tryToGrow(): boolean {
    if (!this.memory.allows(this.bufferBytes + this.visited.growthBytes)) return false;
    try {
      this.visited.grow();
      return true;
    } catch (error) {
      // The operating system refused the allocation.
      if (error instanceof RangeError) return false;
      throw error;
    }
  }

  private readonly stepIndicesToCandidate = (): number[] =>
    this.source < 0 ? [] : [...this.visited.stepIndicesTo(this.source), this.stepIndex];
}
