/** What "explore" was asked for, as the engine wants it; limits, progress and Ctrl-C. */
import { availableParallelism, totalmem } from 'node:os';
import {
  REGISTER_PROPERTIES,
  propertiesOf,
  propertyNamed,
} from '../../../model/properties/invariants.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { logMutantNamed } from '../../../model/mutants/log-mutants.js';
import { mutantNamed } from '../../../model/mutants/mutants.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Recipe, Relative } from '../../engine/recipe.js';
import { mutantsOf, protocolOf } from '../../engine/recipe.js';
import type { Progress } from '../../engine/bfs/search.js';
import type { Symmetry } from '../../engine/space/symmetry.js';
import { exploreRecipe } from '../../engine/threads/threads-node.js';
import { walk } from '../../engine/random-walk.js';
import type { ExploreReport } from '../../report/explore/explore.js';
import type { WalkReport } from '../../report/explore/walk-report.js';
import { count, plural } from '../../base/base.js';
import { MAX_THREADS, quorumsFor } from '../terminal/options.js';
import { progress } from '../terminal/progress.js';
import { UsageError } from '../terminal/usage-error.js';

/** What can be explored. */
export const PROTOCOLS = ['synod', 'register', 'multi', 'reconfiguration', 'fast'] as const;
export const PROTOCOLS_TEXT =
  'synod: one decision; multi: a log (Multi-Paxos); reconfiguration: a log that decides about its members; fast: clients propose in ballot 1 (Fast Paxos); register: a value that changes';

/** What a protocol is about. */
const ABOUT = {
  synod: 'of one decision',
  register: 'of registers',
  multi: 'of logs',
  reconfiguration: 'of logs that decide about their members',
  fast: 'of fast ballots',
} as const;

const namedIn = (protocol: Relative | undefined, id: string): Mutant | undefined =>
  protocol === undefined
    ? mutantNamed(id)
    : protocol === 'multi'
      ? logMutantNamed(id)
      : mutantsOf(protocol).find((each) => each.id === id);

export function mutantFor(id: string, protocol?: Relative): Mutant {
  const mutant = namedIn(protocol, id);
  if (mutant !== undefined) return mutant;
  const all = mutantsOf(protocol);
  const alike = all.find((each) => each.id.toLowerCase() === id.toLowerCase());
  const elsewhere = ([undefined, 'register', 'multi', 'reconfiguration', 'fast'] as const).some(
    (other) => namedIn(other, id) !== undefined,
  );
  throw new UsageError(
    `there is no mutant ${id}${elsewhere ? ` ${ABOUT[protocol ?? 'synod']}` : ''}`,
    alike
      ? `did you mean ${alike.id}?`
      : `one of ${all.map((each) => each.id).join(' ')}; "paxcheck mutants${protocol === undefined ? '' : ` -p ${protocol}`}" says what they are`,
  );
}

function propertiesFor(names: readonly string[], protocol?: Relative): readonly Property[] {
  const own = propertiesOf(
    protocol === undefined ? {} : { profile: protocol === 'reconfiguration' ? 'multi' : protocol },
  );
  if (names.length === 0) return own;
  return names.map((name) => {
    const property = propertyNamed(name);
    const isForeign =
      property !== undefined &&
      !own.some((each) => each.name === name) &&
      (protocol !== undefined || REGISTER_PROPERTIES.includes(property));
    if (property === undefined || isForeign)
      throw new UsageError(
        `there is no invariant ${name}${isForeign ? ` ${ABOUT[protocol ?? 'synod']}` : ''}`,
        `${isForeign && protocol !== 'register' ? 'it is one of registers: --protocol register; here ' : ''}one of ${own.map((each) => each.name).join(', ')}`,
      );
    return property;
  });
}

/** The options that make the cluster. */
interface Asked {
  protocol?: Relative | undefined;
  slots?: number | undefined;
  window?: number | undefined;
  mutant: string | undefined;
  acceptors: number;
  ballots: number;
  values: number;
  quorums: string;
  invariant: readonly string[];
  symmetry: Symmetry;
  exhaust?: true | undefined;
  reduce?: true | undefined;
}

export const recipeFor = ({
  protocol,
  slots,
  window,
  mutant,
  acceptors,
  ballots,
  values,
  quorums,
  invariant,
  symmetry,
  exhaust,
  reduce,
}: Asked): Recipe => ({
  ...(protocol !== undefined && { protocol }),
  ...(slots !== undefined && { slots }),
  ...(window !== undefined && { window }),
  ...(mutant !== undefined && { mutant }),
  acceptors,
  ballots,
  values,
  quorums: quorumsFor(quorums, acceptors),
  properties: propertiesFor(invariant, protocol).map(({ name }) => name),
  symmetry,
  exhaust: exhaust === true,
  reduce: reduce === true,
});

/** One thread is done within seconds: what several save is lost on starting them, and on sharing memory. */
const isSmall = ({ acceptors, ballots, slots = 1, values }: Recipe): boolean =>
  (acceptors * ballots) ** 2 * (values + 1) ** slots <= 800;

/** Three quarters of what this process may use. */
const defaultMemory = (): number =>
  Math.floor(Math.min(totalmem(), process.constrainedMemory() || Infinity) * 0.75);

function progressText(
  { states, length, queue, done, bytes: memory }: Progress,
  milliseconds: number,
): string {
  const rate = Math.round((states / Math.max(1, milliseconds)) * 1000);
  const far =
    done === undefined
      ? `runs of ${plural(length ?? 0, 'action')}, ${count(queue ?? 0)} to expand`
      : `${Math.floor(done * 100)}% of all there can be${leftText(done, milliseconds)}`;
  return `${count(states)} states, ${count(rate)}/s, ${far}, ${Math.round(memory / 2 ** 20)} MB`;
}

/** An estimate, as soon as there is something to go by. */
const leftText = (done: number, milliseconds: number): string =>
  done < 0.02
    ? ''
    : `, about ${count(Math.ceil((milliseconds / done - milliseconds) / 1000))} s left`;

/** The first Ctrl-C ends the search with what it has; a second one ends the program. */
function onInterrupt(): { asked: () => boolean; end: () => void } {
  let asked = false;
  const ask = (): void => {
    asked = true;
    process.removeListener('SIGINT', ask);
    process.removeListener('SIGTERM', ask);
  };
  process.on('SIGINT', ask);
  process.on('SIGTERM', ask);
  return {
    asked: () => asked,
    end: () => {
      process.removeListener('SIGINT', ask);
      process.removeListener('SIGTERM', ask);
    },
  };
}

interface Limits {
  threads?: number | undefined;
  memory?: number | undefined;
  maxStates?: number | undefined;
  maxSeconds?: number | undefined;
  checkpoint?: string | undefined;
  checkpointSeconds?: number | undefined;
  resume?: true | undefined;
  json?: true | undefined;
}

const secondsSince = (started: number): number => Math.round(performance.now() - started) / 1000;

/** Explores; the terminal shows how far it is. */
export async function exploreAsAsked(
  recipe: Recipe,
  mutant: Mutant | undefined,
  options: Limits,
): Promise<ExploreReport> {
  const threads =
    options.threads ?? (isSmall(recipe) ? 1 : Math.min(availableParallelism(), MAX_THREADS));
  const started = performance.now();
  const bar = progress(options.json);
  const interruption = onInterrupt();
  const isLate = (): boolean =>
    options.maxSeconds !== undefined && performance.now() - started > options.maxSeconds * 1000;
  try {
    const exploration = await exploreRecipe(recipe, {
      threads,
      ...(options.maxStates !== undefined && { maxStates: options.maxStates }),
      maxBytes: options.memory ?? defaultMemory(),
      // Who sets a limit wants to know how far all runs were explored when it is reached.
      sweep: options.maxSeconds === undefined,
      interrupted: () => (interruption.asked() ? 'interrupt' : isLate() ? 'time' : null),
      warn: (message) => console.error(`paxcheck: ${message}`),
      progress: (now) => bar.update(() => progressText(now, performance.now() - started)),
      ...(options.checkpoint !== undefined && {
        checkpoint: {
          dir: options.checkpoint,
          every: (options.checkpointSeconds ?? 30) * 1000,
          resume: options.resume === true,
        },
      }),
    });
    return {
      protocol: protocolOf(recipe),
      mutant,
      exploration,
      threads: exploration.threads,
      seconds: secondsSince(started),
    };
  } finally {
    interruption.end();
    bar.clear();
  }
}

interface RandomOptions {
  random: number;
  depth?: number | undefined;
  seed?: number | undefined;
  exhaust?: true | undefined;
  invariant: readonly string[];
  quorums: string;
  maxSeconds?: number | undefined;
  json?: true | undefined;
}

/** Takes random runs in place of a search. Ctrl-C ends the program: there is nothing to lose. */
export function walkAtRandom(
  recipe: Recipe,
  mutant: Mutant | undefined,
  { random, depth = 100, seed = 1, exhaust, invariant, quorums, maxSeconds, json }: RandomOptions,
): WalkReport {
  const protocol = protocolOf(recipe);
  const options = { runs: random, depth, seed, exhaust: exhaust === true };
  const started = performance.now();
  const bar = progress(json);
  const result = walk(protocol, {
    ...options,
    properties: propertiesFor(invariant, recipe.protocol),
    interrupted: () =>
      maxSeconds !== undefined && performance.now() - started > maxSeconds * 1000 ? 'time' : null,
    progress: ({ walks, steps, distinct }) =>
      bar.update(() => `${count(walks)} runs, ${count(steps)} steps, ${count(distinct)} states`),
  });
  bar.clear();
  return {
    protocol,
    mutant,
    options,
    result,
    window: recipe.window,
    seconds: secondsSince(started),
    ...(quorums !== 'majority' && { quorums }),
  };
}
