// Appends the seconds that each test file took to a list, whose largest entries .ci/run prints.

import { appendFileSync } from 'node:fs';

/**
 * @param {string} listFile
 * @returns {import('vitest/node').Reporter}
 */
export const fileTimesReporter = (listFile) => ({
  onTestModuleEnd(module) {
    const { duration, collectDuration } = module.diagnostic();
    const seconds = Math.round((duration + collectDuration) / 1000);
    appendFileSync(listFile, `${seconds} s  ${module.relativeModuleId}\n`);
  },
});
