import { statfs } from 'node:fs/promises'

/** The magic numbers from statfs(2). */
const types: Readonly<Record<number, 'ext4' | 'xfs'>> = { 0xef53: 'ext4', 0x58465342: 'xfs' }

/** Returns undefined if the path is on another type of file system or cannot be examined. */
export async function fileSystemType(path: string): Promise<'ext4' | 'xfs' | undefined> {
  const found = await statfs(path).catch(() => undefined)
  return found && types[found.type]
}
