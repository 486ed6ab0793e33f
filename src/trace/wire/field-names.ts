/** Recognizes the names that Go's encoding/json gives to struct fields without a tag. */
type Fields = Readonly<Record<string, unknown>>;

/** The irregular names, and those that are too frequent to convert each time. */
const COMMON_NAMES = new Map(
  ['ID', 'UpTo', 'NoOp', 'At', 'Kind', 'Ballot', 'Slot', 'Value', 'Votes'].map((key) => [
    key,
    key.toLowerCase(),
  ]),
);

export function isGoName(key: string): boolean {
  const code = key.charCodeAt(0);
  return code >= 0x41 && code <= 0x5a;
}

/** Returns the field that a key stands for: `Ballot` is `ballot`, and `ID` is `id`. */
export function fieldNameOf(key: string): string {
  if (!isGoName(key)) return key;
  return COMMON_NAMES.get(key) ?? key[0]!.toLowerCase() + key.slice(1);
}

/** Reads a field of a line that is not validated yet, under its own name or its Go name. */
export function fieldOf(data: Fields, name: string): unknown {
  if (name in data) return data[name];
  for (const key in data) if (fieldNameOf(key) === name) return data[key];
  return undefined;
}
