import { rm } from 'node:fs/promises'
import type { Entry, KeyRange, KeyStore } from '../tables/key-store.ts'

/** The methods that `level` provides only on Node, and therefore omits from its type declarations. */
interface Compactable {
  approximateSize(from: Buffer, to: Buffer): Promise<number>
  compactRange(from: Buffer, to: Buffer): Promise<void>
}

const READ_BYTES_MAX = 1 << 20
const allKeys: KeyRange = { from: Buffer.of(0), to: Buffer.alloc(8, 0xff) }

/** Opens an empty store. Any files that a crashed broker has left in `directory` are removed first. */
export async function openLevelKeyStore(directory: string): Promise<KeyStore> {
  const { Level } = await import('level')
  const removeFiles = (): Promise<void> => rm(directory, { recursive: true, force: true })
  await removeFiles()
  // The broker reserves its file descriptors for logs and connections, so LevelDB gets few of them.
  const options = { keyEncoding: 'buffer', valueEncoding: 'buffer', maxOpenFiles: 80 }
  const level = new Level<Buffer, Buffer>(directory, options)
  await level.open()
  const compactable = level as unknown as Compactable
  const bounds = ({ from, to }: KeyRange) => ({ gte: from, lt: to })
  return {
    async put(entries) {
      const batch = level.batch()
      for (const [key, value] of entries) batch.put(key, value)
      await batch.write()
    },
    delete: (keys) => level.batch(keys.map((key) => ({ type: 'del', key }))),
    async read(range, limit): Promise<Entry[]> {
      const limits = { ...bounds(range), highWaterMarkBytes: READ_BYTES_MAX }
      const iterator = level.iterator(limits)
      try {
        return await iterator.nextv(limit)
      } finally {
        await iterator.close()
      }
    },
    readAll(range) {
      const cached = { ...bounds(range), fillCache: true }
      return level.iterator(cached).all()
    },
    async clear(range) {
      await level.clear(bounds(range))
      await compactable.compactRange(range.from, range.to)
    },
    sizeBytes: ({ from, to } = allKeys) => compactable.approximateSize(from, to),
    async destroy() {
      await level.close()
      await removeFiles()
    }
  }
}
