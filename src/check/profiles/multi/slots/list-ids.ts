/** Numbers for lists, equal for equal lists. Lists that begin alike share what is kept of them: most of them grow out of others. */
export class ListIds {
  /** By the number of all but the last item, and that item. */
  private readonly ids = new Map<string, number>();
  private readonly known = new WeakMap<readonly unknown[], number>();
  private readonly texts = new WeakMap<object, string>();
  /** The lists that were asked for last: the next one most often goes on where one of them ended. */
  private readonly recent: (readonly unknown[])[] = [];

  /** Of a list that is never changed. */
  readonly of = (list: readonly unknown[]): number => {
    const known = this.known.get(list);
    if (known !== undefined) return known;
    const beginning = this.beginningOf(list);
    let id = beginning === undefined ? 0 : this.known.get(beginning)!;
    for (let at = beginning?.length ?? 0; at < list.length; at++) {
      const key = `${id} ${this.textOf(list[at])}`;
      let next = this.ids.get(key);
      if (next === undefined) this.ids.set(key, (next = this.ids.size + 1));
      id = next;
    }
    this.known.set(list, id);
    this.recent.unshift(list);
    if (this.recent.length > RECENT) this.recent.pop();
    return id;
  };

  /** The longest of the recent lists that this one begins with. To compare is quicker than to look up. */
  private beginningOf(list: readonly unknown[]): readonly unknown[] | undefined {
    let longest: readonly unknown[] | undefined;
    for (const other of this.recent)
      if (other.length > (longest?.length ?? 0) && beginsWith(list, other)) longest = other;
    return longest;
  }

  private textOf(item: unknown): string {
    if (typeof item !== 'object' || item === null) return JSON.stringify(item);
    let text = this.texts.get(item);
    if (text === undefined) this.texts.set(item, (text = JSON.stringify(item)));
    return text;
  }
}

const RECENT = 16;

/** Items are the same objects; others may be equal, and are not looked at. */
function beginsWith(list: readonly unknown[], other: readonly unknown[]): boolean {
  if (other.length > list.length || other.at(-1) !== list[other.length - 1]) return false;
  for (let at = 0; at < other.length; at++) if (other[at] !== list[at]) return false;
  return true;
}
