import type { SourceOffset } from '../../kit/index.ts'

/** A connector's offsets in the form of KIP-875. Only those of a stopped connector may be changed. */
export interface OffsetStore {
  read(): Promise<readonly SourceOffset[]>
  alter(offsets: readonly SourceOffset[]): Promise<void>
  reset(): Promise<void>
}
