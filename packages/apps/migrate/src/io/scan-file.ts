import { nodeFileSystem, scanBatches } from '@gregor/log'
import { hasValidCrc } from '@gregor/protocol'
import type { KafkaState } from '../plan/found.ts'

/** Visits a file's batches from a given position. Returns the position of the first invalid batch, if any. */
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

/** Bytes past the end of the file are returned as zeros. */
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

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT'

const READ_ATTEMPTS = 5

/** A running Kafka may delete or rename a file after its directory was listed and before the file is read. */
export async function retryIfDeleted<Result>(state: KafkaState, read: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read()
    } catch (error) {
      if (state !== 'running' || !isMissing(error) || attempt === READ_ATTEMPTS) throw error
    }
  }
}
