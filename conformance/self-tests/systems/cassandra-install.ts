/** Downloads Cassandra and its clients into `node_modules/.cache`, and finds a Java that fits. */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureInstalled } from './install.js';

const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/systems', import.meta.url));
const DOWNLOAD_TIMEOUT_MS = 300_000;

const CQLSH_VERSION = '6.2.2';
const DRIVER_VERSION = '4.10.0';

/** Debian's, because cqlsh's driver has no build for Python 3.15. */
export const CQLSH_PYTHON = '/usr/bin/python3';
export const CQLSH_FOLDER = join(CACHE, `cqlsh-${CQLSH_VERSION}`);
export const DRIVER_FOLDER = join(CACHE, `cassandra-driver-${DRIVER_VERSION}`);
export const jarFolder = (version: string): string => join(CACHE, `cassandra-${version}`);

const DEBIAN_ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;
const DEBIAN_JAVA_17 = `/usr/lib/jvm/java-17-openjdk-${DEBIAN_ARCHITECTURE}/bin/java`;

const supportedJavaVersions = (version: string): number[] =>
  version.startsWith('4.') ? [11] : [11, 17];

/** Returns a `java` program that can run this version of Cassandra. */
export function findJava(version: string): string | undefined {
  const home = process.env.JAVA_HOME;
  const candidates = [...(home ? [join(home, 'bin/java')] : []), 'java', DEBIAN_JAVA_17];
  return candidates.find((java) => {
    const { status, stdout } = spawnSync(java, ['--version'], { encoding: 'utf8' });
    return status === 0 && supportedJavaVersions(version).includes(Number(/\d+/.exec(stdout)));
  });
}

/** Returns the reason if something cannot be installed. */
export function installCassandra(version: string): string | undefined {
  return (
    installJava(version) ??
    installJars(version) ??
    ensureInstalled([CQLSH_PYTHON, '/usr/bin/pip3'], ['python3', 'python3-pip']) ??
    download(CQLSH_FOLDER, CQLSH_PYTHON, [
      ...['-m', 'pip', 'install', '--target', '.'],
      `cqlsh==${CQLSH_VERSION}`,
    ]) ??
    download(DRIVER_FOLDER, 'npm', [
      ...['install', '--prefix', '.', '--ignore-scripts', '--no-audit', '--loglevel=error'],
      `cassandra-driver@${DRIVER_VERSION}`,
    ])
  );
}

function installJava(version: string): string | undefined {
  if (findJava(version) !== undefined) return undefined;
  const supported = supportedJavaVersions(version);
  return supported.includes(17)
    ? ensureInstalled([DEBIAN_JAVA_17], ['openjdk-17-jre-headless'])
    : `Cassandra ${version} needs Java ${supported.join(' or ')}; set JAVA_HOME`;
}

function installJars(version: string): string | undefined {
  const pom = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>paxcheck</groupId>
  <artifactId>live-cassandra</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.cassandra</groupId>
      <artifactId>cassandra-all</artifactId>
      <version>${version}</version>
    </dependency>
  </dependencies>
</project>
`;
  const args = ['--quiet', '--batch-mode', 'dependency:copy-dependencies', '-DoutputDirectory=.'];
  return (
    ensureInstalled(['mvn'], ['maven']) ??
    download(jarFolder(version), 'mvn', args, { 'pom.xml': pom })
  );
}

/**
 * Runs a package manager, at most twice, in a new folder that contains `files`. The folder gets its
 * final name only on success, so an interrupted download is never taken for a complete one.
 */
function download(
  target: string,
  program: string,
  args: readonly string[],
  files: Readonly<Record<string, string>> = {},
): string | undefined {
  if (existsSync(target)) return undefined;
  mkdirSync(dirname(target), { recursive: true });
  const folder = mkdtempSync(`${target}-partial-`);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const attempt = (): string | undefined => {
    const { status, stdout, stderr, error } = spawnSync(program, args, {
      cwd: folder,
      encoding: 'utf8',
      timeout: DOWNLOAD_TIMEOUT_MS,
    });
    if (status === 0) return undefined;
    return error?.message ?? /^.*error.*$/im.exec(stdout + stderr)?.[0] ?? `exit code ${status}`;
  };
  const failure = attempt() === undefined ? undefined : attempt();
  if (failure === undefined) {
    renameSync(folder, target);
    return undefined;
  }
  rmSync(folder, { recursive: true });
  return `${program} could not download ${target}: ${failure}`;
}
