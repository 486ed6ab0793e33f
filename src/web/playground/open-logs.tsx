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
      <h2 id="open-title">Your own logs</h2>
      <p>
        Open files in the format <code>paxos-trace</code>, all of a run at once, drop them on the
        page, or paste their lines. They are checked here, and sent nowhere.
      </p>
      <div class="fields">
        <label>
          open{' '}
          <input
            type="file"
            multiple
            accept=".ndjson,.jsonl,.json,.txt"
            onChange={({ currentTarget }) => readFiles([...(currentTarget.files ?? [])])}
          />
        </label>
        <label class="paste">
          paste{' '}
          <textarea
            rows={1}
            value={text}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
        </label>
        <button
          type="button"
          disabled={text.trim() === ''}
          onClick={() => readFiles([new File([`${text.trim()}\n`], 'pasted lines')])}
        >
          Check what was pasted
        </button>
      </div>
    </section>
  );
}
