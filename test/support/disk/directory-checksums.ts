import { createHash } from 'node:crypto'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'

/** Returns every file and directory under `directory`, with its modification time and content hash. */
export async function directoryChecksums(directory: string): Promise<Record<string, string>> {
  const sums: Record<string, string> = {}
  for (const name of await readdir(directory, { recursive: true })) {
    const found = await stat(join(directory, name))
    const content = found.isDirectory() ? '' : await readFile(join(directory, name))
    sums[name] = `${found.mtimeMs} ${createHash('sha256').update(content).digest('hex')}`
  }
  return sums
}
