import type { Command } from '@commander-js/extra-typings';
import { describe, expect, it } from 'vitest';
import { COMMANDS, createProgram } from './cli.js';
import { MAELSTROM_OPTIONS } from './drive/maelstrom.js';

/** Returns the output of `command` for a help flag, in a terminal of 80 columns. */
function helpOf(command: Command, flag: '--help' | '--help-all'): string {
  let text = '';
  command
    .exitOverride()
    .configureOutput({ writeOut: (chunk) => (text += chunk), getOutHelpWidth: () => 80 });
  expect(() => command.parse([flag], { from: 'user' })).toThrow('(outputHelp)');
  return text;
}

const load = async (name: string) => (await COMMANDS[name]!.load()) as Command;
const linesOf = (text: string) => text.trimEnd().split('\n');
const VERDICT_COMMANDS = [
  'check',
  'merge',
  'drive',
  'learn',
  'explore',
  'live',
  'prove',
  'mutants',
];

describe.each(Object.keys(COMMANDS))('paxcheck %s', (name) => {
  it('--help fits 40 lines of 80 columns, with two or three examples', async () => {
    const lines = linesOf(helpOf(await load(name), '--help'));
    expect(lines.length).toBeLessThanOrEqual(40);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect([2, 3]).toContain(lines.filter((line) => line.startsWith('  # ')).length);
  });

  it('--help-all lists every option on a line of its own', async () => {
    const command = await load(name);
    const text = helpOf(command, '--help-all');
    for (const { long } of command.options.filter(({ hidden }) => !hidden))
      expect(text).toMatch(new RegExp(`^  (-\\w, )?${long}\\b`, 'm'));
  });

  it('lists exit codes only if it gives a verdict', async () => {
    const text = helpOf(await load(name), '--help');
    expect(text.includes('Exit codes:')).toBe(VERDICT_COMMANDS.includes(name));
  });
});

it('paxcheck --help lists every command under a purpose, in 40 lines', async () => {
  const text = helpOf(await createProgram('--help'), '--help');
  expect(linesOf(text).length).toBeLessThanOrEqual(40);
  expect(text).not.toMatch(/^Commands:/m);
  for (const name of Object.keys(COMMANDS)) expect(text).toMatch(new RegExp(`^  ${name} `, 'm'));
});

it.each(['traces', 'explore'])(
  'paxcheck %s --help sends an implementation to the vectors',
  async (name) => {
    const text = helpOf(await load(name), '--help').replaceAll(/\s+/g, ' ');
    expect(text).toContain(
      'An implementation replays vectors instead: see "paxcheck init --vectors"',
    );
  },
);

it('paxcheck init --help names the page that compares the tests', async () => {
  expect(helpOf(await load('init'), '--help')).toContain('docs/guides/choose-a-test.md');
});

describe('paxcheck drive --help-all', () => {
  async function flagsUnder(heading: string): Promise<string[]> {
    const sections = helpOf(await load('drive'), '--help-all').split('\n\n');
    const section = sections.find((text) => text.startsWith(`${heading}:\n`))!;
    return [...section.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map((match) => match[1]!);
  }

  it('puts every option of a test into a group', async () => {
    expect(await flagsUnder('Options')).toEqual(['--help', '--help-all']);
  });

  it("lists Maelstrom's own options together", async () => {
    const flags = Object.values(MAELSTROM_OPTIONS).map(({ long }) => long);
    expect(await flagsUnder('Maelstrom nodes')).toEqual(
      flags.filter((flag) => flag !== '--nemesis'),
    );
  });

  it('lists the three aliases last, one to a line', async () => {
    expect(helpOf(await load('drive'), '--help-all')).toMatch(
      /\nAliases:\n(?: {2}--.* name for --[\w-]+\n){3}\nExamples:/,
    );
  });
});
