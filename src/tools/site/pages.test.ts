import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { implementationPages } from './implementations.js';
import { findDeadLinks, documentPages } from './pages.js';

const root = fileURLToPath(new URL('../../../', import.meta.url));

it('the site has every page and heading that it links to', () => {
  const pages = new Map<string, string | Uint8Array>([
    ...documentPages(root),
    ...implementationPages(root),
    ['learn.html', ''],
  ]);
  expect(findDeadLinks(pages)).toEqual([]);
  for (const pagePath of [
    'index.html',
    'docs/guides/trace-your-tests.html',
    'docs/reference/measurements.html',
    'spec/synod.html',
    'conformance/adapters/README.html',
  ])
    expect([...pages.keys()]).toContain(pagePath);
});

it('a link to a missing page or heading is reported with its source page', () => {
  const pages = new Map([
    [
      'index.html',
      '<a href="spec/a.html#here">a</a> <a href="spec/a.html#gone">a</a> <a ' +
        'href="b.html">b</a> <a href="https://example.org/">c</a>',
    ],
    ['spec/a.html', '<h2 id="here">x</h2><a href="../index.html">up</a>'],
  ]);
  expect(findDeadLinks(pages)).toEqual([
    'index.html links to spec/a.html#gone, which does not exist',
    'index.html links to b.html, which does not exist',
  ]);
});
