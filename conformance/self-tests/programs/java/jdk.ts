import { findJdk } from '../../../../src/cli/drive/program/jdk.js';

function isInstalled(): boolean {
  try {
    findJdk();
    return true;
  } catch {
    return false;
  }
}

export const canRunJava: boolean = process.platform !== 'win32' && isInstalled();

/** Returns the command of an ordinary JVM with the classes that were built for an `Adapter`. */
export const realJava = (command: readonly string[]): string[] => [
  command[0]!,
  ...['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Djava.rmi.server.hostname=127.0.0.1'],
  ...['-cp', command[command.indexOf('Adapter') + 1]!],
];
