/**
 * Extracts the docstring examples of a source file, each with the name of its function. A test runs
 * the examples, and consumers.mjs compiles them.
 */
/** @type {(source: string) => { name: string; text: string }[]} */
export const examplesIn = (source) =>
  [...source.matchAll(/ \* ```ts\n([^]*?) \* ```\n \*\/\nexport (?:async )?function (\w+)/g)].map(
    ([, lines = '', name = '']) => ({ name, text: lines.replaceAll(/^ \* ?/gm, '') }),
  );
