/** Returns an uninitialized buffer, or undefined if memory is exhausted. Untouched pages take no physical memory. */
export function tryAllocate(bytes: number): Buffer | undefined {
  try {
    return Buffer.allocUnsafeSlow(bytes)
  } catch {
    return undefined
  }
}
