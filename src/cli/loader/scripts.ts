/**
 * Runs the scripts that .ci/bundle.mjs makes, and keeps what V8 has compiled of them for the next time. Node's own cache is not there in
 * version 20, and later has nothing of the functions that are compiled when they are first called, which are nearly all.
 */
import type { Script } from 'node:vm';

// An import would load all that these modules offer.
const fs = process.getBuiltinModule('node:fs');
const vm = process.getBuiltinModule('node:vm');

interface Loaded {
  readonly exports: object;
  readonly source: Buffer;
  readonly script: Script;
  /** How many runs have added to what is kept. */
  readonly runs: number;
}

/** Each run calls other functions, and the first may only have asked for help. */
const RUNS = 3;
/** A kept file begins with a checksum of the source and of the rest, then a byte for the runs. V8 itself compares only lengths, and runs whatever it is given. */
const SUM = 4;

function checksum(source: Buffer, kept: Buffer): number {
  const { crc32 } = process.getBuiltinModule('node:zlib');
  return crc32(kept.subarray(SUM), crc32(source));
}

export class Scripts {
  private readonly loaded = new Map<string, Loaded>();

  constructor(
    private readonly folder: URL,
    private readonly cache: URL,
  ) {}

  /** What the script with this name exports. */
  load(name: string): unknown {
    const known = this.loaded.get(name);
    if (known !== undefined) return known.exports;
    const url = new URL(name, this.folder);
    const source = fs.readFileSync(url);
    const kept = this.kept(name, source);
    const script = new vm.Script(
      `(function (exports, require, scriptUrl) {'use strict';${source.toString()}\n})`,
      { filename: url.href, cachedData: kept?.subarray(SUM + 1) },
    );
    const exports = {};
    this.loaded.set(name, {
      exports,
      source,
      script,
      runs: kept === undefined || script.cachedDataRejected === true ? 0 : kept[SUM]!,
    });
    const require = (id: string): unknown =>
      id.startsWith('./')
        ? this.load(id.slice(2))
        : (process.getBuiltinModule(id) ??
          process.getBuiltinModule('node:module').createRequire(url)(id));
    (script.runInThisContext() as (...given: unknown[]) => void)(exports, require, url.href);
    return exports;
  }

  /** Writes down what is compiled by now. */
  keep(): void {
    try {
      for (const [name, { source, script, runs }] of this.loaded) {
        if (runs >= RUNS) continue;
        fs.mkdirSync(this.cache, { recursive: true });
        const kept = Buffer.concat([
          Buffer.alloc(SUM),
          Buffer.of(runs + 1),
          script.createCachedData(),
        ]);
        kept.writeUInt32LE(checksum(source, kept));
        // Whoever reads it meanwhile finds another checksum.
        fs.writeFileSync(this.fileOf(name), kept);
      }
    } catch {
      // An installation that may only be read does without.
    }
  }

  private kept(name: string, source: Buffer): Buffer | undefined {
    try {
      const kept = fs.readFileSync(this.fileOf(name));
      return kept.readUInt32LE() === checksum(source, kept) ? kept : undefined;
    } catch {
      return undefined;
    }
  }

  private fileOf(name: string): URL {
    return new URL(`${name}-${process.version}-${process.platform}-${process.arch}`, this.cache);
  }
}
