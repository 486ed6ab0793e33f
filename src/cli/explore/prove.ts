/**
 * `paxcheck prove`: proves the inductive invariant for any number of acceptors, ballots and values,
 * for single-decree Paxos, Multi-Paxos or a register.
 */

import { Command, Option } from '@commander-js/extra-typings';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { type Outcome, exitCodeOf } from '../../base/exit-code.js';
import { markedKind } from '../../base/output.js';
import { UsageError } from '../../base/usage-error.js';
import { mutantsOf } from '../../engine/paxos/model-config.js';
import type { Solver } from '../../prove/formula/solver.js';
import { SolverMissing, z3Solver } from '../../prove/formula/z3.nodejs.js';
import { obligationsOf, smtOf, sortNamesFor } from '../../prove/obligations.js';
import { type Proof, prove, cachingSolver as withCache } from '../../prove/prove.js';
import type { QuorumRule } from '../../prove/system/invariant.js';
import { logSystem } from '../../prove/system/log.js';
import type { System } from '../../prove/system/system.js';
import {
  hasFormulas,
  registerSystemNamed,
  quorumRuleFor,
  systemNamed,
} from '../../prove/system/variants.js';
import { describeProof, proofJson } from '../../report/explore/prove-report.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { parsePositive } from '../terminal/options.js';
import { print, printError } from '../terminal/print.js';
import { createProgressLine } from '../terminal/progress.js';
import { saveFolder } from '../terminal/save-text.js';
import { paint } from '../terminal/terminal.js';
import { protocolOption } from '../terminal/usage-hints.js';
import { requireMutant } from './exploration.js';
import { toEngineProtocol } from './protocols.js';
import { FIRST_PROGRESS_MS } from './search-limits.js';

const HELP: HelpPage = {
  examples: [
    ['Prove single-decree Paxos safe (first run: npm install z3-solver)', 'paxcheck prove'],
    ['Prove Flexible Paxos safe', 'paxcheck prove --quorums flexible'],
    ['Show the proof obligations that a known bug fails', 'paxcheck prove --mutant A2'],
    ['Prove Multi-Paxos safe for any number of slots', 'paxcheck prove --protocol multi'],
    ['Write the obligations for another solver, such as cvc5', 'paxcheck prove --smt2 obligations'],
  ],
  notes: [
    'Protocols: synod is single-decree Paxos. multi is Multi-Paxos. register is a read-modify-write register.',
    'With --quorums majority, any two quorums intersect. With flexible, every phase 1 quorum ' +
      'intersects every phase 2 quorum. With any, quorums need not intersect, so the proof fails.',
  ],
  exitCodes:
    '0 proved, 1 an obligation fails, 2 inconclusive, 5 Z3 is not installed, 64 usage error',
};

const OUTCOME_BY_VERDICT: Readonly<Record<Proof['verdict'], Outcome>> = {
  proved: { verdict: 'conforms' },
  fails: { hasFailed: true },
  inconclusive: { verdict: 'inconclusive' },
};

const VERDICT_STYLE = { proved: 'green', fails: 'red', inconclusive: 'yellow' } as const;

const paintProof = (verdict: Proof['verdict']): string =>
  paint(['bold', VERDICT_STYLE[verdict]], verdict);

export const proveCommand = () =>
  withHelp(
    new Command('prove')
      .description('Prove agreement for any number of acceptors, ballots and values, with Z3.')
      .addOption(
        protocolOption('Select the protocol', ['synod', 'multi', 'register'] as const).default(
          'synod' as const,
        ),
      )
      .addOption(
        new Option('--quorums <rule>', 'Select the quorum assumption').choices([
          'majority',
          'flexible',
          'any',
        ] as const),
      )
      .option('-m, --mutant <id>', 'Check a known bug or variant; see paxcheck mutants')
      .option('--all-mutants', 'Attempt the proof for every mutant')
      .option('--smt2 <dir>', 'Write each obligation as an SMT-LIB 2 file')
      .option('--max-seconds <s>', 'Limit the time per obligation (default: 20)', parsePositive)
      .option('--verbose', 'List every proof obligation')
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(async (options) => {
    if (options.allMutants && (options.mutant !== undefined || options.smt2 !== undefined))
      throw new UsageError(
        '--all-mutants cannot be combined with --mutant or --smt2.',
        'Remove one of the options.',
      );
    const protocol = toEngineProtocol(options.protocol);
    if (
      modelProfileOf({ profile: options.protocol }).hasSlots &&
      (options.mutant !== undefined || options.allMutants)
    )
      throw new UsageError(
        'The Multi-Paxos proof models one slot, so it cannot express Multi-Paxos mutants.',
        'Model-check them with "paxcheck mutants --protocol multi --run".',
      );
    const mutant =
      options.mutant === undefined ? undefined : requireMutant(options.mutant, protocol);
    if (mutant !== undefined && !hasFormulas(mutant))
      throw new UsageError(
        `${mutant.id} has no proof formulas yet.`,
        `Use "paxcheck explore --mutant ${mutant.id}", or add the formulas to ` +
          'src/prove/system/variants-acceptor.ts or variants-leader.ts.',
      );
    const quorumRule = quorumRuleFor(mutant?.id, options.quorums);
    const system = buildTransitionSystem(protocol, mutant?.id, quorumRule);
    if (options.smt2 !== undefined) writeObligations(system, quorumRule, options.smt2);
    const solver = await tryLoadSolver();
    if (solver === null) return;
    const timeoutMs = (options.maxSeconds ?? 20) * 1000;
    try {
      process.exitCode = options.allMutants
        ? await proveAll(solver, protocol, options.quorums, timeoutMs, options.json)
        : await proveOne(solver, system, quorumRule, timeoutMs, options);
    } finally {
      solver.close();
    }
  });

/** The protocol to prove; undefined means single-decree Paxos. */
type ProvedProtocol = System['profile'];

const SYSTEM_BUILDERS: Readonly<
  Record<
    NonNullable<ProvedProtocol> | 'synod',
    (mutantId: string | undefined, quorumRule: QuorumRule) => System
  >
> = {
  synod: systemNamed,
  multi: (_mutantId, quorumRule) => logSystem(quorumRule),
  register: registerSystemNamed,
};

const buildTransitionSystem = (
  protocol: ProvedProtocol,
  id: string | undefined,
  quorumRule: QuorumRule,
): System => SYSTEM_BUILDERS[protocol ?? 'synod'](id, quorumRule);

/**
 * Loads Z3. If it is not installed, prints an error, sets the "nothing tested" exit code and
 * returns null.
 */
async function tryLoadSolver(): Promise<Solver | null> {
  try {
    return await z3Solver();
  } catch (error) {
    if (!(error instanceof SolverMissing)) throw error;
    printError(`paxcheck: ${error.message}\n  hint: ${error.hint}`);
    process.exitCode = exitCodeOf({ isUntested: true });
    return null;
  }
}

async function proveOne(
  solver: Solver,
  system: System,
  quorumRule: QuorumRule,
  timeoutMs: number,
  { json, verbose }: { readonly json?: true; readonly verbose?: true },
): Promise<number> {
  const progressLine = createProgressLine(json, FIRST_PROGRESS_MS);
  const proof = await prove(system, quorumRule, solver, {
    timeoutMs,
    onResult: ({ obligation }, completedCount, obligationCount) =>
      progressLine.update(() => `${completedCount} of ${obligationCount}: ${obligation.id}`),
  });
  progressLine.clear();
  print(
    json
      ? JSON.stringify(proofJson(proof))
      : describeProof(proof, { paint: paintProof, verbose }).join('\n'),
  );
  return exitCodeOf(OUTCOME_BY_VERDICT[proof.verdict]);
}

/**
 * Returns true if the proof gives this mutant (a deliberately modified protocol) the verdict that
 * the catalogue of known bugs lists for it.
 */
const isAsExpected = ({ breaks }: Mutant, { verdict, system }: Proof): boolean => {
  const isHarmless = breaks === 'nothing' || breaks === 'progress';
  return isHarmless
    ? verdict === 'proved' || (verdict === 'inconclusive' && system.partialModelNote !== undefined)
    : verdict === 'fails';
};

async function proveAll(
  solver: Solver,
  protocol: ProvedProtocol,
  quorums: QuorumRule | undefined,
  timeoutMs: number,
  json: true | undefined,
): Promise<number> {
  const progressLine = createProgressLine(json);
  const cachingSolver = withCache(solver);
  const proofs: { mutant: Mutant; proof: Proof }[] = [];
  const mutants = mutantsOf(protocol).filter(hasFormulas);
  for (const mutant of mutants) {
    progressLine.update(() => `${proofs.length + 1} of ${mutants.length}: ${mutant.id}`);
    const quorumRule = quorumRuleFor(mutant.id, quorums);
    const proof = await prove(
      buildTransitionSystem(protocol, mutant.id, quorumRule),
      quorumRule,
      cachingSolver,
      {
        timeoutMs,
        maxCounterexamples: json ? Infinity : 1,
      },
    );
    proofs.push({ mutant, proof });
    progressLine.clear();
    if (!json) print(mutantLine(mutant, proof));
  }
  const unexpectedIds = proofs
    .filter(({ mutant, proof }) => !isAsExpected(mutant, proof))
    .map(({ mutant }) => mutant.id);
  if (json)
    print(
      JSON.stringify({
        format: 'paxcheck-proofs',
        version: 1,
        proofs: proofs.map(({ proof }) => proofJson(proof)),
        unexpected: unexpectedIds,
      }),
    );
  if (unexpectedIds.length > 0)
    printError(`paxcheck: These mutants got an unexpected verdict: ${unexpectedIds.join(', ')}.`);
  return exitCodeOf({ hasFailed: unexpectedIds.length > 0 });
}

function mutantLine({ id, title }: Mutant, { results, verdict }: Proof): string {
  const failedClauses = results
    .filter(({ outcome }) => outcome === 'fails')
    .map(({ obligation }) => obligation.clause?.name ?? obligation.id);
  const failedText =
    failedClauses.length === 0 ? '' : ` (${[...new Set(failedClauses)].join(', ')})`;
  return `${id.padEnd(4)} ${paintProof(verdict)}${failedText}: ${title}`;
}

const OBLIGATION_MARK = '; Generated by paxcheck prove.';
const OBLIGATION = markedKind('an obligation', 'prove', new RegExp(`^${OBLIGATION_MARK}`));

function writeObligations(system: System, quorumRule: QuorumRule, folder: string): void {
  const files = obligationsOf(system).map((obligation, index) => ({
    name: `${String(index + 1).padStart(3, '0')}-${obligation.id.replace(/[^A-Za-z0-9]+/g, '-')}.smt2`,
    text: `${OBLIGATION_MARK}\n${smtOf(obligation, sortNamesFor(quorumRule, system))}`,
  }));
  const texts = new Map(files.map(({ name, text }) => [name, text]));
  saveFolder('--smt2', folder, texts, () => OBLIGATION);
}
