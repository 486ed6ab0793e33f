/** A share of the work that `--shard i/n` gives to one of n jobs. */
export interface Shard {
  /** The one-based shard number. */
  readonly number: number;
  readonly shardCount: number;
}

/** Parses a shard such as `2/4`. Returns null if the text is not a valid shard. */
export function parseShard(text: string): Shard | null {
  const [, number, shardCount] = /^([1-9]\d{0,8})\/([1-9]\d{0,8})$/.exec(text)?.map(Number) ?? [];
  return number === undefined || shardCount === undefined || number > shardCount
    ? null
    : { number, shardCount };
}

export const formatShard = ({ number, shardCount }: Shard): string => `${number}/${shardCount}`;

/** Returns the first `maxListed` shards of `shardCount` that are absent from `reportedNumbers`. */
export function missingShards(
  shardCount: number,
  reportedNumbers: ReadonlySet<number>,
  maxListed: number,
): string[] {
  const shardNames: string[] = [];
  for (let number = 1; number <= shardCount && shardNames.length < maxListed; number++)
    if (!reportedNumbers.has(number)) shardNames.push(formatShard({ number, shardCount }));
  return shardNames;
}
