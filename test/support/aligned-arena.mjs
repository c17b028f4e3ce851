// Uses the arena of aligned buffers, and prints the results as JSON. Needs --expose-gc.
import fs from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { alignedBufferBytes, nodeFileSystem, useAlignedArena } from '../../packages/broker/log/dist/index.js'
import { isAligned } from '../../packages/broker/log/dist/io/aligned-arena.js'
import { BLOCK_BYTES, bufferPool } from '../../packages/shared/base/dist/index.js'

const SLAB_BYTES = 256 << 10

/** Takes more buffers than fit into the arena, and returns views of those that it supplied. No lease is released. */
function exhaustArena(fillOf) {
  const views = Array.from({ length: 300 }, () => bufferPool.takeAligned(SLAB_BYTES)?.bytes.subarray())
  return views.filter((view) => view !== undefined).map((view, index) => view.fill(fillOf(index)))
}

/** Writes eight batches that are laid out as in the tail cache. */
async function writeBatches(path) {
  const batchBytes = 250_001
  const chunks = Array.from({ length: 8 }, (_, index) => {
    const start = (index * batchBytes) % BLOCK_BYTES
    const { bytes } = bufferPool.takeAligned(batchBytes) ?? bufferPool.take(start + batchBytes)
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

useAlignedArena(64 << 20)
const [command, path] = process.argv.slice(2)
console.log(JSON.stringify(await (command === 'write' ? writeBatches(path) : reuseCollectedBuffers())))
