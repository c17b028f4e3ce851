// Uses the arena of aligned buffers, and prints the results as JSON. Needs --expose-gc.
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { alignedBufferBytes, nodeFileSystem, useAlignedArenas } from '../../../packages/broker/log/dist/index.js'
import { isAligned } from '../../../packages/broker/log/dist/io/aligned-arena.js'
import { readLeased } from '../../../packages/broker/log/dist/read/read-leased.js'
import { BLOCK_BYTES, bufferPool } from '../../../packages/shared/base/dist/index.js'

const SLAB_BYTES = 256 << 10

/** Takes more buffers than fit into the arena, and returns views of those that it supplied. No lease is released. */
function exhaustArena(fillOf) {
  const views = Array.from({ length: 300 }, () => bufferPool.takeAligned(SLAB_BYTES, 'write')?.bytes.subarray())
  return views.filter((view) => view !== undefined).map((view, index) => view.fill(fillOf(index)))
}

/** Writes eight batches that are laid out as in the tail cache. */
async function writeBatches(path) {
  const batchBytes = 250_001
  const chunks = Array.from({ length: 8 }, (_, index) => {
    const start = (index * batchBytes) % BLOCK_BYTES
    const { bytes } = bufferPool.takeAligned(batchBytes, 'write') ?? bufferPool.take(start + batchBytes)
    return bytes.subarray(start, start + batchBytes).fill(`batch ${index}; `)
  })
  let uncopiedBytes = 0
  const { writev } = fs
  fs.writev = (descriptor, views, position, done) =>
    writev(descriptor, views, position, (error, written) => {
      const isDirect = !error && views.every(({ length }) => length % BLOCK_BYTES === 0)
      for (const view of views) if (isDirect && isAligned(view.buffer)) uncopiedBytes += view.length
      done(error, written)
    })
  const file = await nodeFileSystem.open(path, 'create')
  await file.write(chunks, 0, 'uncached')
  await file.close()
  fs.writev = writev
  return { uncopiedBlocks: uncopiedBytes / BLOCK_BYTES, isIntact: fs.readFileSync(path).equals(Buffer.concat(chunks)) }
}

/** Reads an uncached file in 20 pieces while the arena for writes is full. No lease is released. */
async function readPieces(path) {
  const slabs = exhaustArena(() => 1)
  const pieceBytes = 1_000_001
  const content = Buffer.alloc(20 * pieceBytes, 'piece; ')
  fs.writeFileSync(path, content, { flush: true })
  execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none'])
  let uncopiedPieces = 0
  const { read } = fs
  fs.read = (descriptor, target, ...rest) => {
    const flags = /^flags:\s*(\d+)/m.exec(fs.readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'))[1]
    if ((Number.parseInt(flags, 8) & fs.constants.O_DIRECT) !== 0 && isAligned(target.buffer)) uncopiedPieces++
    read(descriptor, target, ...rest)
  }
  const file = await nodeFileSystem.open(path, 'write')
  const pieces = []
  for (let at = 0; at < content.length; at += pieceBytes) {
    pieces.push((await readLeased(file, at, pieceBytes, 'uncached')).records)
  }
  await file.close()
  fs.read = read
  return { slabs: slabs.length, uncopiedPieces, isIntact: Buffer.concat(pieces).equals(content) }
}

async function reuseCollectedBuffers() {
  const keepEveryOther = () => exhaustArena((index) => index + 1).filter((_, index) => index % 2 === 0)
  const kept = keepEveryOther()
  const reused = []
  for (let attempt = 0; attempt < 20 && reused.length < kept.length; attempt++) {
    globalThis.gc()
    await pause(10)
    reused.push(...exhaustArena(() => 255))
  }
  const expected = Buffer.alloc(SLAB_BYTES + BLOCK_BYTES)
  const intact = kept.filter((view, index) => view.equals(expected.fill(2 * index + 1)))
  return {
    kept: kept.length,
    intact: intact.length,
    reused: reused.length,
    usedBytes: alignedBufferBytes(),
    isCountedByV8: getHeapStatistics().external_memory >= alignedBufferBytes()
  }
}

useAlignedArenas({ write: 64 << 20, read: 8 << 20 })
const [command, path] = process.argv.slice(2)
const commands = { write: writeBatches, read: readPieces, reuse: reuseCollectedBuffers }
console.log(JSON.stringify(await commands[command](path)))
