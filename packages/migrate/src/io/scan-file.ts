import { nodeFileSystem, scanBatches } from '@gregor/log'
import { hasValidCrc } from '@gregor/protocol'

/** Visits the batches of a file from a position on. Resolves with the position of the first one that is not valid, if any. */
export async function scanFile(
  path: string,
  from: number,
  onBatch: (buffer: Buffer, at: number) => void
): Promise<number | undefined> {
  const visit = (buffer: Buffer, at: number): boolean => {
    if (!hasValidCrc(buffer, at)) return false
    onBatch(buffer, at)
    return true
  }
  const file = await nodeFileSystem.open(path, 'read')
  try {
    const { reason, position } = await scanBatches(file, { from, to: await file.size(), visit })
    return reason === 'end' ? undefined : position
  } finally {
    await file.close()
  }
}

/** Zeros stand for what is beyond the end of the file. */
export async function readBytes(path: string, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.alloc(length)
  const file = await nodeFileSystem.open(path, 'read')
  try {
    await file.read(bytes, position)
  } finally {
    await file.close()
  }
  return bytes
}
