/** What cannot be judged, for kinds of event that are not in the log. */
import { plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';

/** Where clients propose, nothing can be inferred from what is missing. */
export function unseenText({ lost }: CheckResult, kinds: readonly string[]): string {
  const why =
    lost > 0
      ? `${plural(lost, 'line')} of the log ${lost === 1 ? 'is' : 'are'} missing`
      : `"complete" does not name ${kinds.join(' and ')}`;
  return `${why}, and where clients propose nothing can be inferred from the rest: only what was decided was judged${lost > 0 ? '' : `. Log every ${kinds.join(' and every ')}, and say so in "complete"`}`;
}

/** What is missed may have happened, and not been logged. */
export function missedText(missed: readonly string[]): string {
  const kinds = missed.join(' and ');
  return `"complete" names ${kinds}, and no line is one: nothing that needs them can be judged. Log every ${missed.join(', every ')}, or take ${kinds} out of "complete"`;
}
