/** Reports each `check` verdict as a JSON line, as soon as the verdict is known. */

import type { TraceError } from '../../trace/parse/errors.js';
import { checkJson } from '../check/check-report.js';
import { strictErrorJson } from '../check/problems.js';
import { toPrintableJson } from '../text/terminal.js';
import { type CheckReporter, type Print, reportInFragments } from './check-reporter.js';

export const jsonReporter = (print: Print): CheckReporter => ({
  ...reportInFragments<string>({
    render: (result, identity) => toPrintableJson(checkJson(result, identity)),
    add: print,
  }),
  modelRun: ({ json }) => print(toPrintableJson(json)),
  error: ({ location, name, code, message, hint }: TraceError) =>
    print(
      toPrintableJson({
        format: 'paxcheck-verdict',
        version: 1,
        ...location,
        error: { name, code, message, hint },
      }),
    ),
  strictError: (trace) => print(toPrintableJson(strictErrorJson(trace))),
  end: () => '',
});
