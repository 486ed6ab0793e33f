/** One entry of a Jepsen history: a client invokes an operation or learns its outcome. */
export interface HistoryStep {
  readonly line: number;
  readonly process: number;
  readonly type: ':invoke' | ':ok' | ':fail' | ':info';
  /** The operation, such as `:read`. */
  readonly f: string;
  /** The step's value, converted from EDN to JSON. */
  readonly value: unknown;
}
