/** The panel for opening or pasting the user's own log files, which never leave the browser. */

import { useState } from 'preact/hooks';

export function OpenLogsView({
  readFiles,
}: {
  readonly readFiles: (files: readonly File[]) => void;
}) {
  const [text, setText] = useState('');
  return (
    <section class="panel" aria-labelledby="open-title">
      <h2 id="open-title">Open your own trace</h2>
      <p>
        Select all <code>paxos-trace</code> files of one run, drop them on the page, or paste their
        contents. The check runs in your browser, and nothing is uploaded.
      </p>
      <div class="fields">
        <label>
          Files{' '}
          <input
            type="file"
            multiple
            onChange={({ currentTarget }) => readFiles([...(currentTarget.files ?? [])])}
          />
        </label>
        <label class="paste">
          Paste{' '}
          <textarea
            rows={1}
            value={text}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
        </label>
        <button
          type="button"
          disabled={text.trim() === ''}
          onClick={() => readFiles([new File([`${text.trim()}\n`], 'pasted trace')])}
        >
          Check pasted trace
        </button>
      </div>
    </section>
  );
}
