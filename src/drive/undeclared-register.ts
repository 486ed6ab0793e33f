/** The report on an implementation that behaves like a register without declaring one. */
import { LOOKS_LIKE_REGISTER } from '../report/check/safety-failure.js';
import type { SingleRoleReport } from './common-report.js';

/** Advice on how to declare the register profile. */
export const DECLARE_REGISTER_ADVICE =
  'If the implementation is a register, add "profiles": ["register"] to the ' +
  'answer to hello (in a module: export const profiles = ["register"]). ' +
  'Otherwise, changing a chosen value violates agreement.';

/**
 * Rewords the report on an implementation that was retested under the register rules although it
 * did not declare itself a register. Its suite has already counted that as a gap.
 */
export function explainUndeclaredRegister<
  R extends Pick<SingleRoleReport<string, unknown>, 'verdict' | 'summary' | 'next'>,
>(
  registerReport: R,
  hasNoViolation: (registerReport: R) => boolean,
): R & { readonly changes: true } {
  // The implementation is unsafe both as single-decree Paxos and as a register, so report the
  // register violation.
  if (registerReport.verdict === 'unsafe')
    return {
      ...registerReport,
      changes: true,
      summary: `a chosen value changes, and even under the register rules ${registerReport.summary}`,
      next: [DECLARE_REGISTER_ADVICE, ...registerReport.next],
    };
  return {
    ...registerReport,
    changes: true,
    summary: `${LOOKS_LIKE_REGISTER}${hasNoViolation(registerReport) ? '; no register rule is violated' : ''}`,
    next: [DECLARE_REGISTER_ADVICE],
  };
}
