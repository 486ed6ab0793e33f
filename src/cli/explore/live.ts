/** `paxcheck live`: checks the model's liveness with unbounded ballots. */

import { setImmediate } from 'node:timers/promises';
import { Command, Option } from '@commander-js/extra-typings';
import type { AcceptorMachine, AcceptorState } from '../../../model/acceptor.js';
import { type Duel, RETRY_POLICIES } from '../../../model/liveness/dueling-leaders.js';
import { exitCodeOf } from '../../base/exit-code.js';
import { UsageError } from '../../base/usage-error.js';
import { whyUnsupportedForLiveness } from '../../engine/paxos/liveness/duel-rules.js';
import { type PartialLiveness, searchLiveness } from '../../engine/paxos/liveness/liveness.js';
import { buildProtocol } from '../../engine/paxos/model-config.js';
import {
  type LiveReport,
  describeLiveness,
  liveJson,
  liveVerdictOf,
  SMALLER_DUEL_HINT,
} from '../../report/explore/live-report.js';
import { type HelpPage, withHelp } from '../terminal/help.js';
import { integerParser } from '../terminal/options.js';
import { print } from '../terminal/print.js';
import { paint, textWidth } from '../terminal/terminal.js';
import { requireMutant, modelConfigFor } from './exploration.js';
import { formatTask, withSearchLimits } from './search-limits.js';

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
  exitCodes: '0 live, 1 stuck, 2 interrupted or state limit reached, 64 usage error',
};

const VERDICT_STYLE = { live: 'green', stuck: 'red', inconclusive: 'yellow' } as const;

type LiveOutcome = Omit<LiveReport, 'mutant'>;

async function checkUntilInterrupted(duel: Duel, json: true | undefined): Promise<LiveOutcome> {
  let liveness: PartialLiveness = { duel };
  const search = searchLiveness(duel, (results) => (liveness = results));
  const { result } = await withSearchLimits<LiveOutcome>(
    { json, hint: () => SMALLER_DUEL_HINT },
    async ({ interrupted }, progressLine) => {
      for (;;) {
        const { done, value } = search.next();
        if (done) return { liveness: value };
        if (interrupted() !== null) return { liveness, stoppedAt: formatTask(value) };
        progressLine.update(() => formatTask(value));
        await setImmediate();
      }
    },
  );
  return result;
}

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
  ).action(async ({ acceptors, leaders, quorums, mutant: id, retry, json }) => {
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
    const report = { ...(await checkUntilInterrupted(duel, json)), mutant };
    print(
      json
        ? JSON.stringify(liveJson(report))
        : describeLiveness(
            report,
            (verdict) => paint(['bold', VERDICT_STYLE[verdict]], verdict),
            textWidth(),
          ).join('\n'),
    );
    const verdict = liveVerdictOf(report);
    process.exitCode = exitCodeOf(
      verdict === 'inconclusive' ? { verdict } : { hasFailed: verdict === 'stuck' },
    );
  });
