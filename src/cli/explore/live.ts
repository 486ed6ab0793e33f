/** `paxcheck live`: checks the model's liveness with unbounded ballots. */
import { Command, Option } from '@commander-js/extra-typings';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import type { Duel } from '../../../model/liveness/dueling-leaders.js';
import { RETRY_POLICIES } from '../../../model/liveness/dueling-leaders.js';
import { buildProtocol } from '../../engine/model-config.js';
import { whyUnsupportedForLiveness } from '../../engine/liveness/duel-rules.js';
import { checkLiveness } from '../../engine/liveness/liveness.js';
import { describeLiveness, isLive, liveJson } from '../../report/explore/live-report.js';
import { EXIT } from '../terminal/exit-code.js';
import { requireMutant, modelConfigFor } from './exploration.js';
import { integerParser } from '../terminal/options.js';
import { shippedPath } from '../terminal/shipped.js';
import { paint, textWidth } from '../terminal/terminal.js';
import { UsageError } from '../terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck live                        3 acceptors, 2 leaders: what is promised, and how leaders can compete for ever
  paxcheck live --mutant A23           an acceptor that is safe, and with which nothing is ever decided
  paxcheck live --retry never          leaders that give up when they are refused
  paxcheck live --quorums 3,2 -a 4     flexible quorums
  paxcheck live --json                 for machines

Ballots have no end here: states are taken up to the order of their ballots (${shippedPath('docs/guides/liveness.md')} says why that is exact).
Whether agreement holds is what "paxcheck explore" asks. Exit code 1: stuck.`;

export const liveCommand = () =>
  new Command('live')
    .description(
      'Whether a decision stays possible, when it is certain, and how a run can go on for ever without one.',
    )
    .option('-a, --acceptors <n>', 'number of acceptors', integerParser(1, 4), 3)
    .option('-l, --leaders <n>', 'leaders that compete', integerParser(1, 3), 2)
    .option(
      '--quorums <rule>',
      'majority, two sizes such as 3,2 for phases 1 and 2, or a grid such as 2x2',
      'majority',
    )
    .option(
      '-m, --mutant <id>',
      'a known bug or variant in place of the reference ("paxcheck mutants" lists them)',
    )
    .addOption(
      new Option(
        '--retry <how>',
        'what a refused leader does: open a ballot above all that there are, above its own only, or never again',
      )
        .choices(['higher', 'own', 'never'] as const)
        .default('higher' as const),
    )
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action(({ acceptors, leaders, quorums, mutant: id, retry, json }) => {
      const mutant = id === undefined ? undefined : requireMutant(id);
      const values = 2;
      const protocol = buildProtocol(
        modelConfigFor({
          mutant: mutant?.id,
          acceptors,
          ballots: 1,
          values,
          quorums,
          invariant: [],
          symmetry: 'none',
        }),
      );
      const unsupportedReason =
        mutant?.role === 'learner'
          ? 'what learners believe does not matter here'
          : whyUnsupportedForLiveness(protocol);
      if (unsupportedReason !== undefined)
        throw new UsageError(
          `${mutant?.id ?? 'the reference'} cannot be asked this: ${unsupportedReason}`,
          'use "paxcheck explore", whose FreshBallotDecides asks whether a new ballot decides, within bounds',
        );
      const duel: Duel = {
        leaders,
        values,
        quorums: protocol.quorums,
        machine: protocol.machines[0] as AcceptorMachine<AcceptorState>,
        leader: protocol.leader,
        retry: RETRY_POLICIES[retry],
      };
      const report = { liveness: checkLiveness(duel), mutant: mutant?.id };
      console.log(
        json
          ? JSON.stringify(liveJson(report))
          : describeLiveness(
              report,
              (text, isGood) => paint(isGood ? 'green' : 'red', text),
              textWidth(),
            ).join('\n'),
      );
      process.exitCode = isLive(report.liveness) ? EXIT.conforms : EXIT.unsafe;
    });
