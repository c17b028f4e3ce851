/**
 * Explains why a store is unusable and how to fix it. The message completes a sentence that starts with the store's
 * name.
 */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}
