/** Advice for command lines that the parser rejects, but whose intention is clear. */

import { type CommandUnknownOpts, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { toPrintable } from '../../trace/parse/show.js';

/** Returns advice for Commander's error with this code, after `command` has failed to parse. */
export function usageHintFor(command: CommandUnknownOpts, code: string): string | undefined {
  const [operand] = command.args;
  if (operand === undefined || operand.startsWith('-')) return undefined;
  const takesModule = command.options.some(({ long }) => long === '--module');
  if (code === 'commander.excessArguments' && takesModule && /\.[cm]?[jt]s$/.test(operand))
    return toPrintable(`To load your own model, put --module before ${operand}.`);
  const takesCommand = command.registeredArguments[0]?.name() === 'command';
  if (code === 'commander.unknownOption' && takesCommand)
    return toPrintable(`If the option belongs to ${operand}, put -- before ${operand}.`);
  return undefined;
}

const FAMILY_BY_PROTOCOL: ReadonlyMap<string, string> = new Map([
  ['paxos', 'synod'],
  ['multi-paxos', 'multi'],
  ['fast-paxos', 'fast'],
  ['caspaxos', 'register'],
  ['raft', 'whole-log'],
]);

/** Defines `--protocol`. For a well-known protocol's own name, its error suggests the family. */
export const protocolOption = <Name extends string>(description: string, names: readonly Name[]) =>
  new Option('-p, --protocol <name>', description).choices(names).argParser((text): Name => {
    const name = names.find((candidate) => candidate === text);
    if (name !== undefined) return name;
    const family = names.find(
      (candidate) => candidate === FAMILY_BY_PROTOCOL.get(text.toLowerCase()),
    );
    throw new InvalidArgumentError(
      family === undefined
        ? `Allowed choices are ${names.join(', ')}.`
        : `Use --protocol ${family} for ${text}.`,
    );
  });
