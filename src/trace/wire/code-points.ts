/** Returns the length in code points, as JSON Schema defines it, and not in UTF-16 units. */
export function codePointLength(text: string): number {
  let length = 0;
  for (let index = 0; index < text.length; length++)
    index += text.codePointAt(index)! > 0xffff ? 2 : 1;
  return length;
}
