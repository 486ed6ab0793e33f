/** Rewrites log files in the ways that operators export them. */

import type { LogTexts } from './check-logs.js';

/** Returns the files that replace one, given its name without `.log` and its three parts. */
type Export = (name: string, parts: readonly [string, string, string]) => LogTexts;

const NOTICE = 'Suppressed 212 messages from db.service';
const asJournal = (text: string): string =>
  text.replace(/.+/g, (line) => JSON.stringify({ MESSAGE: line }));

export const EXPORTS = {
  twice: (name, [a, b, c]) => ({ [`${name}.log`]: a + b + c + a + b + c }),
  overlapping: (name, [a, b, c]) => ({ [`${name}.log`]: a + b + b + c }),
  overlappingFiles: (name, [a, b, c]) => ({ [`${name}.log.new`]: b + c, [`${name}.log`]: a + b }),
  newestFirst: (name, [a, b, c]) => ({ [`${name}.log`]: b + c + a }),
  middleLast: (name, [a, b, c]) => ({ [`${name}.log`]: a + c + b }),
  numberedFiles: (name, [a, b, c]) => ({ [`${name}/10.log`]: b + c, [`${name}/9.log`]: a }),
  previousFile: (name, [a, b, c]) => ({ [`${name}.log`]: c, [`${name}-previous.log`]: a + b }),
  suppressed: (name, [a, , c]) => ({
    [`${name}.log`]: `${a}Mar 04 10:00:00 host systemd-journald[9]: ${NOTICE}\n${c}`,
  }),
  suppressedInJson: (name, [a, , c]) => ({ [`${name}.log`]: asJournal(`${a}${NOTICE}\n${c}`) }),
} satisfies Record<string, Export>;

/** Cuts each file at two fractions of its lines, but not before an indented line. */
export const exportLogs = (
  logs: LogTexts,
  rewrite: Export,
  cuts: readonly [number, number],
): LogTexts =>
  Object.fromEntries(
    Object.entries(logs).flatMap(([file, text]) => {
      const lines = text.split(/(?<=\n)(?=\S)/);
      const [first, second] = cuts.map((cut) => Math.round(cut * lines.length));
      const part = (start?: number, end?: number): string => lines.slice(start, end).join('');
      return Object.entries(
        rewrite(file.replace(/\.log$/, ''), [part(0, first), part(first, second), part(second)]),
      );
    }),
  );
