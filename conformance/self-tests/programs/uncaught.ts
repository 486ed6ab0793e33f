import { expect, onTestFinished } from 'vitest';

/** Collects the exceptions that a node's answers report. One that the test does not take fails it. */
export class UncaughtErrors {
  private readonly tracebacks: string[] = [];

  constructor() {
    onTestFinished(() => expect(this.tracebacks, 'uncaught exceptions').toEqual([]));
  }

  note({ uncaught }: { readonly uncaught?: string }): void {
    if (uncaught !== undefined) this.tracebacks.push(uncaught);
  }

  take(): string[] {
    return this.tracebacks.splice(0);
  }
}
