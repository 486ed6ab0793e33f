/** What the checker says of a trace: the sections of `check --format html`, which escape whatever comes from a log. */
import { traceSection } from '../../report/html/html-trace.js';
import type { LoadedTrace } from '../playback/trace-file.js';

interface ReportProps {
  readonly trace: LoadedTrace;
  /** To the step of this line. */
  readonly goToLine: (line: number) => void;
}

export function ReportView({ trace: { result, story }, goToLine }: ReportProps) {
  const follow = (event: MouseEvent): void => {
    const target = (event.target as Element).closest('a')?.getAttribute('href');
    if (!target?.startsWith('#')) return;
    // The address belongs to the run.
    event.preventDefault();
    const line = /-l(\d+)$/.exec(target)?.[1];
    if (line === undefined) document.getElementById(target.slice(1))?.scrollIntoView();
    else goToLine(Number(line));
  };
  return (
    <section class="panel report" aria-label="What the checker says">
      {story === null && (
        <p>
          Drawn are logs of one decision, and of many those decisions in which something is wrong,
          or had to be searched for.
        </p>
      )}
      <div
        onClick={follow}
        dangerouslySetInnerHTML={{ __html: traceSection(result, 'checked').text }}
      />
    </section>
  );
}
