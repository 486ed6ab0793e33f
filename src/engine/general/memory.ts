/** The memory limit of the general model checker, whose queue lives in the JavaScript heap. */

/** Measures the JavaScript heap. heap.nodejs.ts implements it for Node. */
export interface Heap {
  usedBytes(): number;
  /** True if the search must stop, because a full heap would end the process. */
  isNearlyFull(): boolean;
}
