import { posix } from 'node:path';

const stemOf = (path: string): string => path.replace(/((\.slow|\.integration)?\.test)?\.\w+$/, '');

/**
 * Selects the tests that share a file's name, or that its text mentions, as a fast path names the
 * test against its reference. Following imports would select hundreds of files for one rule.
 */
export function selectTests(file: string, text: string, tests: readonly string[]): string[] {
  if (tests.includes(file)) return [file];

  const distanceTo = (test: string): number => posix.relative(file, test).split('/').length;
  function nearestTestsNamed(name: string): string[] {
    const matches = tests.filter((test) => `/${test}`.endsWith(`/${name}`));
    const shortestDistance = Math.min(...matches.map(distanceTo));
    return matches.filter((test) => distanceTo(test) === shortestDistance);
  }

  const mentions = text.match(/\b\w[\w./-]*\.test\.ts/g) ?? [];
  const namesakes = tests.filter((test) => stemOf(test) === stemOf(file));
  return [...namesakes, ...mentions.flatMap(nearestTestsNamed)];
}
