/**
 * The export panel, which offers links, the page itself, an SVG figure, text tables and a trace
 * file.
 */

import { useState } from 'preact/hooks';
import { renderFigureSvg } from '../diagram/figure.js';
import type { Playback } from '../playback/playback.js';
import { formatRunTable } from '../playback/text-export.js';
import { enabledMutants, describeCluster } from '../run/config.js';
import { driveCommandFor, acceptorInputs, serializeRunAsTrace } from '../run/export.js';
import type { Run } from '../run/run.js';
import { iframeSnippet, isLocalUrl, shareLink, serializePage } from '../run/share.js';
import { shownLocation } from './shown-entry.js';

interface ShareProps {
  readonly playback: Playback;
  readonly cursor: number;
  /** The run to export, or null while a trace is shown. */
  readonly run: Run | null;
}

function download(text: string, name: string, type: string): void {
  const blobUrl = URL.createObjectURL(new Blob([text], { type }));
  const link = document.createElement('a');
  link.href = blobUrl;
  link.download = name;
  link.click();
  URL.revokeObjectURL(blobUrl);
}

export function ShareView({ playback, cursor, run }: ShareProps) {
  const [statusText, setStatusText] = useState('');
  const copy = async (text: string, label: string, statusSuffix = ''): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setStatusText(`${label} copied.${statusSuffix}`);
    } catch {
      setStatusText(text);
    }
  };
  const isSelfContainedRun = run !== null && run.config.origin === undefined;
  const title =
    run === null
      ? 'A run of Paxos, read from a trace.'
      : 'A run of Paxos with ' +
        [
          describeCluster(run.config),
          ...enabledMutants(run.config).map((mutant) => mutant.title),
        ].join('; ') +
        '.';
  return (
    <section class="panel" aria-labelledby="share-title">
      <h2 id="share-title">Share and export</h2>
      {isSelfContainedRun && <PageLinkButtons copy={copy} />}
      <div class="fields">
        <button
          type="button"
          disabled={cursor === 0}
          onClick={() => download(renderFigureSvg(playback, cursor), 'run.svg', 'image/svg+xml')}
        >
          Save figure (SVG)
        </button>
        {(['Markdown', 'LaTeX'] as const).map((markup) => (
          <button
            type="button"
            key={markup}
            disabled={cursor === 0}
            onClick={() =>
              void copy(formatRunTable(playback, cursor, title, markup), `${markup} table`)
            }
          >
            Copy steps ({markup})
          </button>
        ))}
        {isSelfContainedRun && (
          <button
            type="button"
            disabled={run.actions.length === 0}
            onClick={() =>
              download(
                serializeRunAsTrace(run, 'a run of the teaching page'),
                'run.ndjson',
                'application/x-ndjson',
              )
            }
          >
            Save as a trace
          </button>
        )}
      </div>
      {isSelfContainedRun && (
        <DriveCommandExport
          run={run}
          cursor={cursor}
          copy={(inputs) => void copy(driveCommandFor(inputs), 'Command')}
        />
      )}
      <p class="said-line" role="status">
        {statusText}
      </p>
    </section>
  );
}

/** Renders the buttons that share the page itself: as a link, as an iframe or as a file. */
function PageLinkButtons({
  copy,
}: {
  readonly copy: (text: string, label: string, statusSuffix: string) => Promise<void>;
}) {
  const localUrlWarning = isLocalUrl(location)
    ? ' This address works only on your computer. To share it, press "Save this page" and ' +
      'put page.html on a web server or beside your slides. The part after # works there ' +
      'too.'
    : '';
  return (
    <div class="fields">
      <button
        type="button"
        onClick={() => void copy(shareLink(shownLocation()), 'Link', localUrlWarning)}
      >
        Copy link to this step
      </button>
      <button
        type="button"
        onClick={() => void copy(iframeSnippet(shownLocation()), 'Embed code', localUrlWarning)}
      >
        Copy embed code
      </button>
      <button
        type="button"
        onClick={() => download(serializePage(document), 'page.html', 'text/html')}
      >
        Save this page
      </button>
    </div>
  );
}

/** Lets the user copy a `paxcheck drive` command that replays one acceptor's inputs. */
function DriveCommandExport({
  run,
  cursor,
  copy,
}: {
  readonly run: Run;
  readonly cursor: number;
  readonly copy: (inputs: string) => void;
}) {
  const [acceptor, setAcceptor] = useState(0);
  const inputs = acceptorInputs(run, Math.min(acceptor, run.config.acceptors - 1), cursor);
  return (
    <div class="fields">
      <label>
        Replay the inputs of{' '}
        <select
          value={acceptor}
          onChange={({ currentTarget }) => setAcceptor(Number(currentTarget.value))}
        >
          {Array.from({ length: run.config.acceptors }, (_, index) => (
            <option key={index} value={index}>
              a{index + 1}
            </option>
          ))}
        </select>{' '}
        on your own acceptor:
      </label>
      <button type="button" disabled={inputs === null} onClick={() => copy(inputs!)}>
        Copy paxcheck drive command
      </button>
    </div>
  );
}
