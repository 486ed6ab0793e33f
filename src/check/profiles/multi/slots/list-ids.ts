/**
 * Interns lists as numeric ids, so that equal lists get equal ids. The ids of long lists form a
 * trie, because most lists extend an earlier one.
 */
export class ListIds {
  /** The key is a short list's JSON, or the id of a long list's prefix and its last item. */
  private readonly ids = new Map<string, number>();
  private readonly idByList = new WeakMap<readonly unknown[], number>();
  private readonly serializedItems = new WeakMap<object, string>();
  /**
   * The most recently interned lists. The next list to be interned usually extends one of these.
   */
  private readonly recentLists: (readonly unknown[])[] = [];

  /** Returns the id of a list, which must never be mutated. */
  readonly idOf = (list: readonly unknown[]): number => {
    const cachedId = this.idByList.get(list);
    if (cachedId !== undefined) return cachedId;
    const id =
      list.length <= MAX_SHORT_LENGTH ? this.idOfKey(JSON.stringify(list)) : this.idInTrie(list);
    this.idByList.set(list, id);
    return id;
  };

  private idOfKey(key: string): number {
    let id = this.ids.get(key);
    if (id === undefined) this.ids.set(key, (id = this.ids.size + 1));
    return id;
  }

  private idInTrie(list: readonly unknown[]): number {
    const prefix = this.longestRecentPrefix(list);
    let id = prefix === undefined ? 0 : this.idByList.get(prefix)!;
    for (let index = prefix?.length ?? 0; index < list.length; index++)
      id = this.idOfKey(`${id} ${this.serialize(list[index])}`);
    this.recentLists.unshift(list);
    if (this.recentLists.length > MAX_RECENT_LISTS) this.recentLists.pop();
    return id;
  }

  /**
   * Returns the longest recently interned list that is a prefix of `list`. Comparing the lists
   * directly is faster than walking the trie from its root.
   */
  private longestRecentPrefix(list: readonly unknown[]): readonly unknown[] | undefined {
    let longestPrefix: readonly unknown[] | undefined;
    for (const candidate of this.recentLists)
      if (candidate.length > (longestPrefix?.length ?? 0) && beginsWith(list, candidate))
        longestPrefix = candidate;
    return longestPrefix;
  }

  private serialize(item: unknown): string {
    if (typeof item !== 'object' || item === null) return JSON.stringify(item);
    let text = this.serializedItems.get(item);
    if (text === undefined) this.serializedItems.set(item, (text = JSON.stringify(item)));
    return text;
  }
}

/** Up to this length, serializing a whole list is faster than a lookup for each item. */
const MAX_SHORT_LENGTH = 16;
const MAX_RECENT_LISTS = 16;

/**
 * Returns true if `candidate` is a prefix of `list`. Items are compared by object identity, not by
 * structure.
 */
function beginsWith(list: readonly unknown[], candidate: readonly unknown[]): boolean {
  if (candidate.length > list.length || candidate.at(-1) !== list[candidate.length - 1])
    return false;
  for (let index = 0; index < candidate.length; index++)
    if (candidate[index] !== list[index]) return false;
  return true;
}
