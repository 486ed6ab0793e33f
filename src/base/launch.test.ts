import { expect, test } from 'vitest';
import { launchOf } from './launch.js';

const FILES = [
  'node.js',
  'gradlew.bat',
  'C:\\Program Files\\node\\node.exe',
  'C:\\Program Files\\node\\npx',
  'C:\\Program Files\\node\\npx.cmd',
  'C:\\tools\\node.cmd',
  'C:\\tools\\mvn.cmd',
];
const windows = {
  platform: 'win32',
  env: { Path: '"C:\\Program Files\\node";C:\\tools' },
  isFile: (path: string) => FILES.some((file) => file.toLowerCase() === path.toLowerCase()),
};
const lineOf = (...command: string[]) => launchOf(command, windows).args.at(-1)!.slice(1, -1);

test.each(['node', 'missing', './mvn'])('starts %s without a shell', (file) => {
  expect(launchOf([file, '5%'], windows)).toEqual({ file, args: ['5%'], options: {} });
});

test('looks for batch files only on Windows', () => {
  expect(launchOf(['mvn'], { ...windows, platform: 'darwin' }).file).toBe('mvn');
});

test.each([
  ['npx', '"C:\\Program Files\\node\\npx.cmd"'],
  ['mvn.CMD', 'C:\\tools\\mvn.CMD'],
  ['./gradlew', 'gradlew.bat'],
])('runs %s in cmd.exe', (program, line) => {
  expect(launchOf([program], windows)).toMatchObject({
    file: 'cmd.exe',
    options: { windowsVerbatimArguments: true },
  });
  expect(lineOf(program)).toBe(line);
});

test.each([
  ['-q', '-q'],
  ['', '""'],
  ['a&b', '"a&b"'],
  ['a"&b', '"a""&b"'],
  ['a b\\', '"a b\\\\"'],
  ['a\\"', '"a\\\\"""'],
])('passes %s to a batch file as %s', (text, quoted) => {
  expect(lineOf('gradlew', text)).toBe(`gradlew.bat ${quoted}`);
});

test.each(['%OS%', 'a\nb'])('refuses to pass %j to a batch file', (text) => {
  expect(() => lineOf('mvn', text)).toThrow('would change');
});
