/** The buttons that switch between the views of a run. */
import { useState } from 'preact/hooks';
import { isNarrowScreen } from '../diagram/timeline.js';
import type { ViewName } from '../lessons/lesson.js';

const LABELS: Readonly<Record<ViewName, string>> = {
  cluster: 'Cluster',
  table: 'Table',
  timeline: 'Timeline',
  algorithm: 'Algorithm',
};

/**
 * Returns the current view. A phone has no room for the cluster beside the table, so it starts with
 * the cluster unless `firstView` is set. The student's choice lasts until `subject` changes.
 */
export function useView(
  firstView: ViewName | undefined,
  subject: unknown,
): readonly [ViewName, (view: ViewName) => void] {
  const [choice, setChoice] = useState<{ subject: unknown; view: ViewName } | null>(null);
  const [isPhone] = useState(isNarrowScreen);
  const hasChosen = choice !== null && choice.subject === subject;
  return [
    hasChosen ? choice.view : (firstView ?? (isPhone ? 'cluster' : 'table')),
    (view) => setChoice({ subject, view }),
  ];
}

export const ViewSwitch = ({
  view,
  setView,
  hasAlgorithm,
}: {
  readonly view: ViewName;
  readonly setView: (view: ViewName) => void;
  readonly hasAlgorithm: boolean;
}) => (
  <div class="views" role="group" aria-label="View">
    {(Object.keys(LABELS) as ViewName[])
      .filter((name) => hasAlgorithm || name !== 'algorithm')
      .map((name) => (
        <button type="button" key={name} aria-pressed={name === view} onClick={() => setView(name)}>
          {LABELS[name]}
        </button>
      ))}
  </div>
);
