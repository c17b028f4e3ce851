import { setFlagsFromString } from 'node:v8'

/**
 * Lets the heap grow to five times its used size before a full garbage collection. A broker uses little heap (about 20 MB), but
 * received data and cached batches count as heap. With V8's default, every 16 MB of traffic caused a full marking of the heap,
 * which took a fifth of the processor time of a broker under load (Node 20.20).
 *
 * To be called when the code is loaded: under another flag V8 refuses what was compiled before, even by Node for itself.
 */
export function growHeap(): void {
  setFlagsFromString('--heap-growing-percent=400')
}
