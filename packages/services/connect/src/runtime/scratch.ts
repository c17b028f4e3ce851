/** Files for work that does not fit into memory. They are removed by `close`. */
export interface Scratch {
  append(name: string, content: string | Uint8Array): void
  read(name: string, position: number, length: number): Buffer
  /** A file that was never written has no lines. */
  lines(name: string): AsyncIterable<string> | Iterable<string>
  close(): void
}

/** Discards whatever the directory holds. */
export type OpenScratch = (directory: string) => Scratch
