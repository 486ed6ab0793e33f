/** Example: a unit test that checks an implementation's events as they happen. */
import { describe, expect, it } from 'vitest';
// In your own project, import these from 'paxcheck'.
import { createChecker, describeCheck, type Checker } from '../src/index.js';

/** A hand-written acceptor. With `ignoresPromise`, it votes without checking its promise. */
class MyAcceptor {
  private promised = 0;
  private vote: { ballot: number; value: string } | null = null;

  constructor(
    private readonly id: string,
    private readonly checker: Checker,
    private readonly ignoresPromise = false,
  ) {}

  prepare(ballot: number): boolean {
    if (ballot <= this.promised) return false;
    this.promised = ballot;
    this.report({ kind: 'promise', ballot, votes: this.vote === null ? [] : [this.vote] });
    return true;
  }

  accept(ballot: number, value: string): boolean {
    if (ballot < this.promised && !this.ignoresPromise) return false;
    this.promised = Math.max(this.promised, ballot); // A vote also raises the promise.
    this.vote = { ballot, value };
    this.report({ kind: 'accepted', ballot, value });
    return true;
  }

  /**
   * Passes the event to the checker. A violation throws here, so the stack trace shows the
   * offending call.
   */
  private report(
    event:
      | { kind: 'promise'; ballot: number; votes: { ballot: number; value: string }[] }
      | { kind: 'accepted'; ballot: number; value: string },
  ): void {
    const [violation] = this.checker.add({ at: this.id, ...event });
    if (violation !== undefined)
      throw new Error(`${violation.rule}: expected ${violation.expected}, got ${violation.got}`);
  }
}

const createThreeNodeChecker = (): Checker =>
  createChecker({
    nodes: ['a1', 'a2', 'a3'].map((id) => ({ id, roles: ['acceptor'] })),
    complete: ['promise', 'accepted'],
  });

describe('an implementation that reports its events to a checker', () => {
  it('conforms while it satisfies the rules', () => {
    const checker = createThreeNodeChecker();
    const acceptors = ['a1', 'a2', 'a3'].map((id) => new MyAcceptor(id, checker));
    for (const acceptor of acceptors)
      expect([
        acceptor.prepare(1),
        acceptor.accept(1, 'x'),
        acceptor.prepare(2),
        acceptor.accept(1, 'x'),
      ]).toEqual([true, true, true, false]);
    expect(checker.result().verdict).toBe('conforms');
  });

  it('refuses an accept below its vote, even if it received no prepare', () => {
    const acceptor = new MyAcceptor('a1', createThreeNodeChecker());
    expect([acceptor.accept(2, 'y'), acceptor.accept(1, 'x')]).toEqual([true, false]);
  });

  it('fails at the step that violates a rule, and the report names the rule', () => {
    const checker = createThreeNodeChecker();
    const acceptor = new MyAcceptor('a1', checker, true);
    acceptor.prepare(2);
    expect(() => acceptor.accept(1, 'x')).toThrow(
      'promise-kept: expected no new vote below ballot 2, got a vote for "x" in ballot 1',
    );
    expect(describeCheck(checker.result()).join('\n')).toContain('promise-kept');
  });
});
