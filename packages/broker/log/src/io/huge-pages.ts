/** The size of a transparent huge page on x64, and on arm64 with 4 KiB pages. */
export const HUGE_PAGE_BYTES = 2 * 1024 * 1024
/** From madvise(2). */
const MADV_HUGEPAGE = 14

/** The part of `node:ffi` (Node 26) that is used here. */
interface Ffi {
  dlopen(path: null, signatures: object): { readonly functions: Libc }
  toBuffer(pointer: bigint, length: number, copy: boolean): Buffer
}

interface Libc {
  aligned_alloc(alignment: bigint, bytes: bigint): bigint
  madvise(pointer: bigint, bytes: bigint, advice: number): number
}

interface Native {
  readonly ffi: Ffi
  readonly libc: ReturnType<Ffi['dlopen']>
}

const SIGNATURES = {
  aligned_alloc: { arguments: ['u64', 'u64'], return: 'pointer' },
  madvise: { arguments: ['pointer', 'u64', 'i32'], return: 'i32' }
}

/** Null if this process cannot call the C library. */
let native: Native | null | undefined

/**
 * Allocates one aligned, physically contiguous huge page, which is never freed. Returns undefined unless the process
 * runs on 64-bit Linux with `node:ffi`.
 */
export function allocateHugePage(): Buffer | undefined {
  try {
    if (native === undefined) native = load()
    return native === null ? undefined : allocate(native)
  } catch {
    // The permission model forbids FFI, or the experimental API has changed.
    native = null
    return undefined
  }
}

function allocate({ ffi, libc: { functions } }: Native): Buffer | undefined {
  const bytes = BigInt(HUGE_PAGE_BYTES)
  const pointer = functions.aligned_alloc(bytes, bytes)
  if (pointer === 0n) return undefined
  // If the kernel has no huge page available, it provides ordinary pages, which are slower but still correct.
  functions.madvise(pointer, bytes, MADV_HUGEPAGE)
  return ffi.toBuffer(pointer, HUGE_PAGE_BYTES, false)
}

function load(): Native | null {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) return null
  // Node would print a warning that the module is experimental. It is not JSON, and an operator could not act on it.
  // oxlint-disable-next-line typescript/unbound-method -- it is only stored and put back
  const { emitWarning } = process
  process.emitWarning = () => {}
  try {
    const ffi = process.getBuiltinModule('node:ffi') as Ffi | undefined
    return ffi === undefined ? null : { ffi, libc: ffi.dlopen(null, SIGNATURES) }
  } finally {
    process.emitWarning = emitWarning
  }
}
