// A program chooses its files' names and its messages, so a report must show them as text.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { formatSchedulePage } from '../../../src/cli/drive/schedule-page.js';
import { runPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canRunPrograms, lines } from './python/layer.js';

const MARKUP = '<img src=x>';
const ESCAPE = '\u001B[31m';
const FILE = `${MARKUP}${ESCAPE}.py`;

/** Each node decides the first value that it hears of. */
const PROGRAM = lines(
  'import pickle, socket, sys, threading',
  'own = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)',
  'own.bind(("127.0.0.1", 7100 + int(sys.argv[1])))',
  'threading.Thread(target=lambda: print(pickle.loads(own.recv(999))["value"])).start()',
  'for value in sys.stdin:',
  `    data = pickle.dumps({"value": value.strip(), "note": ${JSON.stringify(`]]></script>${MARKUP}${ESCAPE}`)}})`,
  '    for port in 7100, 7101, 7102: own.sendto(data, ("127.0.0.1", port))',
);

const ADAPTER = lines(
  'from paxos_program import serve_program',
  'def start(node):',
  `    node.on_request = node.run(__file__.replace("adapter.py", ${JSON.stringify(FILE)}), node.index).type`,
  '    node.on_print = node.decided',
  'serve_program({"name": "hasty", "profiles": ["synod"]}, start, node_of=lambda _, port: port - 7100)',
);

describe.runIf(canRunPrograms)("a program's lines and messages", () => {
  let folder = '';
  const drive = (...options: string[]): string =>
    runPaxcheck(['drive', '--program', 'adapter.py', '--nodes', '3', ...options], { cwd: folder })
      .stdout;

  beforeAll(() => {
    folder = temporaryFolder();
    writeFileSync(join(folder, FILE), PROGRAM);
    writeFileSync(join(folder, 'adapter.py'), ADAPTER);
    drive('--random-runs', '20', '--save', 'failure.json');
  });

  test('are text in the terminal, which names the disagreement once', () => {
    const report = drive('--replay', 'failure.json');
    expect(report).toMatch(/deliver .*<img src=x>.*\(<img src=x>.*\.py:7[;)]/);
    expect(report).toMatch(/printed: \w \(<img src=x>.*\.py:4\)/);
    expect(report).not.toContain(ESCAPE);
    expect(report.match(/agreement/g)).toHaveLength(1);
    expect(report).not.toMatch(/event \d/);
  });

  const REPORTS = {
    JUnit: () => drive('--replay', 'failure.json', '--format', 'junit'),
    HTML: () =>
      formatSchedulePage(
        '<body><script></script></body>',
        [{ name: 'failure.json', bytes: readFileSync(join(folder, 'failure.json')) }],
        drive('--replay', 'failure.json', '--verbose').split('\n'),
      ),
  };

  test.each(Object.entries(REPORTS))('are text in %s', (_, write) => {
    const report = write();
    expect(report).toMatch(/&lt;img src=x&gt;.*\.py:7/);
    expect(report).not.toContain(MARKUP);
    expect(report).not.toContain(ESCAPE);
  });
});
