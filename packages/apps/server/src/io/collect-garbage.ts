import { getHeapStatistics } from 'node:v8'
import { bufferPool, type FileSystem, untilNextTick } from '@gregor/base'
import { releaseFreeMemory } from '@gregor/log'
import { CollectionPacer } from '../node/collection-pacer.ts'
import { TrimPacer } from '../node/trim-pacer.ts'
import { YoungPacer } from '../node/young-pacer.ts'
import { garbageCollector } from './garbage-collector.ts'
import { nodeClock } from './node-ports.ts'

/** How often buffer memory is checked. The longer interval applies while usage is low. */
const POLL_INTERVAL_MS = 100
const IDLE_POLL_INTERVAL_MS = 400

/** For the lifetime of the process, triggers a garbage collection whenever buffer memory approaches `bytesMax`. */
export function limitBuffers(bytesMax: number): void {
  // Exposing the garbage collector creates a V8 context, so do that at startup and not while requests are waiting.
  garbageCollector()
  const pacer = new CollectionPacer(bytesMax)
  collectionPacer = pacer
  bufferPool.idleBytesMax = bytesMax / 8
  bufferPool.onTake = (bytes) => {
    trimPacer.notePoolUse()
    noteTraffic(bytes)
  }
  const poll = (): void => {
    const bytes = bufferBytes()
    const nowMs = nodeClock.monotonicMs()
    const isTrimDue = trimPacer.isDue(bufferPool.trim(nowMs), nowMs)
    if (isTrimDue || pacer.isDue(bytes)) collectAll(pacer)
    if (isTrimDue) releaseFreeMemory()
    setTimeout(poll, untilNextTick(nodeClock, bytes < bytesMax / 8 ? IDLE_POLL_INTERVAL_MS : POLL_INTERVAL_MS)).unref()
  }
  poll()
}

const youngPacer = new YoungPacer(bufferBytes)
const trimPacer = new TrimPacer()
let collectionPacer: CollectionPacer | undefined

/** A busy broker can allocate more than its limit between two timer callbacks, so traffic also triggers the checks. */
function noteTraffic(bytes: number): void {
  if (youngPacer.isDue(bytes)) garbageCollector()({ type: 'minor' })
  if (collectionPacer?.isCheckDue(bytes) && collectionPacer.isDue(bufferBytes())) collectAll(collectionPacer)
}

function collectAll(pacer: CollectionPacer): void {
  const collect = garbageCollector()
  collect()
  // V8 frees buffers on a background thread, which lags on a busy machine. Running a second collection makes V8 wait
  // for that thread.
  collect({ type: 'minor' })
  pacer.collected(bufferBytes())
  trimPacer.collected()
}

/** Wraps a file system so that unpooled read buffers are garbage-collected promptly. */
export function collectingAfterReads(fileSystem: FileSystem): FileSystem {
  return {
    ...fileSystem,
    async open(path, mode) {
      const file = await fileSystem.open(path, mode)
      const read: typeof file.read = (target, position, hint) => {
        noteTraffic(target.length)
        return file.read(target, position, hint)
      }
      return { ...file, read }
    }
  }
}

/** Returns the memory used by this process's buffers and their associated native memory. */
function bufferBytes(): number {
  return getHeapStatistics().external_memory
}
