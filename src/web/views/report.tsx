/**
 * Shows the checker's report on a trace. It reuses the HTML of `check --format html`, which escapes
 * all text from the trace.
 */

import { traceSection } from '../../report/html/html-trace.js';
import type { LoadedTrace } from '../playback/trace-file.js';

interface ReportProps {
  readonly trace: LoadedTrace;
  /** Moves the timeline to the step that shows the given trace line. */
  readonly goToLine: (line: number) => void;
}

export function ReportView({ trace: { result, playback, eventSteps }, goToLine }: ReportProps) {
  const handleLinkClick = (event: MouseEvent): void => {
    const href = (event.target as Element).closest('a')?.getAttribute('href');
    if (!href?.startsWith('#')) return;
    // Following the link would overwrite the URL hash, which encodes the run.
    event.preventDefault();
    const line = /-l(\d+)$/.exec(href)?.[1];
    if (line === undefined) document.getElementById(href.slice(1))?.scrollIntoView();
    else goToLine(Number(line));
  };
  return (
    <section class="panel report" aria-label="Trace check report">
      {playback === null && eventSteps === undefined && (
        <p>
          This trace has no diagram. For Multi-Paxos, the page draws only the slots that have a
          violation or needed a search.
        </p>
      )}
      <div
        onClick={handleLinkClick}
        dangerouslySetInnerHTML={{ __html: traceSection(result, 'checked').text }}
      />
    </section>
  );
}
