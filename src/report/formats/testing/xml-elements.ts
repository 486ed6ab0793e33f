/** An XML element as returned by `parseXmlElements`, a strict parser for tests. */

export interface XmlElement {
  readonly name: string;
  readonly attributes: string;
  text: string;
}

/**
 * Returns the elements of an XML text in the order in which they close. Throws if tags do not match
 * or a character is not escaped.
 */
export function parseXmlElements(xml: string): XmlElement[] {
  const closedElements: XmlElement[] = [];
  const openElements: XmlElement[] = [];
  for (const [, closingSlash, name, attributes, selfClosingSlash, text] of xml
    .replace(/^<\?xml [^>]*\?>/, '')
    .matchAll(/<(\/?)([a-z-]+)((?: [a-z]+="[^"<]*")*)(\/?)>|([^<]+)/g)) {
    if (text !== undefined) {
      // oxlint-disable-next-line no-control-regex
      if (/&(?!(amp|lt|gt|quot|#\d+);)|[\u0000-\u0008]/.test(text))
        throw new Error(`not escaped: ${text}`);
      if (openElements.length > 0) openElements.at(-1)!.text += text;
    } else if (closingSlash === '/') {
      const element = openElements.pop();
      if (element?.name !== name) throw new Error(`</${name}> ends <${element?.name}>`);
      closedElements.push(element!);
    } else if (selfClosingSlash === '/')
      closedElements.push({ name: name!, attributes: attributes!, text: '' });
    else openElements.push({ name: name!, attributes: attributes!, text: '' });
  }
  if (openElements.length > 0) throw new Error(`<${openElements.at(-1)!.name}> does not end`);
  return closedElements;
}

export const unescapeXml = (text: string): string =>
  text
    .replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&amp;', '&');
