import { expect, test } from 'vitest';
import { replayOldSchedule } from '../old-schedule.js';
import { BUILD_MS, canBuild, Project } from './project.js';

test.skipIf(!canBuild)(
  'a schedule of gRPC that 0.9.0 saved replays, and is now readable',
  { timeout: BUILD_MS },
  () => {
    expect(replayOldSchedule(new Project('encodings').folder, 'adapter.go', 'grpc')).toEqual(
      expect.arrayContaining([
        'Acceptor/Prepare {1: 3, 2: 1}',
        'Acceptor/Prepare reply {1: 3, 2: 1}',
      ]),
    );
  },
);
