import { type Ffi, withLibc } from './libc.ts'

interface GlibcFunctions {
  malloc_trim(keptBytes: bigint): number
}

/** Null if the C library is not glibc. */
let glibc: { readonly functions: GlibcFunctions } | null | undefined

/**
 * Returns freed native memory to the operating system. On its own, glibc only shrinks its heap from the end, so a few
 * live buffers keep all the freed ones resident. This takes about 10 ms, and does nothing without `node:ffi` and glibc.
 */
export function releaseFreeMemory(): void {
  withLibc(({ ffi }) => {
    if (glibc === undefined) glibc = loadGlibc(ffi)
    glibc?.functions.malloc_trim(0n)
  })
}

/** This is loaded separately, so that the other C functions remain available with musl, which has no `malloc_trim`. */
function loadGlibc(ffi: Ffi): { readonly functions: GlibcFunctions } | null {
  try {
    return ffi.dlopen<GlibcFunctions>(null, { malloc_trim: { arguments: ['u64'], return: 'i32' } })
  } catch {
    return null
  }
}
