/** Converts file paths to URIs (RFC 3986). */

import { replaceLoneSurrogates } from '../text/lines.js';

/** Percent-encodes a path for use in a URI, including `?` and `#`, which would end the path. */
const encodePath = (path: string): string =>
  encodeURI(replaceLoneSurrogates(path)).replaceAll('?', '%3F').replaceAll('#', '%23');

/** Returns a relative URI reference for a relative path, and a `file:` URI for an absolute path. */
export function pathToUri(file: string): string {
  const path = file.replaceAll('\\', '/');
  if (/^[A-Za-z]:\//.test(path)) return `file:///${encodePath(path)}`;
  if (path.startsWith('//')) return `file:${encodePath(path)}`;
  if (path.startsWith('/')) return `file://${encodePath(path)}`;
  // A colon in the first segment would be parsed as the end of a URI scheme.
  const [firstSegment, ...otherSegments] = encodePath(path).split('/');
  return [firstSegment!.replaceAll(':', '%3A'), ...otherSegments].join('/');
}
