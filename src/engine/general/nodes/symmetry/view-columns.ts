import { ABSENT } from '../../tables.js';
import { VIEW_WIDTH } from '../views.js';

/** Further columns for each view, which only the searches that need them pay for. They start `ABSENT`. */
export class ViewColumns {
  private cells = new Int32Array(0);

  constructor(private readonly width: number) {}

  get bytes(): number {
    return this.cells.byteLength;
  }

  get(view: number, column: number): number {
    const offset = this.offsetOf(view, column);
    return offset < this.cells.length ? this.cells[offset]! : ABSENT;
  }

  set(view: number, column: number, value: number): void {
    const offset = this.offsetOf(view, column);
    if (offset >= this.cells.length) {
      const larger = new Int32Array(2 * (offset + this.width)).fill(ABSENT);
      larger.set(this.cells);
      this.cells = larger;
    }
    this.cells[offset] = value;
  }

  private offsetOf(view: number, column: number): number {
    return ((view / VIEW_WIDTH) | 0) * this.width + column;
  }
}
