// Fails unless the JDK of the Java layer is installed. Needs the TypeScript loader.

import { findJdk } from '../../../../src/cli/drive/program/jdk.ts';

try {
  findJdk();
} catch {
  process.exitCode = 1;
}
