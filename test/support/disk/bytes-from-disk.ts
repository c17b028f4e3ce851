import { readFile } from 'node:fs/promises'

/** Returns how many bytes a process has read from the disk rather than from the page cache. Linux only. */
export async function bytesFromDisk(pid: number): Promise<number> {
  return Number(/^read_bytes: (\d+)/m.exec(await readFile(`/proc/${pid}/io`, 'utf8'))![1])
}
