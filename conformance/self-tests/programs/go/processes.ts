import { readFileSync } from 'node:fs';

/** Works only on Linux. A process that no one has waited for counts as ended. */
export function isRunning(id: number): boolean {
  try {
    return !readFileSync(`/proc/${id}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
}
