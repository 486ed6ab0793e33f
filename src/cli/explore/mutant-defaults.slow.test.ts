import { afterEach, expect, it, vi } from 'vitest';
import { exploreCommand } from './explore.js';
import { allMutants, mutantsOfProtocol } from './mutant-catalogue.js';

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

async function exploreJson(...args: string[]): Promise<unknown> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await exploreCommand().parseAsync([...args, '--json'], { from: 'user' });
  return JSON.parse(log.mock.calls[0]![0] as string);
}

const isUnsafe = ({ breaks }: { breaks: string }): boolean =>
  breaks === 'agreement' || breaks === 'validity';

/**
 * These searches take most of the time, so only PAXCHECK_SLOW=all runs them without `--reduce`. The
 * option changes neither the bounds nor the verdict.
 */
const REDUCED_IDS = process.env.PAXCHECK_SLOW === 'all' ? [] : ['L2', 'L4', 'D6'];

it.each(allMutants().filter(isUnsafe))(
  'explore --mutant $id is unsafe in the default bounds ($protocol)',
  async ({ id }) => {
    const args = ['--mutant', id, ...(REDUCED_IDS.includes(id) ? ['--reduce'] : [])];
    expect(await exploreJson(...args)).toMatchObject({ verdict: 'unsafe', mutant: id });
  },
);

const singleDecreeIds = new Set(mutantsOfProtocol('synod').map(({ id }) => id));
it.each(
  mutantsOfProtocol('register').filter(
    (mutant) => isUnsafe(mutant) && singleDecreeIds.has(mutant.id),
  ),
)('explore --protocol register --mutant $id is unsafe in the default bounds', async ({ id }) => {
  expect(await exploreJson('--protocol', 'register', '--mutant', id)).toMatchObject({
    verdict: 'unsafe',
  });
});
