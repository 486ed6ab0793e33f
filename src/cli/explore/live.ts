/** `paxcheck live`: checks the model's liveness with unbounded ballots. */
import { Command, Option } from '@commander-js/extra-typings';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import type { Duel } from '../../../model/liveness/dueling-leaders.js';
import { RETRY_POLICIES } from '../../../model/liveness/dueling-leaders.js';
import { buildProtocol } from '../../engine/paxos/model-config.js';
import { whyUnsupportedForLiveness } from '../../engine/paxos/liveness/duel-rules.js';
import { checkLiveness } from '../../engine/paxos/liveness/liveness.js';
import { describeLiveness, isLive, liveJson } from '../../report/explore/live-report.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { requireMutant, modelConfigFor } from './exploration.js';
import { integerParser } from '../terminal/options.js';
import type { HelpPage } from '../terminal/help.js';
import { withHelp } from '../terminal/help.js';
import { paint, textWidth } from '../terminal/terminal.js';
import { UsageError } from '../../base/usage-error.js';
import { print } from '../terminal/print.js';

const HELP: HelpPage = {
  examples: [
    ['Check 3 acceptors and 2 competing leaders', 'paxcheck live'],
    ['Check an acceptor that is safe but never votes', 'paxcheck live --mutant A23'],
    ['Check leaders that give up after a refusal', 'paxcheck live --retry never'],
    ['Check flexible quorums', 'paxcheck live --acceptors 4 --quorums 3,2'],
  ],
  notes: [
    'With --retry higher, a refused leader starts a ballot above all existing ballots. With own, ' +
      'the new ballot only exceeds its previous ballot. With never, the leader gives up.',
    'This command does not check safety; use paxcheck explore for that.',
  ],
  exitCodes: '0 live, 1 stuck, 2 state limit reached, 64 usage error',
};

export const liveCommand = () =>
  withHelp(
    new Command('live')
      .description("Check the model's liveness with unbounded ballots.")
      .option('-a, --acceptors <n>', 'Set the number of acceptors', integerParser(1, 4), 3)
      .option('-l, --leaders <n>', 'Set the number of competing leaders', integerParser(1, 3), 2)
      .option(
        '--quorums <rule>',
        'Use majority, phase 1 and 2 sizes (3,2) or a grid (2x2)',
        'majority',
      )
      .option('-m, --mutant <id>', 'Check a known bug or variant; see paxcheck mutants')
      .addOption(
        new Option('--retry <how>', 'Select how a refused leader retries')
          .choices(['higher', 'own', 'never'] as const)
          .default('higher' as const),
      )
      .option('--json', 'Print the result as one JSON object'),
    HELP,
  ).action(({ acceptors, leaders, quorums, mutant: id, retry, json }) => {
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
    const unsupportedReason = whyUnsupportedForLiveness(protocol);
    if (unsupportedReason !== undefined)
      throw new UsageError(
        `Cannot check the liveness of ${mutant?.id ?? 'the reference model'}, because ${unsupportedReason}.`,
        `Use "paxcheck explore${id === undefined ? '' : ` --mutant ${id}`}" instead. ` +
          'Its FreshBallotDecides property checks progress with bounded ballots.',
      );
    const duel: Duel = {
      leaders,
      values,
      quorums: protocol.quorums,
      machine: protocol.machines[0] as AcceptorMachine<AcceptorState>,
      leader: protocol.leader,
      retry: RETRY_POLICIES[retry],
    };
    const report = { liveness: checkLiveness(duel), mutant };
    print(
      json
        ? JSON.stringify(liveJson(report))
        : describeLiveness(
            report,
            (verdict) => paint(['bold', verdict === 'live' ? 'green' : 'red'], verdict),
            textWidth(),
          ).join('\n'),
    );
    process.exitCode = exitCodeOf({ hasFailed: !isLive(report.liveness) });
  });
