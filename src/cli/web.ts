/** `paxcheck web`: serves the teaching page on the loopback interface. */
import { Command } from '@commander-js/extra-typings';
import { integerParser } from './terminal/options.js';
import { findBuiltPage, loadPageHtml, serveUntilInterrupted } from './terminal/browser.js';
import { MAX_TRACE_BYTES, loadExtractedTrace } from './terminal/web-server.js';

const EXAMPLES = `
Examples:
  paxcheck web                     the page, at an address that is printed
  paxcheck web --open              and in the browser
  paxcheck web run.ndjson          with this trace, at its first wrong line
  paxcheck web n1.ndjson n2.ndjson with the logs of single nodes, put together
  paxcheck web --port 8080         at this port, or not at all

Only this machine can reach it, and the page itself asks nobody for anything. It is one file, and works without the server too:`;

export const webCommand = () =>
  new Command('web')
    .description('Serve the teaching page: every run of a small cluster, step by step.')
    .argument(
      '[traces...]',
      `traces to open in it, all files of a run at once, each of at most ${MAX_TRACE_BYTES / 2 ** 20} MiB`,
    )
    .option('-p, --port <n>', 'port (default: one that is free)', integerParser(1, 65_535))
    .option('--open', 'open it in the browser')
    .addHelpText(
      'after',
      () =>
        `${EXAMPLES}\n  ${findBuiltPage()?.pathname ?? 'dist/src/web/page.html, after npm run build'}`,
    )
    .action(async (traces, { port = 0, open }) => {
      const page = loadPageHtml();
      const traceFiles = await Promise.all(traces.map(loadExtractedTrace));
      await serveUntilInterrupted(page, traceFiles, { port, open: open === true });
    });
