import { constants, getPriority, setPriority } from 'node:os'
import { parentPort } from 'node:worker_threads'
import { ok, type Result } from '@gregor/base'
import { type CleanedBatches, CompactionPass, type DamagedAt } from '@gregor/log'
import { prepareZstd } from '@gregor/protocol'
import type { CompactionReply, CompactionTask } from './compaction-thread.ts'
import { garbageCollector } from '../../tuning/io/garbage-collector.ts'

/** The worker of `CompactionThread`. It handles one message at a time and responds in order. */
const port = parentPort!
const collect = garbageCollector()
/** The active passes, keyed by number. Each log directory has at most one. */
const passes = new Map<number, CompactionPass>()

// Give client requests priority when the CPU is busy. Only Linux has per-thread priorities.
const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority
if (process.platform === 'linux') setPriority(Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW))

// Messages are queued until there is a listener. (A top-level await would not work in a CommonJS file.)
void prepareZstd().then(() => port.on('message', handle))

function handle(task: CompactionTask): void {
  const pass = passes.get(task.pass)
  if ('noteKeys' in task) return port.postMessage(pass!.noteKeys(bufferOf(task.noteKeys)) satisfies CompactionReply)
  if ('clean' in task) return replyCleaned(pass!.clean(bufferOf(task.clean)))
  if ('begin' in task) passes.set(task.pass, new CompactionPass(task.begin))
  else {
    passes.delete(task.pass)
    // Free the memory that this pass used for its keys, because the next pass needs it.
    collect()
  }
  port.postMessage(ok(undefined) satisfies CompactionReply)
}

/** Transfers the cleaned batches without a copy. Small buffers are copied, because they use pooled memory. */
function replyCleaned(cleaned: Result<CleanedBatches, DamagedAt>): void {
  if (!cleaned.ok) return port.postMessage(cleaned satisfies CompactionReply)
  const given = cleaned.value.left
  const left = given.length < Buffer.poolSize ? new Uint8Array(given) : given
  port.postMessage(ok({ ...cleaned.value, left }) satisfies CompactionReply, [left.buffer as ArrayBuffer])
}

const bufferOf = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length)
