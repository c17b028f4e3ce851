import type { InSlices } from '@gregor/metadata'

/** The replicated state machine. Its methods are called in order. */
export interface StateMachine {
  /** Loads a snapshot that was taken at `index`. Returns a function that replaces the state with that snapshot. */
  load(index: number, data: Uint8Array): InSlices<() => void>
  /** An entry without data only advances the applied index. */
  apply(index: number, data: Uint8Array): void
  /** Encodes the state at the time of this call. Further entries may be applied while the encoding is in progress. */
  snapshot(): InSlices<Uint8Array>
}
