/** Picks the settings of an in-process node, as spec/driver-protocol.md prescribes. */

import { isSameJson } from '../../../base/objects.js';
import type { InitSettings, NodeSetting } from '../../../trace/wire/wire.js';
import { copyJson } from '../json.js';

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

const fnv1a = (text: string): number =>
  new TextEncoder()
    .encode(text)
    .reduce((hash, byte) => Math.imul(hash ^ byte, FNV_PRIME), FNV_OFFSET);

/** Modulo the number of choices, this is the index of the choice that the seed draws. */
export const drawOf = (seed: number, name: string): number =>
  fnv1a(`${seed} ${name} ${seed}`) >>> 16;

/** Serves one node from its start to its crash. */
export class SettingChooser {
  /** The settings that the next answer must list. */
  readonly unreported: NodeSetting[] = [];
  private readonly askedNames = new Set<string>();

  constructor(private readonly settings: InitSettings = {}) {}

  readonly choose = <Choice>(name: string, choices: readonly Choice[]): Choice => {
    const values = copyJson(choices);
    if (typeof name !== 'string' || !Array.isArray(values) || values.length === 0)
      throw new TypeError('init.choose needs a name and a list of choices, the default first');
    const index = this.indexAmong(values, name);
    if (!this.askedNames.has(name)) this.unreported.push({ name, value: values[index], index });
    this.askedNames.add(name);
    return choices[index]!;
  };

  private indexAmong(values: readonly unknown[], name: string): number {
    const { chosen = {}, seed } = this.settings;
    const index = values.findIndex((value) => isSameJson(value, chosen[name]));
    if (index >= 0) return index;
    return seed === undefined ? 0 : drawOf(seed, name) % values.length;
  }
}
