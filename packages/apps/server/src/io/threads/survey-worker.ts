import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parentPort } from 'node:worker_threads'
import type { SurveyReply, SurveyedNames } from './survey-threads.ts'

/** Startup reads small files in full, but needs only the beginning of a large file. */
const HEAD_BYTES_MAX = 4096
/** In a directory with thousands of files, only the newest files are read. Their names sort last. */
const HEADS_PER_DIRECTORY = 16

/** The worker for `SurveyThreads`. Synchronous I/O is harmless here, and ten times cheaper than the thread pool. */
const port = parentPort!
const buffer = Buffer.alloc(HEAD_BYTES_MAX)

port.on('message', (directories: readonly string[]) => {
  const heads: Buffer[] = []
  const found = directories.map((directory) => survey(directory, heads))
  const bytes = new Uint8Array(Buffer.concat(heads))
  port.postMessage({ found, heads: bytes } satisfies SurveyReply, [bytes.buffer])
})

/** Returns undefined if an entry is unreadable or not a regular file. The caller then reads the directory itself. */
function survey(directory: string, heads: Buffer[]): SurveyedNames | undefined {
  const before = heads.length
  try {
    const names = readdirSync(directory).sort()
    return names.map((name, index) => {
      const path = join(directory, name)
      const { size, mtimeMs } = statSync(path)
      const head = size > 0 && names.length - index <= HEADS_PER_DIRECTORY ? headOf(path) : Buffer.alloc(0)
      heads.push(head)
      return [name, size, mtimeMs, head.length] as const
    })
  } catch {
    heads.length = before
    return undefined
  }
}

function headOf(path: string): Buffer {
  const file = openSync(path, 'r')
  try {
    return Buffer.from(buffer.subarray(0, readSync(file, buffer, 0, HEAD_BYTES_MAX, 0)))
  } finally {
    closeSync(file)
  }
}
