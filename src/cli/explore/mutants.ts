/**
 * `paxcheck mutants`: lists the catalogue of known bugs, and optionally model-checks each of them.
 */

import { Command } from '@commander-js/extra-typings';
import { plural } from '../../base/base.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { print, printError } from '../terminal/print.js';
import { createProgressLine } from '../terminal/progress.js';
import { paintVerdict } from '../terminal/terminal.js';
import { protocolOption } from '../terminal/usage-hints.js';
import {
  type CataloguedMutant,
  type MutantOutcome,
  allMutants,
  boundsOf,
  mutantsOfProtocol,
  requireCataloguedMutant,
} from './mutant-catalogue.js';
import { ALL_PROTOCOL_NAMES, PROTOCOLS_HELP } from './protocols.js';

const HELP: HelpPage = {
  examples: [
    ['List the mutants of all protocols', 'paxcheck mutants'],
    ['List the mutants of Multi-Paxos', 'paxcheck mutants --protocol multi'],
    ['Model-check two mutants', 'paxcheck mutants --run A1 P3'],
  ],
  notes: [
    'A mutant is the reference model with one change. Most mutants are known bugs. Mutants with ' +
      'the role "legitimate" are safe variants that correct implementations use.',
    `${PROTOCOLS_HELP} whole-log is a Raft-like protocol; membership, snapshots and reads add those features to it. execution models state machines that execute a replicated log. commands models client retries, batches and replies. deletion is a register whose key can be deleted.`,
  ],
  exitCodes: '0 all verdicts are as expected, 1 a mutant got an unexpected verdict, 64 usage error',
};

const LIST_FOOTER = `
Many single-decree mutants also apply to registers; --protocol register lists them.
Run "paxcheck explore --mutant ID" to see a bug's shortest counterexample.`;

/** The width of the id column, except in a protocol with longer ids. */
const MIN_ID_WIDTH = 4;

interface MutantRow {
  readonly mutant: CataloguedMutant;
  readonly outcome: MutantOutcome | undefined;
}

function formatRow({ mutant, outcome }: MutantRow, idWidth: number): string {
  const prefix = `${mutant.id.padEnd(idWidth)} ${mutant.role.padEnd(11)}`;
  if (outcome === undefined) return `${prefix} ${mutant.title}`;
  const { verdict, violation } = outcome;
  const violationText =
    violation === undefined
      ? ''
      : ` (violates ${violation.invariant} in ${plural(violation.length, 'step')})`;
  return (
    `${prefix} ${Object.values(boundsOf(mutant)).join('x').padEnd(6)} ` +
    `${paintVerdict(verdict)}${violationText}: ${mutant.title}`
  );
}

/**
 * Returns the text for the row at `index`. The first row of each protocol is preceded by the
 * protocol's name, if there are several, and by the meaning of its bounds, if they are shown.
 */
function rowLines(mutants: readonly CataloguedMutant[], index: number, row: MutantRow): string[] {
  const { protocol } = row.mutant;
  const siblings = mutants.filter((mutant) => mutant.protocol === protocol);
  const line = formatRow(row, Math.max(MIN_ID_WIDTH, ...siblings.map(({ id }) => id.length)));
  if (mutants[index - 1]?.protocol === protocol) return [line];
  const boundNames = Object.keys(boundsOf(row.mutant)).join(' x ');
  return [
    ...(index > 0 ? [''] : []),
    ...(siblings.length < mutants.length ? [`Protocol ${protocol}:`] : []),
    ...(row.outcome ? [`Bounds are written as ${boundNames}.`, ''] : []),
    line,
  ];
}

const rowJson = ({ mutant, outcome }: MutantRow): object => ({
  id: mutant.id,
  protocol: mutant.protocol,
  role: mutant.role,
  title: mutant.title,
  breaks: mutant.breaks,
  ...(mutant.rule !== undefined && { rule: mutant.rule }),
  bounds: boundsOf(mutant),
  ...(outcome && { verdict: outcome.verdict, distinct: outcome.distinct, ...outcome.violation }),
});

export const mutantsCommand = () =>
  withHelp(
    new Command('mutants')
      .description('List or model-check the mutants (known bugs and safe variants).')
      .argument('[ids...]', 'The mutants to include (default: all)')
      .addOption(protocolOption('Select one protocol (default: all)', ALL_PROTOCOL_NAMES))
      .option('--run', 'Model-check each mutant in the smallest cluster that exposes it')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action((ids, { protocol, run, json }) => {
    const listsEverything = ids.length === 0 && protocol === undefined;
    const mutants =
      ids.length > 0
        ? ids.map((id) => requireCataloguedMutant(id, protocol))
        : protocol === undefined
          ? allMutants()
          : mutantsOfProtocol(protocol);
    const progressLine = createProgressLine(json);
    const rows = mutants.map((mutant, index): MutantRow => {
      if (run) progressLine.update(() => `${index + 1} of ${mutants.length}: ${mutant.id}`);
      const row = { mutant, outcome: run && mutant.check() };
      progressLine.clear();
      if (!json) print(rowLines(mutants, index, row).join('\n'));
      return row;
    });
    const unexpectedIds = rows
      .filter(({ outcome }) => outcome?.isAsExpected === false)
      .map(({ mutant }) => mutant.id);
    if (json)
      print(
        JSON.stringify({
          format: 'paxcheck-mutants',
          version: 1,
          mutants: rows.map(rowJson),
          unexpected: unexpectedIds,
        }),
      );
    else if (listsEverything && !run) print(LIST_FOOTER);
    if (unexpectedIds.length > 0)
      printError(`paxcheck: These mutants got an unexpected verdict: ${unexpectedIds.join(', ')}.`);
    process.exitCode = exitCodeOf({ hasFailed: unexpectedIds.length > 0 });
  });
