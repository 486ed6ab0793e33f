// Lists the files in which no test ran, although this machine could run one. .ci/run then runs
// them by name, which includes their long tests.

import { writeFileSync } from 'node:fs';

/** @param {import('vitest/node').TestModule} module */
function isLeftOut(module) {
  const tests = [...module.children.allTests()];
  return (
    tests.every((test) => test.result().state === 'skipped') &&
    tests.some((test) => !('missingCapability' in test.meta()))
  );
}

/**
 * @param {string} listFile
 * @returns {import('vitest/node').Reporter}
 */
export const leftOutReporter = (listFile) => ({
  onTestRunEnd(modules) {
    const lines = modules.filter(isLeftOut).map((module) => `${module.relativeModuleId}\n`);
    writeFileSync(listFile, lines.join(''));
  },
});
