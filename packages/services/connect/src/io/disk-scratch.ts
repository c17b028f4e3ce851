import { appendFileSync, closeSync, createReadStream, existsSync, mkdirSync, openSync, readSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { OpenScratch } from '../runtime/scratch.ts'

export const openDiskScratch: OpenScratch = (directory) => {
  const remove = () => rmSync(directory, { recursive: true, force: true })
  remove()
  mkdirSync(directory, { recursive: true, mode: 0o700 })
  return {
    append: (name, content) => appendFileSync(join(directory, name), content),
    read(name, position, length) {
      const bytes = Buffer.alloc(length)
      const file = openSync(join(directory, name), 'r')
      try {
        readSync(file, bytes, 0, length, position)
        return bytes
      } finally {
        closeSync(file)
      }
    },
    lines(name) {
      const path = join(directory, name)
      return existsSync(path) ? createInterface(createReadStream(path)) : []
    },
    close: remove
  }
}
