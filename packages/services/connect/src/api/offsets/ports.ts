import type { SourceOffset } from '../../kit/index.ts'

/** A connector's offsets in the format defined by KIP-875. They may be changed only while the connector is stopped. */
export interface OffsetStore {
  read(): Promise<readonly SourceOffset[]>
  alter(offsets: readonly SourceOffset[]): Promise<void>
  reset(): Promise<void>
}
