import { expect, it } from 'vitest';
import { findDeadLinks } from './links.js';

const deadLinksIn = (files: Readonly<Record<string, string>>): string[] =>
  findDeadLinks(['README.md'], { exists: (path) => path in files, read: (path) => files[path]! });

it('reports missing files and headings on every reachable page', () => {
  expect(
    deadLinksIn({
      'README.md': '[a](spec/a.md#here) [a](spec/a.md#gone)',
      'spec/a.md': '## Here\n\n[up](../README.md)\n\n| a |\n|---|\n| ![b](b.png) |',
    }),
  ).toEqual([
    expect.stringMatching(/^README.md .*spec\/a.md#gone/),
    expect.stringMatching(/^spec\/a.md .*spec\/b.png/),
  ]);
});

it('drops punctuation from anchors, and numbers repeated headings', () => {
  const headings = "## A node's `--log`\n\n".repeat(2);
  const links = '[a](#a-nodes---log) [b](#a-nodes---log-1) [c](#a-nodes---log-2)';
  expect(deadLinksIn({ 'README.md': headings + links })).toEqual([
    expect.stringContaining('log-2'),
  ]);
});

it('ignores external links, and links and headings in code', () => {
  const page = '[a](https://example.org/) `[b](b.md)` [c](#comment)\n\n```\n# comment\n```';
  expect(deadLinksIn({ 'README.md': page })).toEqual([expect.stringContaining('#comment')]);
});
