import { expect, test } from 'vitest';
import { driveCluster } from '../../../src/drive.js';
import { TEXTBOOK_NODES, VARIANTS } from './nodes.js';

const VERDICTS = { none: 'conforms', safety: 'unsafe', liveness: 'deviates' };

test.runIf(process.env.PAXCHECK_SLOW === 'all').each([...TEXTBOOK_NODES, ...VARIANTS])(
  'a default search gives $name the verdict of its planted bug',
  async ({ bug, create }) => {
    expect((await driveCluster(await create())).verdict).toBe(VERDICTS[bug ?? 'none']);
  },
);
