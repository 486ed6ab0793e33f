/** Lists what the verdict of a cluster test takes for granted. */

import { describeException, isExceptionId } from '../../../../model/rules/exceptions.js';
import type { Verdict } from '../../../../model/rules/rules.js';
import { formatDrift } from '../../../report/schedule/clock-text.js';
import { Terms } from '../../terms.js';
import { mayPass } from './assessment.js';
import type { SuiteFacts } from './facts.js';
import { listRuledOutFaults } from './machine-faults.js';

const UNCONFINED =
  'The program changes no file and opens no socket behind the standard library, as C code could. ' +
  'Only Linux 6.2 or later, with Landlock and seccomp, can enforce that.';

/** Describes the guarantees of links, clocks and machines that the adapter declares and the verdict assumes. */
export function describeGuarantees({ hello }: SuiteFacts): string[] {
  const { links, clocks } = hello;
  return [
    ...(links?.fifo === true ? ['links deliver messages in order'] : []),
    ...(links?.once === true ? ['no message arrives twice'] : []),
    ...(clocks ? [`clocks drift by at most ${formatDrift(clocks.drift)}`] : []),
    ...listRuledOutFaults(hello),
  ];
}

export function listAssumptions(suite: SuiteFacts, verdict: Verdict): string[] {
  const terms = new Terms(suite.hello);
  return [
    ...(suite.options.program?.buildWarnings ?? []),
    ...(suite.hello.caps?.confined === false ? [UNCONFINED] : []),
    ...describeGuarantees(suite).map(
      (guarantee) =>
        `The ${terms.noun} declares that ${guarantee}, so only such schedules were run.`,
    ),
    ...(suite.hello.caps?.matchedReplies === true
      ? [
          'Any message may arrive late, even after a restart. ' +
            `${terms.capability('matchedReplies')} applies ` +
            'only to --role leader, because paxcheck cannot tell replies from requests here.',
        ]
      : []),
    ...(mayPass(verdict) ? [...suite.statistics.exercisedCounts.keys()] : [])
      .filter(isExceptionId)
      .sort()
      .map((id) => `In some runs, ${describeException(id)}.`),
    ...[...suite.statistics.skipReasons]
      .sort()
      .map((reason) => `The ${terms.noun} skipped some inputs: ${reason}`),
  ];
}
