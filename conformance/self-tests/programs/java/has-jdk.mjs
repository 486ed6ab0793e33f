// Fails unless the JDK of the Java layer is installed. Needs the TypeScript loader.

import { canRunJava } from './jdk.ts';

process.exitCode = canRunJava ? 0 : 1;
