/** The address of what is on the page, for others: it works from wherever the page is put, for all of it is behind the #. */

type Place = Pick<Location, 'protocol' | 'hostname' | 'href' | 'hash'>;

/** A file, or the server of `paxcheck web`: nobody else can open that. */
export const isOfThisMachine = ({
  protocol,
  hostname,
}: Pick<Place, 'protocol' | 'hostname'>): boolean =>
  protocol === 'file:' || /^(localhost|127\..*|\[::1\])$/.test(hostname);

/** What others can open: on a machine of one's own the page by its name, to be put beside. */
const addressOf = (place: Place): string =>
  isOfThisMachine(place) ? 'page.html' : place.href.replace(/#.*/, '');

const fragmentOf = ({ hash }: Place): string => hash.replace(/&present|&play/g, '');

/** To this step, here. */
export const linkText = (place: Place): string =>
  `${place.href.replace(/#.*/, '')}${fragmentOf(place)}`;

/** For a slide in HTML, or any page: the stage without its header. */
export const frameText = (place: Place): string =>
  `<iframe src="${`${addressOf(place)}${fragmentOf(place)}&present`.replaceAll('&', '&amp;').replaceAll('"', '&quot;')}" title="Paxos, step by step" width="800" height="450" style="border: 0" allowfullscreen></iframe>`;

/** The page as the file that it was, without a log that came with it. Its policy goes by the script, which is the same to the letter. */
export function pageText(page: Document): string {
  const code = page.getElementById('code')!.textContent;
  return `<!DOCTYPE html>\n<html lang="en">\n<head>${page.head.innerHTML}</head>\n<body>\n<div id="page"></div>\n<script id="code">${code}</script>\n</body>\n</html>\n`;
}
