/**
 * Thrown if a store is unusable. The message explains how to fix the problem. It is worded so that it can be appended
 * to the store's name.
 */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}
