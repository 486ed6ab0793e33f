/**
 * Recognizes what macOS adds to folders and archives. `._run.ndjson` is named like an input, but
 * holds only the attributes of `run.ndjson`.
 */
export const isMacMetadata = (relativePath: string): boolean =>
  relativePath
    .split(/[/\\]/)
    .some((name) => name.startsWith('._') || name === '__MACOSX' || name === '.DS_Store');
