import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parentPort } from 'node:worker_threads'
import type { SurveyReply, SurveyedNames } from './survey-threads.ts'

/** A start needs all of small files, and the beginning of large ones. */
const HEAD_BYTES_MAX = 4096
/** Of a folder with thousands of files only the newest are read, whose names come last. */
const HEADS_PER_DIRECTORY = 16

/**
 * The worker of `SurveyThreads`. Calls that wait for the disk hold up nobody here, and cost a tenth of what they cost through the
 * pool of threads.
 */
const port = parentPort!
const buffer = Buffer.alloc(HEAD_BYTES_MAX)

port.on('message', (folders: readonly string[]) => {
  const heads: Buffer[] = []
  const found = folders.map((directory) => survey(directory, heads))
  const bytes = new Uint8Array(Buffer.concat(heads))
  port.postMessage({ folders: found, heads: bytes } satisfies SurveyReply, [bytes.buffer])
})

/** Undefined when something in the folder is no file or cannot be read: whoever needs it gets the error. */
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
