import { deserialize, serialize } from 'node:v8'
import { Worker } from 'node:worker_threads'
import { Channel } from '../bridge/channel.ts'
import type { Child } from '../child.ts'
import { socketToBroker, writeChunks } from './sockets.ts'

/**
 * A separate thread checks whether the broker has exited, because a task may block the main thread forever. Both checks
 * are needed: a zombie still accepts signals, and on Windows the parent's pid never changes.
 */
const WATCHDOG = `
  const broker = require('node:worker_threads').workerData
  const acceptsSignals = () => { try { return process.kill(broker, 0) } catch { return false } }
  setInterval(() => {
    if (process.ppid !== broker || !acceptsSignals()) process.kill(process.pid, 'SIGKILL')
  }, 500)`

/** Sends a task to a process that has called `serveTasks`. The task and its result are structured clones. */
export async function sendTask<Result>(child: Child, task: unknown): Promise<Result> {
  return deserialize((await child.call('task', serialize(task))) as Buffer) as Result
}

/** The entry file of a process that only computes calls this function. Such a process loads no Kafka client. */
export function serveTasks(work: (task: never) => unknown): void {
  new Worker(WATCHDOG, { eval: true, workerData: process.ppid }).unref()
  const socket = socketToBroker((chunk) => channel.receive(chunk))
  const channel: Channel = new Channel({ write: (chunks) => writeChunks(socket, chunks) })
  channel.handlers = {
    ping: () => {},
    task: async (task: Buffer) => serialize(await work(deserialize(task) as never))
  }
}
