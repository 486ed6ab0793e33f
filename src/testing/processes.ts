import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';

/** Lists the processes, except zombies, whose command line contains the text. */
export function processesWith(text: string): string[] {
  const ownPid = String(process.pid);
  try {
    return readdirSync('/proc').filter((pid) => {
      if (!/^\d+$/.test(pid) || pid === ownPid) return false;
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(text);
      } catch {
        return false;
      }
    });
  } catch {
    return execFileSync('ps', ['-A', '-o', 'args='], { encoding: 'utf8' })
      .split('\n')
      .filter((line) => line.includes(text));
  }
}
