// Runs the line in $COMMAND_LINE with cmd.exe. Under wine, Node's streams cannot use Unix pipes, so
// the command gets Windows pipes, and their output is copied to this process's file.

import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';

const child = spawn(process.env.COMMAND_LINE, { shell: true });
child.stdin.end();
for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => writeSync(1, data));
child.on('close', (status) => process.exit(status));
