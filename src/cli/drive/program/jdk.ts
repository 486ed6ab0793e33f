/** Finds the JDK that the Java layer needs. */

import { existsSync, readFileSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { DriverError } from '../../../drive/drive.js';
import { JDK_RELEASE } from '../../terminal/jdk-release.js';

const ADVICE =
  `Install JDK ${JDK_RELEASE}, for example from adoptium.net, and set JAVA_HOME to it. ` +
  'Your program may still be compiled for any Java from 8 on.';

const USUAL_FOLDERS = [
  '/usr/lib/jvm',
  '/usr/java',
  '/opt/java',
  '/Library/Java/JavaVirtualMachines',
  ...['.sdkman/candidates/java', '.jdks', 'Library/Java/JavaVirtualMachines'].map((folder) =>
    join(homedir(), folder),
  ),
];

function listHomes({ JAVA_HOME, PATH = '' }: NodeJS.ProcessEnv, folders: readonly string[]) {
  const compilers = PATH.split(delimiter).map((folder) => join(folder, 'javac'));
  const installed = folders
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  return [
    ...(JAVA_HOME ? [JAVA_HOME] : []),
    ...compilers
      .filter((file) => existsSync(file))
      .map((file) => dirname(dirname(realpathSync(file)))),
    ...installed.flatMap((folder) => [folder, join(folder, 'Contents/Home')]),
  ].filter((home) => ['release', 'bin/javac'].every((name) => existsSync(join(home, name))));
}

const releaseOf = (home: string): string =>
  /^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(readFileSync(join(home, 'release'), 'utf8'))?.[1] ?? '?';

/** Returns the JDK's folder. Throws DriverError. */
export function findJdk(environment = process.env, folders = USUAL_FOLDERS): string {
  const homes = listHomes(environment, folders);
  const found = homes.find((home) => releaseOf(home) === JDK_RELEASE);
  if (found !== undefined) return found;
  const others = [...new Set(homes.map(releaseOf))].join(', ');
  throw new DriverError(
    'ADAPTER_NOT_FOUND',
    `Testing a Java program needs JDK ${JDK_RELEASE}, but ${others ? `this machine has only ${others}` : 'no JDK was found'}`,
    {},
    ADVICE,
  );
}
