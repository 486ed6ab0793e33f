/** The panel that states the whole algorithm and unfolds the part behind the current step. */

import { useLayoutEffect, useRef } from 'preact/hooks';
import { type PartAtStep, algorithmAt } from '../lessons/algorithm-step.js';
import type { Run } from '../run/run.js';

interface AlgorithmProps {
  readonly run: Run;
  readonly cursor: number;
  readonly hidesFaults: boolean;
}

export function AlgorithmPanel({ run, cursor, hidesFaults }: AlgorithmProps) {
  const { title, departures, parts } = algorithmAt(run, cursor, hidesFaults);
  const list = useRef<HTMLDivElement>(null);
  // The lesson's text above can resize the panel without a step, so this follows every render.
  useLayoutEffect(() => scrollToCurrentParts(list.current!));
  return (
    <section class="algorithm" aria-label="Algorithm">
      <h2>{title}</h2>
      {departures.map((text) => (
        <p key={text} class="departure">
          {text}
        </p>
      ))}
      <div class="scroll" ref={list}>
        {parts.map((part) => (
          <Part key={part.name} {...part} />
        ))}
      </div>
    </section>
  );
}

/** Scrolls as little as possible from the top. `scrollIntoView` would also move the page. */
function scrollToCurrentParts(list: HTMLElement): void {
  const parts = [...list.querySelectorAll<HTMLElement>('[aria-current]')];
  const { offsetTop, offsetHeight } = parts.at(-1)!;
  list.scrollTop = Math.min(parts[0]!.offsetTop, offsetTop + offsetHeight - list.clientHeight);
}

function Part({ name, text, isCurrent, requirements }: PartAtStep) {
  const broken = requirements.filter(({ failure }) => failure !== null);
  return (
    <details open={isCurrent} aria-current={isCurrent ? 'step' : undefined}>
      <summary>
        <strong>{name}.</strong> {text}
        {broken.map((requirement) => (
          <span key={requirement.name} class="bad-text">
            {' '}
            ✗&nbsp;{requirement.name}
          </span>
        ))}
      </summary>
      <ul>
        {requirements.map(({ kind, name: id, sentence, failure }) => (
          <li key={id} class={failure === null ? '' : 'failed'}>
            {kind} <code>{id}</code>
            {failure !== null && <span class="bad-text"> ✗&nbsp;{failure}</span>}: {sentence}
          </li>
        ))}
      </ul>
    </details>
  );
}
