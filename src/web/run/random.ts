/** Runs drawn at random, for tests: every act is possible when it is taken, or the loss of a message that could be delivered. */
import { actionsOf, isEnabled, take } from '../../../model/synod.js';
import type { Act } from './act.js';
import type { Config } from './config.js';
import { DEFAULT_CONFIG, catalogueOf, protocolOf, withinLimits } from './config.js';
import type { Run } from './run.js';
import { clusterAt, play } from './run.js';

/** `picks`: numbers from 0 to 1, one for each step, and some for the cluster. */
export function randomRun(picks: readonly number[]): Run {
  const [size = 0, quorum = 0, bug = 0, ...rest] = picks;
  const config = randomConfig(size, quorum, bug);
  return {
    config,
    acts: rest.reduce<Act[]>((acts, pick) => [...acts, ...randomAct({ config, acts }, pick)], []),
  };
}

function randomConfig(size: number, quorum: number, bug: number): Config {
  const acceptors = 3 + Math.floor(size * 3);
  const protocol = (bug * 100) % 1 < 0.3 ? { isRegister: true as const } : {};
  const mutants = catalogueOf(protocol);
  const mutant = bug < 0.5 ? [] : [mutants[Math.floor((bug - 0.5) * 2 * mutants.length)]!.id];
  const sizes = [1 + Math.floor(quorum * acceptors), 1 + Math.floor(size * acceptors)] as const;
  return withinLimits({
    ...DEFAULT_CONFIG,
    ...protocol,
    acceptors,
    leaders: 1 + Math.floor(quorum * 4),
    ballots: 1 + Math.floor(size * 8),
    mutants: mutant,
    quorums: quorum < 0.5 ? 'majority' : sizes,
  });
}

function randomAct(run: Run, pick: number): Act[] {
  const protocol = protocolOf(run.config);
  const played = play(run);
  const cluster = clusterAt(played, played.steps.length);
  const enabled = actionsOf(protocol).filter((action) => isEnabled(protocol, cluster, action));
  const useful = enabled.filter(
    (action) =>
      action.kind !== 'crash' &&
      JSON.stringify(take(protocol, cluster, action).next) !== JSON.stringify(cluster),
  );
  const possible = useful.length > 0 && (pick * 100) % 1 < 0.8 ? useful : enabled;
  const action = possible[Math.floor(pick * possible.length)]!;
  const isLost = (pick * 1000) % 1 < 0.1 && (action.kind === 'promise' || action.kind === 'vote');
  return [isLost ? { kind: 'lose', delivery: action } : action];
}
