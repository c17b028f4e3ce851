import { type Libc, withLibc } from './libc.ts'

/** The size of a transparent huge page on x64, and on arm64 with 4 KiB pages. */
export const HUGE_PAGE_BYTES = 2 * 1024 * 1024
/** From madvise(2). */
const [MADV_DONTFORK, MADV_HUGEPAGE] = [10, 14]

/** Allocates one aligned huge page, which is never freed. Returns undefined if the C library is not available. */
export function allocateHugePage(): Buffer | undefined {
  return withLibc((libc) => {
    const pointer = reserveHugePages(libc, 1)
    return pointer === undefined ? undefined : libc.ffi.toBuffer(pointer, HUGE_PAGE_BYTES, false)
  })
}

/** Returns the address of adjacent huge pages. A page uses no physical memory until it is first written. */
export function reserveHugePages({ functions }: Libc, count: number): bigint | undefined {
  const bytes = BigInt(count * HUGE_PAGE_BYTES)
  const pointer = functions.aligned_alloc(BigInt(HUGE_PAGE_BYTES), bytes)
  if (pointer === 0n) return undefined
  // If the kernel has no huge page available, it provides ordinary pages, which are slower but still correct.
  functions.madvise(pointer, bytes, MADV_HUGEPAGE)
  // According to open(2), direct I/O may corrupt data if a fork copies the memory at the same time.
  functions.madvise(pointer, bytes, MADV_DONTFORK)
  return pointer
}
