/** Why a store cannot be used and what to do, for the end of a sentence that begins with its name. */
export class StoreError extends Error {
  override readonly name = 'StoreError'
}
