/** Implementations that were driven: what came of each is recorded in conformance/adapters/reports.json, with the command that shows it again. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { clusterSubject } from '../../cli/drive/cluster.js';
import { subjectReport } from '../../cli/drive/formats.js';
import { roleSubject } from '../../cli/drive/role.js';
import type { AcceptorReport, ClusterReport, RoleReport } from '../../drive/drive.js';
import { badgeFormat } from '../../report/formats/badge.js';
import type { SubjectReport } from '../../report/formats/subject-report.js';
import type { Html } from '../../report/html/html.js';
import { html } from '../../report/html/html.js';
import { sitePage } from './pages.js';
import type { RunsReport } from './runs.js';
import { loopOver, reportOfRuns, runsSubject } from './runs.js';

interface Driven {
  /** The folder of its adapter, in which the commands are run. */
  readonly folder: string;
  readonly install: string;
  /** After `paxcheck drive`. */
  readonly drive: string;
}

/** It writes a log of its own, by a seed. */
interface Logged extends Omit<Driven, 'drive'> {
  readonly check: string;
  readonly implementation: RunsReport['implementation'];
}

type Asked = Driven | Logged;

const PIP =
  'python3 -m pip install --quiet --no-deps --require-hashes --upgrade --target build -r requirements.txt';

const CARGO = 'cargo build --locked --target-dir build';

const IMPLEMENTATIONS: readonly Asked[] = [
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
  { folder: 'composable-paxos', install: PIP, drive: '-- python3 adapter.py' },
  {
    folder: 'composable-paxos',
    install: PIP,
    drive: '--role cluster --schedules 300 --runs 200 -- python3 adapter.py',
  },
  { folder: 'essential-paxos', install: PIP, drive: '--ballots 2 -- python3 adapter.py' },
  { folder: 'konsensus', install: PIP, drive: '-- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP, drive: '-- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP, drive: '--role leader -- python3 adapter.py' },
  { folder: 'pypi-paxos', install: PIP, drive: '--role learner -- python3 adapter.py' },
  {
    folder: 'omnipaxos',
    install: CARGO,
    check: 'build/debug/omnipaxos-trace $seed | npx paxcheck check -',
    implementation: { name: 'omnipaxos', version: '0.2.4' },
  },
  {
    folder: 'tikv-raft',
    install: CARGO,
    check: 'build/debug/tikv-raft-trace $seed | npx paxcheck check -',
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
type Recorded = Asked & { readonly report: Report };

/** What shows it again, in the folder of its adapter. */
const commandOf = (one: Asked): string =>
  'drive' in one ? `npx paxcheck drive ${one.drive}` : loopOver(one.check);

const fileIn = (root: string): string => join(root, 'conformance/adapters/reports.json');
const recordedIn = (root: string): readonly Recorded[] =>
  existsSync(fileIn(root))
    ? (JSON.parse(readFileSync(fileIn(root), 'utf8')) as readonly Recorded[])
    : [];

/** Drives those in these folders, or all, as far as this machine can; the others keep their reports. Throws if there is no such folder. */
export function recordImplementations(root: string, folders: readonly string[] = []): void {
  const stranger = folders.find((name) => !IMPLEMENTATIONS.some(({ folder }) => folder === name));
  if (stranger !== undefined)
    throw new Error(
      `--record ${stranger}: there is no such folder; there are ${[...new Set(IMPLEMENTATIONS.map(({ folder }) => folder))].join(', ')}`,
    );
  const before = recordedIn(root);
  const after = IMPLEMENTATIONS.flatMap((one) => {
    const name = `${one.folder}: ${commandOf(one)}`;
    const cwd = join(root, 'conformance/adapters', one.folder);
    const report =
      folders.length === 0 || folders.includes(one.folder)
        ? reportOf(root, cwd, one)
        : 'not asked for';
    const old = before.find(
      (each) => each.folder === one.folder && commandOf(each) === commandOf(one),
    );
    process.stderr.write(
      typeof report === 'string'
        ? `${old === undefined ? 'skipped' : 'kept'} ${name}: ${report}\n`
        : `${report.verdict} ${name}\n`,
    );
    if (typeof report !== 'string') return [{ ...one, report }];
    return old === undefined ? [] : [{ ...old, ...one }];
  });
  writeFileSync(fileIn(root), `[${after.map((one) => `\n${JSON.stringify(one)}`).join(',')}\n]\n`);
}

/** The report, or why there is none. */
function reportOf(root: string, cwd: string, asked: Asked): Report | string {
  const installed = spawnSync('bash', ['-c', asked.install], { cwd, encoding: 'utf8' });
  if (installed.status !== 0) return installed.stderr.trim().split('\n').at(-1) ?? 'not installed';
  const paxcheck = [
    '--import',
    join(root, 'src/cli/loader/register.mjs'),
    join(root, 'src/cli/main.ts'),
  ]
    .map((word) => `'${word}'`)
    .join(' ');
  if ('check' in asked)
    return reportOfRuns(
      asked.check,
      asked.implementation,
      cwd,
      `'${process.execPath}' ${paxcheck}`,
    );
  const { stdout, stderr } = spawnSync(
    'bash',
    ['-c', `'${process.execPath}' ${paxcheck} drive --json ${asked.drive}`],
    { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 },
  );
  const report = JSON.parse(stdout === '' ? 'null' : stdout) as
    Report | { readonly error: { readonly message: string } } | null;
  if (report === null) return stderr.trim().split('\n').at(-1) ?? 'no report';
  return 'error' in report ? report.error.message : report;
}

function subjectOf(report: Report): SubjectReport {
  if (report.role === 'log') return runsSubject(report);
  if (report.role === 'cluster') return clusterSubject(report).subject;
  return report.role === 'acceptor' ? subjectReport(report) : roleSubject(report).subject;
}

const nameOf = ({
  report: {
    implementation: { name, version },
  },
}: Recorded): string => (version === undefined ? name : `${name} ${version}`);

/** A page for each implementation, and one that lists them. */
export function implementationPages(root: string): Map<string, string> {
  const recorded = recordedIn(root);
  const folders = new Map(
    recorded.map(({ folder }) => [folder, recorded.filter((one) => one.folder === folder)]),
  );
  const pages = new Map(
    [...folders].flatMap(([folder, all]) => {
      const place = `implementations/${folder}.html`;
      const badges = all.map(({ report }): [string, string] => [
        `implementations/${folder}-${report.role}.svg`,
        badgeFormat('badge').report(subjectOf(report)),
      ]);
      return [
        ...badges,
        [place, sitePage(root, place, nameOf(all[0]!), html`${all.map(section)}`)] as [
          string,
          string,
        ],
      ];
    }),
  );
  const rows = [...folders.values()].flat().map(
    (
      one,
    ) => html`<tr><th scope="row"><a href="implementations/${one.folder}.html#${one.report.role}">${nameOf(one)}</a></th><td>${one.report.role}</td><td><span class="${one.report.verdict}">${one.report.verdict}</span></td><td>${subjectOf(one.report).within}</td></tr>
`,
  );
  pages.set(
    'implementations.html',
    sitePage(
      root,
      'implementations.html',
      'Implementations and their verdicts',
      html`<p>Each was driven through its adapter, or its logs were checked. A verdict is about what was asked, within the bounds beside it.</p>
<table><thead><tr><th scope="col">implementation</th><th scope="col">as</th><th scope="col">verdict</th><th scope="col">within</th></tr></thead>
<tbody>${rows}</tbody></table>`,
    ),
  );
  return pages;
}

function section(recorded: Recorded): Html {
  const { folder, install, report } = recorded;
  return html`<section aria-labelledby="${report.role}"><h2 id="${report.role}">As ${report.role}</h2>
<p><img src="${folder}-${report.role}.svg" alt="${report.verdict}: ${subjectOf(report).within}"/></p>
<p>To see it again, in <code>conformance/adapters/${folder}</code>:</p>
<pre class="scroll" tabindex="0">${
    install === ''
      ? ''
      : html`${install}
`
  }${commandOf(recorded)}</pre>
<pre class="scroll" tabindex="0">${subjectOf(report).whole.map(
    (line) => html`${line}
`,
  )}</pre></section>
`;
}
