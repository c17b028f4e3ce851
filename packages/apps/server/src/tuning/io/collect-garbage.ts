import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import { bufferPool, type FileSystem, untilNextTick } from '@gregor/base'
import { releaseFreeMemory } from '@gregor/log'
import { CollectionPacer } from '../collection-pacer.ts'
import { HeapPacer } from '../heap-pacer.ts'
import { ResidentPacer } from '../resident-pacer.ts'
import { TrimPacer } from '../trim-pacer.ts'
import { YoungPacer } from '../young-pacer.ts'
import { garbageCollector } from './garbage-collector.ts'
import { nodeClock } from '../../io/node-ports.ts'

/** How often buffer memory is checked. The longer interval applies while usage is low. */
const POLL_INTERVAL_MS = 100
const IDLE_POLL_INTERVAL_MS = 400

/**
 * For the lifetime of the process, triggers a garbage collection whenever buffer memory approaches `bytesMax`, the heap
 * has grown by a sixth of that, or the whole process exceeds `residentBytesMax`.
 */
export function limitGarbage(bytesMax: number, residentBytesMax: number): void {
  // Exposing the garbage collector creates a V8 context, so do that at startup and not while requests are waiting.
  garbageCollector()
  const pacer = new CollectionPacer(bytesMax)
  collectionPacer = pacer
  heapPacer = new HeapPacer(bytesMax / 6)
  residentPacer = new ResidentPacer(residentBytesMax)
  bufferPool.idleBytesMax = bytesMax / 8
  bufferPool.onTake = (bytes) => {
    trimPacer.notePoolUse()
    noteTraffic(bytes)
  }
  const poll = (): void => {
    const bytes = bufferBytes()
    const nowMs = nodeClock.monotonicMs()
    const isTrimDue = trimPacer.isDue(bufferPool.trim(nowMs), nowMs)
    if (isTrimDue || pacer.isDue(bytes) || heapPacer!.isDue(oldHeapBytes())) collectAll(pacer)
    if (isTrimDue) releaseFreeMemory()
    const isLow = limitResident(pacer) < residentBytesMax / 2 && bytes < bytesMax / 8
    setTimeout(poll, untilNextTick(nodeClock, isLow ? IDLE_POLL_INTERVAL_MS : POLL_INTERVAL_MS)).unref()
  }
  poll()
}

const youngPacer = new YoungPacer(bufferBytes)
const trimPacer = new TrimPacer()
let collectionPacer: CollectionPacer | undefined
let residentPacer: ResidentPacer | undefined
let heapPacer: HeapPacer | undefined

/** A busy broker can allocate more than its limit between two timer callbacks, so traffic also triggers the checks. */
function noteTraffic(bytes: number): void {
  if (youngPacer.isDue(bytes)) garbageCollector()({ type: 'minor' })
  if (collectionPacer?.isCheckDue(bytes) !== true) return
  if (collectionPacer.isDue(bufferBytes())) collectAll(collectionPacer)
  limitResident(collectionPacer)
}

/** Returns the resident size before any collection. */
function limitResident(pacer: CollectionPacer): number {
  const bytes = process.memoryUsage.rss()
  const startMs = nodeClock.monotonicMs()
  if (!residentPacer!.isDue(bytes, startMs)) return bytes
  bufferPool.dropUnused()
  // After an ordinary collection, V8 keeps the freed pages and the full size of the young generation. Node 20
  // treats these options as a minor collection, so an ordinary one has to follow.
  garbageCollector()({ type: 'major', flavor: 'last-resort' })
  collectAll(pacer)
  releaseFreeMemory()
  residentPacer!.collected(process.memoryUsage.rss(), { startMs, endMs: nodeClock.monotonicMs() })
  return bytes
}

function collectAll(pacer: CollectionPacer): void {
  const collect = garbageCollector()
  collect()
  // V8 frees buffers on a background thread, which lags on a busy machine. Running a second collection makes V8 wait
  // for that thread.
  collect({ type: 'minor' })
  pacer.collected(bufferBytes())
  heapPacer?.collected(oldHeapBytes())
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

function oldHeapBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'))
  return spaces.reduce((sum, space) => sum + space.space_used_size, 0)
}

/** Returns the memory used by this process's buffers and their associated native memory. */
function bufferBytes(): number {
  return getHeapStatistics().external_memory
}
