import type { Tuple } from '../pgoutput.ts'

/** How far a read has come. It is committed together with the rows that it covers. */
export interface Cursor {
  /** The key or the hash of the last row that was written. */
  readonly after?: readonly string[] | undefined
  /** In hash order: how many of the identical rows with that hash have been written. */
  readonly copies?: number | undefined
  /** In key order: the keys whose rows must be read separately. */
  readonly owed?: readonly (readonly string[])[] | undefined
  /** In key order: only the owed rows remain. */
  readonly isAtEnd?: boolean | undefined
}

/** The rows before and after a change, with the columns that the read selects. */
export interface RowImages {
  readonly before: Tuple | null
  readonly after: Tuple | null
}

/** The parts of a change that are written. */
export type Verdict = 'both' | 'before' | 'after' | 'neither'

/**
 * Merges a table's rows into the stream of its changes. The rows come from a series of windows, each with its own
 * snapshot. The caller guarantees that a window's snapshot sees every change that was streamed before `open`, and that
 * `take` is first called after the stream has delivered every change that the snapshot sees. The merge applies the
 * later changes to the window's rows, so each row is written as it is at the stream's position.
 */
export interface Merge {
  readonly cursor: Cursor
  /** The memory that the merge uses, as a number of characters. */
  readonly size: number
  /** Begins a window. Returns the keys that it must contain, or undefined for the rows that follow the cursor. */
  open(): Cursor['owed']
  /** Ends the window, whether or not its rows have been taken. */
  close(): void
  /** `isNews` says that a window is open and its snapshot does not see the change. */
  change(images: RowImages, isNews: boolean): Verdict
  /** Adds the window's next rows. `end` says whether they are the last of the window, or also of the table. */
  load(rows: readonly Tuple[], end: End): void
  /** Returns the rows to write now. Without `end`, the window continues, and needs rows if `isHungry` is set. */
  take(): { readonly rows: Tuple[]; readonly end: End; readonly isHungry: boolean }
}

export type End = 'window' | 'table' | undefined

/** Accounts for the entry of a map that holds a row. */
const ROW_OVERHEAD = 100

export function sizeOf(row: Tuple | null): number {
  let total = ROW_OVERHEAD
  if (row) for (const text of row) total += text?.length ?? 0
  return total
}
