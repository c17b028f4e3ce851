import { readFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { allocateAlignedPages } from '../../src/io/aligned-pages.ts'

const onLinux = process.platform === 'linux' ? test : test.skip

/** Returns the total size of the writable mappings that have the flag `dc`, which means "do not copy on fork". */
function uninheritedBytes(): number {
  return [...readFileSync('/proc/self/smaps', 'utf8').matchAll(/^Size: +(\d+) kB$.*?^VmFlags: (.*?)$/gms)]
    .filter(([, , flags]) => flags!.includes('wr') && flags!.includes('dc'))
    .reduce((bytes, [, kibibytes]) => bytes + Number(kibibytes) * 1024, 0)
}

// According to open(2), direct I/O may corrupt data if a fork copies the memory at the same time.
onLinux('aligned pages are not inherited by child processes', () => {
  // The size dwarfs any change in the heap's size. The pages are never touched, so they use no memory.
  const bytes = 3 * 2 ** 30
  const before = uninheritedBytes()
  const pages = allocateAlignedPages(bytes)
  expect(uninheritedBytes() - before).toBeGreaterThan(bytes / 2)
  expect(pages?.length).toBe(bytes)
})

test('allocateAlignedPages returns undefined if the memory cannot be mapped', () => {
  expect(allocateAlignedPages(2 ** 52)).toBeUndefined()
})
