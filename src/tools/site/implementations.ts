/**
 * Tests the bundled adapters and renders their pages. conformance/adapters/reports.json records
 * each report with the command that reproduces it.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { clusterOutput } from '../../cli/drive/cluster.js';
import { acceptorOutput } from '../../cli/drive/formats.js';
import { roleOutput } from '../../cli/drive/role.js';
import type { AcceptorReport, ClusterReport, RoleReport } from '../../drive/drive.js';
import { badgeFormat } from '../../report/formats/badge.js';
import type { SubjectReport } from '../../report/formats/subject-report.js';
import type { Html } from '../../report/html/html.js';
import { html } from '../../report/html/html.js';
import { renderSitePage } from './pages.js';
import type { RunsReport } from './runs.js';
import { seedLoopCommand, checkSeededRuns, runsSubjectReport } from './runs.js';

interface DrivenImplementation {
  /** The adapter's folder, in which the commands run. */
  readonly folder: string;
  readonly install: string;
  /** The arguments of `paxcheck drive`. */
  readonly drive: string;
}

/** An implementation that writes its own trace for a given seed. */
interface TracedImplementation extends Omit<DrivenImplementation, 'drive'> {
  readonly check: string;
  readonly implementation: RunsReport['implementation'];
}

type ImplementationEntry = DrivenImplementation | TracedImplementation;

const PIP_INSTALL =
  'python3 -m pip install --quiet --no-deps --require-hashes --upgrade --target build -r requirements.txt';

const CARGO_BUILD = 'cargo build --locked --target-dir build';

const IMPLEMENTATIONS: readonly ImplementationEntry[] = [
  {
    folder: 'c',
    install: 'mkdir -p build && cc -O2 -o build/acceptor acceptor.c',
    drive: '-- build/acceptor',
  },
  { folder: 'go', install: 'go build -o build/acceptor acceptor.go', drive: '-- build/acceptor' },
  { folder: 'java', install: 'javac -d build Acceptor.java', drive: '-- java -cp build Acceptor' },
  { folder: 'javascript', install: '', drive: '-- node acceptor.mjs' },
  { folder: 'javascript', install: '', drive: '--role leader -- node leader.mjs' },
  { folder: 'javascript', install: '', drive: '--role learner -- node learner.mjs' },
  { folder: 'javascript', install: '', drive: '--role cluster -- node node.mjs' },
  { folder: 'python', install: '', drive: '-- python3 acceptor.py' },
  {
    folder: 'rust',
    install: 'mkdir -p build && rustc -O -o build/acceptor acceptor.rs',
    drive: '-- build/acceptor',
  },
  {
    folder: 'npm-paxos',
    install: 'npm ci --ignore-scripts --no-audit --no-fund',
    drive: '-- node adapter.mjs',
  },
  {
    folder: 'gryadka',
    install: 'npm ci --ignore-scripts --no-audit --no-fund',
    drive: '--length 3 -- node adapter.mjs',
  },
  {
    folder: 'gryadka',
    install: 'npm ci --ignore-scripts --no-audit --no-fund',
    drive: '--role cluster --schedules 300 --runs 200 -- node node.mjs',
  },
  { folder: 'composable-paxos', install: PIP_INSTALL, drive: '-- python3 adapter.py' },
  {
    folder: 'composable-paxos',
    install: PIP_INSTALL,
    drive: '--role cluster --schedules 300 --runs 200 -- python3 adapter.py',
  },
  { folder: 'essential-paxos', install: PIP_INSTALL, drive: '--ballots 2 -- python3 adapter.py' },
  { folder: 'konsensus', install: PIP_INSTALL, drive: '-- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP_INSTALL, drive: '-- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP_INSTALL, drive: '--role leader -- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP_INSTALL, drive: '--role learner -- python3 adapter.py' },
  {
    folder: 'omnipaxos',
    install: CARGO_BUILD,
    check: 'build/debug/omnipaxos-trace $seed full | npx paxcheck check -',
    implementation: { name: 'omnipaxos', version: '0.2.4' },
  },
  {
    folder: 'tikv-raft',
    install: CARGO_BUILD,
    check: 'build/debug/tikv-raft-trace $seed full | npx paxcheck check -',
    implementation: { name: 'raft (TiKV)', version: '0.7.0' },
  },
  {
    folder: 'etcd-raft',
    install: 'go build -tags with_tla -o build/etcd-raft-trace .',
    check: 'build/etcd-raft-trace $seed | npx paxcheck check --map etcd-raft -',
    implementation: { name: 'go.etcd.io/raft', version: '3.7.0' },
  },
];

type Report = AcceptorReport | RoleReport | ClusterReport | RunsReport;
type RecordedImplementation = ImplementationEntry & { readonly report: Report };

/** Returns the command that reproduces the report in the adapter's folder. */
const commandOf = (entry: ImplementationEntry): string =>
  'drive' in entry ? `npx paxcheck drive ${entry.drive}` : seedLoopCommand(entry.check);

const reportsPath = (root: string): string => join(root, 'conformance/adapters/reports.json');
const readRecordedReports = (root: string): readonly RecordedImplementation[] =>
  existsSync(reportsPath(root))
    ? (JSON.parse(readFileSync(reportsPath(root), 'utf8')) as readonly RecordedImplementation[])
    : [];

/**
 * Tests the implementations in `folders` (default: all) that can run on this machine. All other
 * implementations keep their recorded reports. Throws if a folder is unknown.
 */
export function recordImplementations(root: string, folders: readonly string[] = []): void {
  const unknownFolder = folders.find(
    (name) => !IMPLEMENTATIONS.some(({ folder }) => folder === name),
  );
  if (unknownFolder !== undefined)
    throw new Error(
      `--record ${unknownFolder}: no such folder. Use one of: ` +
        [...new Set(IMPLEMENTATIONS.map(({ folder }) => folder))].join(', '),
    );
  const oldRecords = readRecordedReports(root);
  const newRecords = IMPLEMENTATIONS.flatMap((entry) => {
    const name = `${entry.folder}: ${commandOf(entry)}`;
    const cwd = join(root, 'conformance/adapters', entry.folder);
    const report =
      folders.length === 0 || folders.includes(entry.folder)
        ? testImplementation(root, cwd, entry)
        : 'not selected';
    const oldRecord = oldRecords.find(
      (record) => record.folder === entry.folder && commandOf(record) === commandOf(entry),
    );
    process.stderr.write(
      typeof report === 'string'
        ? `${oldRecord === undefined ? 'skipped' : 'kept'} ${name}: ${report}\n`
        : `${report.verdict} ${name}\n`,
    );
    if (typeof report !== 'string') return [{ ...entry, report }];
    return oldRecord === undefined ? [] : [{ ...oldRecord, ...entry }];
  });
  writeFileSync(
    reportsPath(root),
    `[${newRecords.map((entry) => `\n${JSON.stringify(entry)}`).join(',')}\n]\n`,
  );
}

/**
 * Installs and tests one implementation. Returns its report, or a message that says why no report
 * was produced.
 */
function testImplementation(
  root: string,
  cwd: string,
  entry: ImplementationEntry,
): Report | string {
  const installResult = spawnSync('bash', ['-c', entry.install], { cwd, encoding: 'utf8' });
  if (installResult.status !== 0)
    return installResult.stderr.trim().split('\n').at(-1) ?? 'not installed';
  const paxcheckArgs = [
    '--import',
    join(root, 'src/cli/loader/register.mjs'),
    join(root, 'src/cli/main.ts'),
  ]
    .map((word) => `'${word}'`)
    .join(' ');
  if ('check' in entry)
    return checkSeededRuns(
      entry.check,
      entry.implementation,
      cwd,
      `'${process.execPath}' ${paxcheckArgs}`,
    );
  const { stdout, stderr } = spawnSync(
    'bash',
    ['-c', `'${process.execPath}' ${paxcheckArgs} drive --json ${entry.drive}`],
    { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 },
  );
  const report = JSON.parse(stdout === '' ? 'null' : stdout) as
    Report | { readonly error: { readonly message: string } } | null;
  if (report === null) return stderr.trim().split('\n').at(-1) ?? 'no report';
  return 'error' in report ? report.error.message : report;
}

function toSubjectReport(report: Report): SubjectReport {
  if (report.role === 'log') return runsSubjectReport(report);
  if (report.role === 'cluster') return clusterOutput(report).subject;
  return report.role === 'acceptor' ? acceptorOutput(report).subject : roleOutput(report).subject;
}

const nameOf = ({
  report: {
    implementation: { name, version },
  },
}: RecordedImplementation): string => (version === undefined ? name : `${name} ${version}`);

/** Renders a page and badges for each implementation, and an index page. */
export function implementationPages(root: string): Map<string, string> {
  const allRecords = readRecordedReports(root);
  const folders = new Map(
    allRecords.map(({ folder }) => [folder, allRecords.filter((entry) => entry.folder === folder)]),
  );
  const pages = new Map(
    [...folders].flatMap(([folder, records]) => {
      const pagePath = `implementations/${folder}.html`;
      const badges = records.map(({ report }): [string, string] => [
        `implementations/${folder}-${report.role}.svg`,
        badgeFormat('badge').report(toSubjectReport(report)),
      ]);
      return [
        ...badges,
        [
          pagePath,
          renderSitePage(root, pagePath, nameOf(records[0]!), html`${records.map(renderSection)}`),
        ] as [string, string],
      ];
    }),
  );
  const rows = [...folders.values()].flat().map(
    (
      entry,
    ) => html`<tr><th scope="row"><a href="implementations/${entry.folder}.html#${entry.report.role}">\
${nameOf(entry)}</a></th><td>${entry.report.role}</td><td><span class="${entry.report.verdict}">\
${entry.report.verdict}</span></td><td>${toSubjectReport(entry.report).boundsText}</td></tr>
`,
  );
  pages.set(
    'implementations.html',
    renderSitePage(
      root,
      'implementations.html',
      'Implementations and their verdicts',
      html`<p>paxcheck tested each implementation through an adapter, or checked its traces. \
A verdict applies only to the listed role and bounds.</p>
<table><thead><tr><th scope="col">implementation</th><th scope="col">role</th><th scope="col">\
verdict</th><th scope="col">bounds</th></tr></thead>
<tbody>${rows}</tbody></table>`,
    ),
  );
  return pages;
}

function renderSection(record: RecordedImplementation): Html {
  const { folder, install, report } = record;
  return html`<section aria-labelledby="${report.role}"><h2 id="${report.role}">Role: ${report.role}</h2>
<p><img src="${folder}-${report.role}.svg" alt="${report.verdict}: ${toSubjectReport(report).boundsText}"/></p>
<p>To reproduce this report, run these commands in <code>conformance/adapters/${folder}</code>:</p>
<pre class="scroll" tabindex="0">${
    install === ''
      ? ''
      : html`${install}
`
  }${commandOf(record)}</pre>
<pre class="scroll" tabindex="0">${toSubjectReport(report).textLines.map(
    (line) => html`${line}
`,
  )}</pre></section>
`;
}
