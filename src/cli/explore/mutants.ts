/**
 * `paxcheck mutants`: lists the catalogue of known bugs, and optionally model-checks each of them.
 */
import { Command, Option } from '@commander-js/extra-typings';
import { smallestBounds } from '../../../model/mutants/known-lengths.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { plural } from '../../base/base.js';
import type { Exploration } from '../../engine/engine.js';
import { explore } from '../../engine/engine.js';
import { mainViolationOf } from '../../report/explore/explore-report.js';
import { EXIT } from '../terminal/exit-code.js';
import type { ProtocolFamily } from '../../engine/model-config.js';
import { mutantsOf, buildProtocol } from '../../engine/model-config.js';
import { requireMutant } from './exploration.js';
import type { ModelBounds } from './protocols.js';
import { PROTOCOL_NAMES, PROTOCOLS_HELP, protocolRowOf, toEngineProtocol } from './protocols.js';
import type { HelpPage } from '../terminal/help.js';
import { withHelp } from '../terminal/help.js';
import { createProgressLine } from '../terminal/progress.js';
import { paintVerdict } from '../terminal/terminal.js';

const HELP: HelpPage = {
  examples: [
    ['List the mutants of single-decree Paxos', 'paxcheck mutants'],
    ['List the mutants of Multi-Paxos', 'paxcheck mutants --protocol multi'],
    ['Model-check two mutants', 'paxcheck mutants --run A1 P3'],
  ],
  notes: [
    'A mutant is the reference model with one change. Most mutants are known bugs. Mutants with ' +
      'the role "legitimate" are safe variants that correct implementations use.',
    PROTOCOLS_HELP,
  ],
  exitCodes:
    '0 all verdicts are as expected, 1 a mutant got an unexpected verdict, 64 usage error.',
};

/** Says where to find the mutants that a listing of one protocol omits. */
const LIST_FOOTER = `
Each protocol has its own mutants. Select one with --protocol:
  ${PROTOCOL_NAMES.join(', ')}`;

interface MutantRow {
  readonly mutant: Mutant;
  readonly protocol: ProtocolFamily | undefined;
  readonly bounds: ModelBounds;
  readonly exploration: Exploration | undefined;
}

function exploreMutant(mutant: Mutant, protocol: ProtocolFamily | undefined): MutantRow {
  const bounds = protocolRowOf(protocol).mutantBounds(mutant);
  const modelConfig = {
    mutant: mutant.id,
    values: 0,
    ...bounds,
    ...(protocol !== undefined && { protocol }),
  };
  return { mutant, protocol, bounds, exploration: explore(buildProtocol(modelConfig)) };
}

/**
 * Returns true if the model checker gives this mutant (a deliberately modified protocol) the
 * verdict that the catalogue of known bugs lists for it.
 */
function isAsExpected({ mutant, protocol, exploration }: MutantRow): boolean {
  if (exploration === undefined) return true;
  if (protocol !== undefined)
    return (
      exploration.verdict ===
      (mutant.breaks === 'nothing'
        ? 'conforms'
        : mutant.breaks === 'agreement'
          ? 'unsafe'
          : 'deviates')
    );
  const knownBounds = smallestBounds(mutant.id);
  if (mutant.breaks === 'nothing') return exploration.verdict === 'conforms';
  const isUnsafe =
    (mutant.breaks === 'agreement' || mutant.breaks === 'validity') && knownBounds?.length !== null;
  const counterexampleLength = exploration.properties.find(
    ({ name }) => name === (knownBounds?.property ?? 'Agreement'),
  )?.run?.transitions.length;
  return isUnsafe
    ? exploration.verdict === 'unsafe' &&
        (knownBounds === undefined || counterexampleLength === knownBounds.length)
    : exploration.verdict === 'deviates';
}

function formatRow({ mutant, bounds, exploration }: MutantRow): string {
  const prefix = `${mutant.id.padEnd(4)} ${mutant.role.padEnd(11)}`;
  if (exploration === undefined) return `${prefix} ${mutant.title}`;
  const violation = mainViolationOf(exploration);
  const violationText =
    violation?.run === undefined
      ? ''
      : ` (violates ${violation.name} in ${plural(violation.run.transitions.length, 'step')})`;
  return (
    `${prefix} ${Object.values(bounds).join('x').padEnd(6)} ` +
    `${paintVerdict(exploration.verdict)}${violationText}: ${mutant.title}`
  );
}

const rowJson = ({ mutant, bounds, exploration }: MutantRow): object => {
  const violation = exploration && mainViolationOf(exploration);
  return {
    id: mutant.id,
    role: mutant.role,
    title: mutant.title,
    breaks: mutant.breaks,
    ...(mutant.rule !== undefined && { rule: mutant.rule }),
    bounds,
    ...(exploration && { verdict: exploration.verdict, distinct: exploration.distinct }),
    ...(violation?.run && { invariant: violation.name, length: violation.run.transitions.length }),
  };
};

export const mutantsCommand = () =>
  withHelp(
    new Command('mutants')
      .description('List or model-check the mutants (known bugs and safe variants) of a protocol.')
      .argument('[ids...]', 'The mutants to include (default: all)')
      .addOption(
        new Option('-p, --protocol <name>', 'Select the protocol')
          .choices(PROTOCOL_NAMES)
          .default('synod' as const),
      )
      .option('--run', 'Model-check each mutant in the smallest cluster that exposes it')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action((ids, options) => {
    const protocol = toEngineProtocol(options.protocol);
    const mutants =
      ids.length > 0 ? ids.map((id) => requireMutant(id, protocol)) : mutantsOf(protocol);
    const progressLine = createProgressLine(options.json);
    if (options.run && !options.json) {
      const boundNames = Object.keys(protocolRowOf(protocol).mutantBounds(mutants[0]!));
      console.log(`Bounds are written as ${boundNames.join(' x ')}.\n`);
    }
    const rows = mutants.map((mutant, index) => {
      progressLine.update(() => `${index + 1} of ${mutants.length}: ${mutant.id}`);
      const row = options.run
        ? exploreMutant(mutant, protocol)
        : {
            mutant,
            protocol,
            bounds: protocolRowOf(protocol).mutantBounds(mutant),
            exploration: undefined,
          };
      if (options.run && !options.json) {
        progressLine.clear();
        console.log(formatRow(row));
      }
      return row;
    });
    progressLine.clear();
    const unexpectedIds = rows.filter((row) => !isAsExpected(row)).map(({ mutant }) => mutant.id);
    if (options.json)
      console.log(
        JSON.stringify({
          format: 'paxcheck-mutants',
          version: 1,
          mutants: rows.map(rowJson),
          unexpected: unexpectedIds,
        }),
      );
    else if (!options.run)
      console.log([...rows.map(formatRow), ...(ids.length === 0 ? [LIST_FOOTER] : [])].join('\n'));
    if (unexpectedIds.length > 0)
      console.error(
        `paxcheck: These mutants got an unexpected verdict: ${unexpectedIds.join(', ')}.`,
      );
    process.exitCode = unexpectedIds.length > 0 ? EXIT.unsafe : EXIT.conforms;
  });
