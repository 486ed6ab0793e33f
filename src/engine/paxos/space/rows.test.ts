import { expect, it } from 'vitest';
import { sampleOf } from '../../../testing/sample.js';
import { type ModelConfig, buildProtocol } from '../model-config.js';
import { renameAcceptor } from './rename.js';
import { buildStateSpace } from './space.js';

it.each<[Partial<ModelConfig>, number[]]>(
  sampleOf(1, [
    [{ values: 3 }, [1, 2, 0]],
    [{ mutant: 'A1', ballots: 3 }, [1, 0]],
    [{ mutant: 'P10' }, [1, 0]],
    [{ protocol: 'multi', slots: 2, mutant: 'M8' }, [0, 1, 3, 2]],
    [{ protocol: 'fast' }, [2, 1, 0]],
  ]),
)(
  'permuting values message by message matches renaming each whole row: %j',
  (config, permutation) => {
    const { rows, findStateIndex, permuteValues } = buildStateSpace(
      buildProtocol({ acceptors: 3, ballots: 2, values: 2, ...config }),
      'none',
      [],
    ).tables[0]!;
    expect([...permuteValues(permutation)]).toEqual(
      rows.map((row) => findStateIndex(renameAcceptor(row, permutation))),
    );
  },
);
