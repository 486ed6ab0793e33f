/** `npm run mutation-score -- harm`: how many reports of planted bugs end in harm by the real nodes. */
import { MIN_RUNS, MIN_SCHEDULES } from '../../../src/drive/cluster/search/budget.js';
import { driveClusterModule } from '../../../src/drive/cluster/search/drive.js';
import { PLANTED_BUGS } from './timers.js';

export async function printHarmScores(): Promise<void> {
  let unsafeCount = 0;
  let confirmedCount = 0;
  for (const { name, create } of PLANTED_BUGS) {
    const bounds = { runs: MIN_RUNS, schedules: MIN_SCHEDULES };
    const { verdict, findings } = await driveClusterModule(create(), name, bounds);
    const harm = findings[0]?.harm;
    if (verdict === 'unsafe') unsafeCount++;
    if (harm?.observed) confirmedCount++;
    process.stdout.write(`${name}: ${verdict}; harm: ${harm?.observed ? harm.rule : 'none'}\n`);
  }
  process.stdout.write(`${confirmedCount} of ${unsafeCount} unsafe bugs end in harm\n`);
}
