// Builds each language's probe twice: as an ordinary program, and on the layer.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const STARTERS = join(import.meta.dirname, '../../../starters');

interface Language {
  name: string;
  isInstalled: boolean;
  /** Assembles a project, and returns the commands of the probe and of its adapter. */
  build(folder: string): { real: string[]; simulated: string[] };
}

const succeeds = (program: string, ...args: string[]) => spawnSync(program, args).status === 0;
const copy = (from: string, to: string) => cpSync(from, to, { recursive: true });

const python: Language = {
  name: 'Python',
  isInstalled: succeeds('python3', '-c', 'import sys; assert sys.version_info >= (3, 9)'),
  build(folder) {
    copy(join(import.meta.dirname, 'python'), folder);
    copy(`${STARTERS}/program/python/paxos-program/paxos_program`, `${folder}/paxos_program`);
    copy(`${STARTERS}/cluster/python/paxos-cluster/paxos_host.py`, `${folder}/paxos_host.py`);
    // A version manager's launcher can take longer to start than Python does.
    const script = 'import sys; print(sys.executable)';
    const executable = execFileSync('python3', ['-c', script], { encoding: 'utf8' }).trim();
    return {
      real: [executable, '-S', `${folder}/probe.py`],
      simulated: [executable, `${folder}/adapter.py`],
    };
  },
};

const go: Language = {
  name: 'Go',
  isInstalled: succeeds('go', 'list', 'testing/synctest'),
  build(folder) {
    const layer = `${folder}/paxosprogram`;
    copy(`${STARTERS}/program/go/paxosprogram`, layer);
    renameSync(`${layer}/_go.mod`, `${layer}/go.mod`);
    for (const file of ['host.go', 'repeatable'])
      copy(`${STARTERS}/cluster/go/paxoscluster/${file}`, `${layer}/${file}`);
    const sources = join(import.meta.dirname, 'go');
    for (const file of readdirSync(sources))
      copy(join(sources, file), join(file === 'adapter.go' ? layer : folder, file));
    writeFileSync(`${folder}/go.mod`, 'module probe\ngo 1.25\n');
    const [real, simulated] = [`${folder}/real`, `${folder}/simulated`];
    execFileSync('go', ['build', '-buildvcs=false', '-o', real], { cwd: folder });
    execFileSync('go', ['run', './repeatable', 'program', '-o', simulated, '..'], { cwd: layer });
    return { real: [real], simulated: [simulated] };
  },
};

export const LANGUAGES: readonly Language[] = [python, go];
