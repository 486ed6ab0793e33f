/**
 * The parts of `location` needed to build share links. The hash holds the run and its step, so
 * links work wherever the page is hosted.
 */

import { TOKEN_PARAMETER } from './token.js';

type PageLocation = Pick<Location, 'protocol' | 'hostname' | 'href' | 'hash'>;

function publicUrl({ href }: PageLocation): string {
  const url = new URL(href);
  url.hash = '';
  if (url.searchParams.has(TOKEN_PARAMETER)) url.searchParams.delete(TOKEN_PARAMETER);
  return url.href;
}

/**
 * Returns true for a file or loopback URL, such as that of `paxcheck web`, which other people
 * cannot open.
 */
export const isLocalUrl = ({
  protocol,
  hostname,
}: Pick<PageLocation, 'protocol' | 'hostname'>): boolean =>
  protocol === 'file:' || /^(localhost|127\..*|\[::1\])$/.test(hostname);

/**
 * Returns the URL by which another document can embed the page. If the page is only available
 * locally, the URL is `page.html`, and the user must copy that file next to the embedding document.
 */
const embeddableUrl = (pageLocation: PageLocation): string =>
  isLocalUrl(pageLocation) ? 'page.html' : publicUrl(pageLocation);

const fragmentOf = ({ hash }: PageLocation): string => hash.replace(/&present|&play/g, '');

/** Returns a link to the current step, without the presentation and autoplay flags. */
export const shareLink = (pageLocation: PageLocation): string =>
  `${publicUrl(pageLocation)}${fragmentOf(pageLocation)}`;

/** Returns an `<iframe>` that presents the current step, with no notice about other branches. */
export const iframeSnippet = (pageLocation: PageLocation): string =>
  '<iframe src="' +
  `${embeddableUrl(pageLocation)}${fragmentOf(pageLocation).replace('#branched&', '#')}&present`
    .replaceAll('&', '&amp;')
    .replaceAll('"', '&quot;') +
  '" title="Paxos, step by step" width="800" height="450" style="border: 0" ' +
  'allowfullscreen></iframe>';

/**
 * Rebuilds the page's HTML file without embedded logs. The script is copied exactly, because the
 * content security policy pins its hash.
 */
export function serializePage(page: Document): string {
  const code = page.getElementById('code')!.textContent;
  return (
    `<!DOCTYPE html>\n<html lang="en">\n<head>${page.head.innerHTML}</head>\n<body>\n<div ` +
    `id="page"></div>\n<script id="code">${code}</script>\n</body>\n</html>\n`
  );
}
