/** `paxcheck web`: serves the teaching page on the loopback interface. */
import { fileURLToPath } from 'node:url';
import { Command } from '@commander-js/extra-typings';
import { count } from '../base/base.js';
import { MAX_PAGE_EVENTS } from '../web/playback/profiles.js';
import { INPUT_PATHS_DESCRIPTION, INPUTS_NOTE, INPUT_OPTIONS } from './check/runs/input-options.js';
import { loadAllRuns } from './check/runs/load-runs.js';
import { MAX_PAGE_BYTES, toPageTraces } from './check/runs/page-traces.js';
import { findBuiltPage, loadPageHtml, serveUntilInterrupted } from './terminal/browser.js';
import type { HelpPage } from './terminal/help.js';
import { withHelp } from './terminal/help.js';
import { integerParser } from './terminal/options.js';

function helpPage(): HelpPage {
  const page = findBuiltPage();
  return {
    examples: [
      ['Open the lessons in the browser', 'paxcheck web --open'],
      ['Step through the traces of a failed test', 'paxcheck web --open TestFailover/'],
      ['Serve one trace on port 8080', 'paxcheck web --port 8080 run.ndjson'],
    ],
    notes: [
      INPUTS_NOTE,
      'The page shows single-decree Paxos, Multi-Paxos and register traces, but not Fast Paxos or ' +
        `whole-log traces. Its limits are ${count(MAX_PAGE_EVENTS)} events per trace and ` +
        `${MAX_PAGE_BYTES / 2 ** 20} MiB in total.`,
      'The server accepts connections only from this machine, and the page makes no network ' +
        'requests. The page is one HTML file that also works without the server: ' +
        (page === undefined ? 'dist/src/web/page.html (run "npm run build")' : fileURLToPath(page)),
    ],
  };
}

export const webCommand = () =>
  withHelp(
    new Command('web')
      .description('Serve the teaching page, which has Paxos lessons and a trace viewer.')
      .argument('[files...]', INPUT_PATHS_DESCRIPTION)
      .option('--open', 'Open the page in the browser')
      .option(
        '-p, --port <n>',
        'Listen on this port (default: any free port)',
        integerParser(1, 65_535),
      )
      .addOption(INPUT_OPTIONS.map)
      .addOption(INPUT_OPTIONS.strict)
      .addOption(INPUT_OPTIONS.initialValue)
      .addOption(INPUT_OPTIONS.historyLayout)
      .addOption(INPUT_OPTIONS.id)
      .addOption(INPUT_OPTIONS.line),
    helpPage(),
  ).action(async (files, { port = 0, open, ...inputOptions }) => {
    const traces = files.length === 0 ? [] : toPageTraces(await loadAllRuns(files, inputOptions));
    await serveUntilInterrupted(loadPageHtml(), traces, { port, open: open === true });
  });
