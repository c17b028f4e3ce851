/**
 * An uninitialized buffer of `bytes` bytes, or undefined when there is not enough memory. The operating system provides the
 * memory when it is written to; before that, a large buffer takes only address space.
 */
export function tryAllocate(bytes: number): Buffer | undefined {
  try {
    return Buffer.allocUnsafeSlow(bytes)
  } catch {
    return undefined
  }
}
