import type { FileSystem } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import { wrapFileSystem } from '../../src/files/wrap-files.ts'
import { type LogConfig, memoryFileSystem } from '../../src/index.ts'
import { openLogs, orders, smallLog } from './logs.ts'

/** Returns a log that counts the bytes it reads. Topic configs are the defaults, and written batches are not cached. */
export async function meteredLog(config: Partial<LogConfig> = {}) {
  const memory = memoryFileSystem()
  const disk = { bytesRead: 0 }
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await memory.open(path, mode)
    const read: typeof file.read = (target, position) => {
      disk.bytesRead += target.length
      return file.read(target, position)
    }
    return { ...file, read }
  }
  const logs = await openLogs({ ...wrapFileSystem(memory, (_, work) => work()), open }, { cacheBytesMaxPerLog: 0 })
  return { log: await logs.open(orders, { ...smallLog, ...defaultTopicConfig, ...config }), disk }
}
