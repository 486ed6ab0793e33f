// Builds each language's probe twice: as an ordinary program, and on the layer.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareProgram } from '../../../../src/cli/drive/program/program.js';
import { createBuildFolder } from '../../../../src/drive/adapter/temp-folder.js';
import { canRunJava, realJava } from '../java/jdk.js';
import { canRunNative } from '../native/lone-native.js';

interface Language {
  name: string;
  /** The language of its probe, if that is another. */
  speaks?: string;
  isInstalled: boolean;
  /** Operations that the language or its layer does not have. */
  lacks?: readonly string[];
  /** Node's permissions allow writes only in paxcheck's own folders. */
  createDisksFolder?: () => string;
  /** Assembles a project, and returns the commands of the probe and of its adapter. */
  build(folder: string): Promise<{ real: string[]; simulated: readonly string[] }>;
}

const succeeds = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;
const copy = (from: string, to: string) => cpSync(from, to, { recursive: true });

const python: Language = {
  name: 'Python',
  isInstalled: succeeds('python3', '-c', 'import sys; assert sys.version_info >= (3, 9)'),
  async build(folder) {
    copy(join(import.meta.dirname, 'python'), folder);
    // A version manager's launcher can take longer to start than Python does.
    const script = 'import sys; print(sys.executable)';
    const executable = execFileSync('python3', ['-c', script], { encoding: 'utf8' }).trim();
    return {
      real: [executable, '-S', `${folder}/probe.py`],
      simulated: (await prepareProgram(`${folder}/adapter.py`)).command,
    };
  },
};

/** The interpreter is a C program that we did not write, and its probe knows every scenario. */
const native: Language = {
  name: 'a native program',
  speaks: 'Python',
  isInstalled: python.isInstalled && canRunNative,
  lacks: ['link', 'mkfifo', 'chmod', 'fchmod', 'backdate', 'lock', 'connect_udp'],
  createDisksFolder: createBuildFolder,
  async build(folder) {
    const { real } = await python.build(folder);
    copy(join(import.meta.dirname, 'native'), folder);
    const { command } = await prepareProgram(`${folder}/adapter.mjs`);
    return { real, simulated: ['env', `PROBE_PYTHON=${real[0]}`, ...command] };
  },
};

const go: Language = {
  name: 'Go',
  isInstalled: succeeds('go', 'list', 'testing/synctest'),
  async build(folder) {
    copy(join(import.meta.dirname, 'go'), folder);
    writeFileSync(`${folder}/go.mod`, 'module probe\ngo 1.27\n');
    const real = `${folder}/real`;
    execFileSync('go', ['build', '-buildvcs=false', '-o', real], { cwd: folder });
    return { real: [real], simulated: (await prepareProgram(`${folder}/adapter.go`)).command };
  },
};

const java: Language = {
  name: 'Java',
  isInstalled: canRunJava,
  lacks: ['listen_unix', 'chdir', 'mkfifo', 'in', 'fchmod', 'link', 'age', 'lock'],
  async build(folder) {
    copy(join(import.meta.dirname, 'java'), folder);
    const { command } = await prepareProgram(`${folder}/Adapter.java`);
    return { real: [...realJava(command), 'Probe'], simulated: command };
  },
};

export const JAVA_CHANNELS: Language = {
  ...java,
  name: "Java's channels",
  async build(folder) {
    const { real, simulated } = await java.build(folder);
    const prefix = ['env', 'PROBE_SELECTS=true'];
    return { real: [...prefix, ...real], simulated: [...prefix, ...simulated] };
  },
};

export const LANGUAGES: readonly Language[] = [python, go, java, native];

export const scenariosFor = (
  { lacks = [] }: Language,
  scenarios: Record<string, string[]>,
): [string, string[]][] =>
  Object.entries(scenarios).filter(([, steps]) =>
    steps.every((step) => !lacks.includes(step.replace(/^n\d /, '').split(' ')[0]!)),
  );
