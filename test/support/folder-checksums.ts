import { createHash } from 'node:crypto'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'

/** Returns every file and directory under `folder`, with its modification time and content hash. */
export async function folderChecksums(folder: string): Promise<Record<string, string>> {
  const sums: Record<string, string> = {}
  for (const name of await readdir(folder, { recursive: true })) {
    const found = await stat(join(folder, name))
    const content = found.isDirectory() ? '' : await readFile(join(folder, name))
    sums[name] = `${found.mtimeMs} ${createHash('sha256').update(content).digest('hex')}`
  }
  return sums
}
