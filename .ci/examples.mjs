/** The examples in the docstrings of a file, each with the function that it is of. A test runs them, and consumers.mjs compiles them. */
/** @type {(source: string) => { name: string; text: string }[]} */
export const examplesIn = (source) =>
  [...source.matchAll(/ \* ```ts\n([^]*?) \* ```\n \*\/\nexport (?:async )?function (\w+)/g)].map(
    ([, lines = '', name = '']) => ({ name, text: lines.replaceAll(/^ \* ?/gm, '') }),
  );
