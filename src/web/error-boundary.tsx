/** Replaces the page with a message after an error in rendering, in a handler or in a promise. */

import type { ComponentChildren } from 'preact';
import { useErrorBoundary, useState } from 'preact/hooks';
import { useListener } from './browser.js';

export function ErrorBoundary({ children }: { readonly children: ComponentChildren }) {
  const [message, setMessage] = useState<string | null>(null);
  const fail = (error: unknown): void => setMessage(String(error));
  const [renderError, forgetRenderError] = useErrorBoundary((error) => reportError(error)) as [
    unknown,
    () => void,
  ];
  // The page starts again from its history entry, which holds the last state that it could draw.
  const resume = (): void => {
    forgetRenderError();
    setMessage(null);
  };
  // An event without an error is only a warning, such as that of a ResizeObserver.
  useListener('error', ({ error }) => error instanceof Error && fail(error));
  useListener('unhandledrejection', ({ reason }) => fail(reason));
  useListener('popstate', resume);
  if (message === null && renderError === undefined) return children;
  const openFirstLesson = (): void => {
    history.pushState(null, '', '#lesson=1');
    resume();
  };
  return (
    <main class="stage">
      <div class="notice" role="alert">
        <p>The page has failed, which is a bug in paxcheck. {message}</p>
        <button type="button" onClick={resume}>
          Return to the last step
        </button>
        <button type="button" onClick={openFirstLesson}>
          Open lesson 1
        </button>
      </div>
    </main>
  );
}
