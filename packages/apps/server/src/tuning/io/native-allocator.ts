/**
 * The checksum, Snappy and LZ4 modules each contain a copy of the mimalloc allocator. By default, each copy takes a huge
 * page of 2 MiB as soon as it is loaded. Call this before the modules are loaded, because they read the setting only
 * once. `MIMALLOC_ALLOW_THP=0` is not suitable, because it disables huge pages for the whole process (see ADR 0024).
 */
export function commitNativeMemoryOnDemand(): void {
  process.env['MIMALLOC_EAGER_COMMIT'] ??= '0'
}
