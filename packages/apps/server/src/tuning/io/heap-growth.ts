import { setFlagsFromString } from 'node:v8'

/**
 * Lets the heap grow to five times its live size before a full garbage collection. A broker uses little heap (about 20
 * MB), but received data and cached batches count toward the heap limit. With V8's default, every 16 MB of traffic
 * triggered a full marking phase, which took a fifth of a loaded broker's CPU time (Node 20.20).
 *
 * Call this after the code is loaded. Once a flag has changed, V8 rejects all cached code, including Node's own.
 */
export function growHeap(): void {
  setFlagsFromString('--heap-growing-percent=400')
}
