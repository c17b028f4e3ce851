/** Thrown if a store is unusable. The message explains the fix and is worded to follow the store's name. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}
