// These functions avoid `util.promisify`. For `fs.read` and `fs.write`, it resolves with a number instead of an object if
// a preloaded module, such as a monitoring agent, has wrapped the function.
import fs from 'node:fs'

/** Node cannot read 2 GiB or more in one call. */
const READ_BYTES_MAX = 1024 * 1024 * 1024

export function settled<Value = void>(
  start: (done: (error: Error | null, value?: Value) => void) => void
): Promise<Value> {
  return new Promise((resolve, reject) => {
    start((error, value) => {
      if (error === null || error === undefined) resolve(value as Value)
      else reject(error)
    })
  })
}

/** Reads into `target` from `offset` on, and resolves with the number of bytes read. */
export function readSome(descriptor: number, target: Uint8Array, offset: number, position: number): Promise<number> {
  const length = Math.min(target.length - offset, READ_BYTES_MAX)
  return settled((done) => fs.read(descriptor, target, offset, length, position, done))
}

/** Resolves with the number of bytes written, which may be less than the size of the chunks. */
export function writeSome(descriptor: number, chunks: readonly Uint8Array[], position: number): Promise<number> {
  return settled((done) => {
    if (chunks.length === 1) fs.write(descriptor, chunks[0]!, 0, chunks[0]!.length, position, done)
    else fs.writev(descriptor, chunks, position, done)
  })
}
