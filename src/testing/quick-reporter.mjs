// Vitest counts the tests that `npm test` leaves out as skipped, which reads like a broken
// installation. This reporter names the commands that run them instead.
import { DotReporter } from 'vitest/node';

/**
 * @template {import('vitest').RunnerTask} Task
 * @param {readonly Task[]} tasks
 * @returns {Task[]}
 */
const withoutSkipped = (tasks) =>
  tasks
    .filter(({ mode }) => mode !== 'skip')
    .map((task) => ('tasks' in task ? { ...task, tasks: withoutSkipped(task.tasks) } : task));

export class QuickReporter extends DotReporter {
  /**
   * @override
   * @param {import('vitest').RunnerTestFile[]} files
   * @param {unknown[]} errors
   * @param {number} leakCount
   */
  reportTestSummary(files, errors, leakCount) {
    // A failed hook or a name filter also skips tests, and those must stay visible.
    const hasOtherSkips =
      this.ctx.config.testNamePattern !== undefined ||
      files.some(({ result }) => result?.state === 'fail');
    super.reportTestSummary(hasOtherSkips ? files : withoutSkipped(files), errors, leakCount);
    this.log('Left out the longer tests: npm run test:long, test:integration and test:slow.');
  }
}
