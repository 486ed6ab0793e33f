/** Runs a Python program as the only node. */

import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { formatCommand } from '../../../../src/base/shell.js';
import { prepareProgram } from '../../../../src/cli/drive/program/program.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { Probe } from '../../hosts/probe.js';
import { LoneProgram, writeFiles } from '../lone-program.js';

export interface Project {
  /** The lines of `main.py`, after the usual imports. */
  readonly main?: string;
  /** The body of the adapter's `start`. By default, it runs `main.py`. */
  readonly start?: string;
  /** Lines at the top of the adapter. */
  readonly preamble?: string;
  /** The first argument of `serve_program`. */
  readonly options?: string;
  /** The node of `host` and `port`, as an expression. */
  readonly nodeOf?: string;
  /** Further arguments of `serve_program`. */
  readonly operations?: string;
  /** A command that goes before Python's. */
  readonly launcher?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
}

const IMPORTS = 'import asyncio, os, random, socket, sys, threading, time';

const adapterOf = ({
  start = 'node.run("main.py")',
  preamble = '',
  options = '{}',
  nodeOf = 'port - 8000',
  operations = '',
}: Project): string => `
from paxos_program import serve_program
${IMPORTS}
${preamble}
def start(node):
${start.replaceAll(/^/gm, '    ')}
serve_program(${options}, start, node_of=lambda host, port: ${nodeOf}, ${operations})
`;

export class LoneNode extends LoneProgram {
  /** Holds `project`, and is a place outside it. */
  readonly folder: string = temporaryFolder();
  readonly project: string = join(this.folder, 'project');
  protected readonly probe: Promise<Probe>;

  constructor(project: Project) {
    super();
    const main = `${IMPORTS}\n${project.main ?? ''}\n`;
    const files = { 'adapter.py': adapterOf(project), 'main.py': main, ...project.files };
    writeFiles(this.project, files);
    this.probe = this.launch(project.launcher ?? []);
    onTestFinished(async () => (await this.probe).stop());
  }

  protected dataFolder(run: number): string {
    return join(this.folder, `disk-${run}`);
  }

  /** The working folder is not the adapter's, which `serve_program` must find by itself. */
  private async launch(launcher: readonly string[]): Promise<Probe> {
    const { command } = await prepareProgram(join(this.project, 'adapter.py'));
    return new Probe(`exec ${formatCommand([...launcher, ...command])}`, this.folder);
  }
}
