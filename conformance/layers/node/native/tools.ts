/** Runs the compiler and the readers of debug information, in the test's folder for scratch. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { real } from '../real.js';
import { type Tool, askBroker } from './broker.js';

const { fs } = real;

const SOURCES = fileURLToPath(new URL('shim', import.meta.url));

/** Older compilers know C23 only by this name. */
const FLAGS = ['-std=gnu2x', '-O2', '-s', '-nostdlib', '-ffreestanding', '-fno-stack-protector'];

const FLAGS_BY_SOURCE = {
  shim: ['-fPIE', '-static-pie', '-fcf-protection=none', '-U_FORTIFY_SOURCE'],
  random: ['-fPIC', '-shared'],
};

/** All processes of a test share it. */
export const scratch = { folder: '' };

const ownFile = (name: string): string => join(scratch.folder, `${name}-${real.process.pid}`);

/** Returns the tool's output. Throws an Error with the reason if it fails. */
export function runTool(tool: Tool, args: readonly string[]): string {
  const output = ownFile('output');
  askBroker('runTool', tool, args, output);
  return fs.readFileSync(output, 'utf8');
}

/** Returns the path of the binary. Compiling takes a tenth of a second, so only its own test keeps it. */
export function compile(name: keyof typeof FLAGS_BY_SOURCE): string {
  const path = join(scratch.folder, name);
  if (fs.existsSync(path)) return path;
  runTool('cc', [
    ...FLAGS,
    ...FLAGS_BY_SOURCE[name],
    '-o',
    ownFile(name),
    join(SOURCES, `${name}.c`),
  ]);
  fs.renameSync(ownFile(name), path);
  return path;
}
