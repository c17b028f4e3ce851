/**
 * Returns an uninitialized buffer of `bytes` bytes, or undefined if there is not enough memory. The operating system
 * commits memory on first write, so an untouched large buffer uses only address space.
 */
export function tryAllocate(bytes: number): Buffer | undefined {
  try {
    return Buffer.allocUnsafeSlow(bytes)
  } catch {
    return undefined
  }
}
