import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { type FileSystem, untilNextTick } from '@gregor/base'
import { CollectionPacer } from '../node/collection-pacer.ts'
import { YoungPacer } from '../node/young-pacer.ts'
import { nodeClock } from './node-ports.ts'

/** How often the memory of buffers is checked: seldom while they use little. */
const POLL_INTERVAL_MS = 100
const IDLE_POLL_INTERVAL_MS = 400

/** Collects garbage when buffers take about `bytesMax`, as long as the process runs. */
export function limitBuffers(bytesMax: number): void {
  const collect = garbageCollector()
  const pacer = new CollectionPacer(bytesMax)
  const look = (): void => {
    const bytes = bufferBytes()
    if (pacer.isDue(bytes)) {
      collect()
      pacer.collected(bufferBytes())
    }
    setTimeout(look, untilNextTick(nodeClock, bytes < bytesMax / 8 ? IDLE_POLL_INTERVAL_MS : POLL_INTERVAL_MS)).unref()
  }
  look()
}

/** The same files, whose reads leave little garbage. Before Node 24, V8 sees to that itself. */
export function collectingAfterReads(fileSystem: FileSystem): FileSystem {
  if (Number.parseInt(process.versions.node) < 24) return fileSystem
  const collect = garbageCollector()
  const pacer = new YoungPacer(bufferBytes)
  return {
    ...fileSystem,
    async open(path, mode) {
      const file = await fileSystem.open(path, mode)
      const read: typeof file.read = (target, position) => {
        if (pacer.isDue(target.length)) collect({ type: 'minor' })
        return file.read(target, position)
      }
      return { ...file, read }
    }
  }
}

type Collect = (options?: { readonly type: 'minor' }) => void

let exposed: Collect | undefined

/** Runs the garbage collector for the calling thread. */
export const garbageCollector = (): Collect => (exposed ??= exposeCollector())

function exposeCollector(): Collect {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as Collect
  // The flag is one of the process, which may be an application's.
  setFlagsFromString('--no-expose-gc')
  return collect
}

/** Buffers of this process, and the native memory that belongs to them. */
function bufferBytes(): number {
  return getHeapStatistics().external_memory
}
