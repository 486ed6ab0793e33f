/** Paths as URIs (RFC 3986). */

const HALF = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g;

/** The path of a URI, with what would end it or change it escaped. */
const escaped = (path: string): string =>
  encodeURI(path.replace(HALF, '\ufffd')).replaceAll('?', '%3F').replaceAll('#', '%23');

/** A relative reference where the path is relative, otherwise a URI with the scheme `file`. */
export function uriOf(file: string): string {
  const path = file.replaceAll('\\', '/');
  if (/^[A-Za-z]:\//.test(path)) return `file:///${escaped(path)}`;
  if (path.startsWith('//')) return `file:${escaped(path)}`;
  if (path.startsWith('/')) return `file://${escaped(path)}`;
  // A colon in the first segment would make what is before it a scheme.
  const [first, ...rest] = escaped(path).split('/');
  return [first!.replaceAll(':', '%3A'), ...rest].join('/');
}
