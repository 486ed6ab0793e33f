// How `--program` finds and compiles a Java program.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { findJdk } from '../../../../src/cli/drive/program/jdk.js';
import { prepareProgram } from '../../../../src/cli/drive/program/program.js';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { canRunJava } from './jdk.js';

/** Each node decides the first value that it gets, so a program that runs is unsafe at once. */
const main = (comment = ''): string => `package app;
// ${comment}
public class Main {
  public static void main(String[] arguments) {
    System.out.println(new java.util.Scanner(System.in).nextLine());
  }
}`;

const adapter = (header: string): string =>
  `${header}
public class Adapter implements paxcheck.Program {
  public int nodeOf(String host, int port) { return 0; }
  public void start(paxcheck.Node node) throws Exception {
    node.run("app.Main");
    node.onRequest = node::type;
    node.onPrint = node::decided;
  }
}`.replaceAll('\n', '\r\n');

function projectWith(files: Record<string, string | Buffer>): string {
  const project = join(temporaryFolder(), 'my project');
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), content);
  }
  return project;
}

function drive(cwd: string, path = 'Adapter.java'): [number | null, string] {
  const options = ['--nodes=3', '--random-runs=5', '--shrink-runs=0'];
  const { status, stdout, stderr } = runPaxcheck(['drive', '--program', path, ...options], { cwd });
  return [status, stdout + stderr];
}

const UNSAFE = [1, expect.stringMatching(/^UNSAFE .*agreement/)];

describe.runIf(canRunJava)('a Java program', { timeout: 120_000 }, () => {
  test('is compiled from the sources that its adapter names', () => {
    const project = projectWith({
      'test/Adapter.java': adapter('//SOURCES ../my sources\npackage checks;'),
      'my sources/Main.java': main('café'),
      'Broken.java': 'not Java',
    });
    expect(drive(project, 'test/Adapter.java')).toEqual(UNSAFE);
  });

  test("is kept with the layer in the user's cache, until a source changes", async () => {
    const home = temporaryFolder();
    vi.stubEnv('XDG_CACHE_HOME', home);
    onTestFinished(() => void vi.unstubAllEnvs());
    const cache = join(home, 'paxcheck/java');
    const listEntries = () => readdirSync(cache).map((name) => statSync(join(cache, name)).ino);
    const cwd = projectWith({ 'Adapter.java': adapter('//SOURCES .'), 'Main.java': main() });
    const prepare = () => prepareProgram(join(cwd, 'Adapter.java'));

    await Promise.all([prepare(), prepare()]);
    const entries = listEntries();
    expect(entries).toHaveLength(3); // the layer, the patches and the program
    await prepare();
    expect(listEntries()).toEqual(entries);
    expect(drive(cwd)).toEqual(UNSAFE);

    writeFileSync(join(cwd, 'Main.java'), main().replace('println', 'printIn'));
    await expect(prepare()).rejects.toThrow('printIn');
  });

  test('needs its own build if a source is not UTF-8', () => {
    const project = projectWith({
      'Adapter.java': adapter('//SOURCES Main.java'),
      'Main.java': Buffer.from(main('café'), 'latin1'),
    });
    const advice = /Main\.java.*unmappable character.*\/\/CLASSPATH.*not UTF-8/s;
    expect(drive(project)).toEqual([4, expect.stringMatching(advice)]);
  });

  test('runs from a jar for Java 8', () => {
    const cwd = projectWith({ 'Adapter.java': adapter('// CLASSPATH lib/*'), 'Main.java': main() });
    const run = (tool: string, ...args: string[]) =>
      execFileSync(join(findJdk(), 'bin', tool), args, { cwd, stdio: 'pipe' });
    run('javac', '--release', '8', '-d', 'classes', 'Main.java');
    run('jar', '--create', '--file', 'lib/app.jar', '-C', 'classes', '.');
    expect(drive(cwd)).toEqual(UNSAFE);
  });

  test.each([
    ['a folder that is missing', '//SOURCES src', /There is no .*src, which the adapter names/],
    ['an error of the compiler', 'import missing.Thing;', /cannot be built.*Adapter\.java:1/s],
    ['a library that is missing', 'import org.junit.Test;', /hint: .*\/\/CLASSPATH lib/],
    ['no line for its sources', '', /no class app\.Main.*\/\/SOURCES/s],
  ])('with %s ends with advice', (_, header, advice) => {
    const project = projectWith({ 'Adapter.java': adapter(header) });
    expect(drive(project)).toEqual([4, expect.stringMatching(advice)]);
  });
});
