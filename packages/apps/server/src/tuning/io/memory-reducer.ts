import { setFlagsFromString } from 'node:v8'

const DELAY_MS = 3_600_000
/** Opening this many partitions leaves tens of megabytes for the reducer to free. */
const MANY_PARTITIONS = 500

/**
 * Makes V8's memory reducer wait for an hour after a full garbage collection. By default it runs after at most 100
 * seconds, even under load. Each run pauses the broker twice and discards much of the optimized request path, but frees
 * only a few megabytes, unless the broker has many partitions. Older versions of Node lack this flag, and V8 changes
 * its flags between releases.
 */
export function delayMemoryReducer(partitions: number): void {
  if (partitions >= MANY_PARTITIONS) return
  if (Number.parseInt(process.versions.node, 10) === 26) setFlagsFromString(`--memory-reducer-delay-ms=${DELAY_MS}`)
}
