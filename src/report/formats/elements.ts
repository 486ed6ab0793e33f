/** Reads XML as strictly as the reports need it: for tests. */

export interface Element {
  readonly name: string;
  readonly attributes: string;
  text: string;
}

/** The elements of the text, each with what is between its tags. Throws if tags do not match or a character is not escaped. */
export function elements(xml: string): Element[] {
  const found: Element[] = [];
  const open: Element[] = [];
  for (const [, close, name, attributes, empty, text] of xml
    .replace(/^<\?xml [^>]*\?>/, '')
    .matchAll(/<(\/?)([a-z-]+)((?: [a-z]+="[^"<]*")*)(\/?)>|([^<]+)/g)) {
    if (text !== undefined) {
      // eslint-disable-next-line no-control-regex
      if (/&(?!(amp|lt|gt|quot|#\d+);)|[\u0000-\u0008]/.test(text))
        throw new Error(`not escaped: ${text}`);
      if (open.length > 0) open.at(-1)!.text += text;
    } else if (close === '/') {
      const element = open.pop();
      if (element?.name !== name) throw new Error(`</${name}> ends <${element?.name}>`);
      found.push(element!);
    } else if (empty === '/') found.push({ name: name!, attributes: attributes!, text: '' });
    else open.push({ name: name!, attributes: attributes!, text: '' });
  }
  if (open.length > 0) throw new Error(`<${open.at(-1)!.name}> does not end`);
  return found;
}

export const unescaped = (text: string): string =>
  text
    .replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&amp;', '&');
