import { execFileSync } from 'node:child_process'

/** Removes a file's pages from the page cache. Linux only. */
export function evictFromPageCache(path: string): void {
  // Only pages that have been written to the disk can be evicted.
  execFileSync('sync', [path])
  execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none'])
}
