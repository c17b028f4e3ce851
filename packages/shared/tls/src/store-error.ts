/** Explains how to fix an unusable store. The message completes a sentence that starts with the store's name. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}
