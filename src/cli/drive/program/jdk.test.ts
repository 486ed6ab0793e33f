import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { findJdk } from './jdk.js';

function install(version: string, home = temporaryFolder(), tool = 'javac'): string {
  mkdirSync(join(home, 'bin'), { recursive: true });
  writeFileSync(join(home, 'bin', tool), '');
  writeFileSync(join(home, 'release'), `IMPLEMENTOR="any"\nJAVA_VERSION="${version}"\n`);
  return home;
}

test('prefers JAVA_HOME, then the path, then the usual folders, if they have release 25', () => {
  const usual = temporaryFolder();
  const [named, onPath, older] = [install('25'), install('25.0.1'), install('21.0.2')];
  const installed = install('25.0.3', join(usual, 'jdk/Contents/Home'));
  const PATH = join(onPath, 'bin');
  expect(findJdk({ JAVA_HOME: named, PATH }, [usual])).toBe(named);
  expect(findJdk({ JAVA_HOME: older, PATH }, [usual])).toBe(onPath);
  expect(findJdk({ JAVA_HOME: older }, [usual, join(usual, 'missing')])).toBe(installed);
});

test.each([
  ['1.8.0_392', 'javac', 'has only 8'],
  ['26', 'javac', 'has only 26'],
  ['25', 'java', 'no JDK was found'],
])('refuses release %s with %s, and says how to get the right one', (version, tool, message) => {
  expect(() => findJdk({ JAVA_HOME: install(version, undefined, tool) }, [])).toThrow(
    expect.objectContaining({
      message: expect.stringContaining(message),
      hint: expect.stringMatching(/Install JDK 25.*JAVA_HOME/),
    }),
  );
});
