/** Orders the releases of a language, such as `3.9` and `3.15`, or `25`. */

const collator = new Intl.Collator('en', { numeric: true });

export const newerOf = (a: string, b: string): string => (collator.compare(a, b) < 0 ? b : a);

export const olderOf = (a: string, b: string): string => (collator.compare(a, b) < 0 ? a : b);
