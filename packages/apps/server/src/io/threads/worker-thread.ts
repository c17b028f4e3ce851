import { type Transferable, Worker } from 'node:worker_threads'

interface Call<Reply> {
  readonly resolve: (response: Reply) => void
  readonly reject: (error: Error) => void
}

/** A worker thread that starts on demand. If it dies, pending calls are rejected and the next call restarts it. */
export class WorkerThread<Task, Reply> {
  readonly #entry: URL
  readonly #idleMs: number
  #worker: Worker | undefined
  #idle: NodeJS.Timeout | undefined
  /** The pending calls to the worker thread. The thread responds to them in order. */
  #calls: Call<Reply>[] = []

  /** `entry` is the worker's file. An idle thread exits after `idleMs` to free its memory. */
  constructor(entry: URL, idleMs: number) {
    this.#entry = entry
    this.#idleMs = idleMs
  }

  /** Ownership of the buffers in `transfer` passes to the thread. */
  ask(task: Task, transfer: readonly Transferable[]): Promise<Reply> {
    return new Promise((resolve, reject) => {
      clearTimeout(this.#idle)
      this.#worker ??= this.#open()
      // Keep the process alive. At startup, this response may be the only thing that the process is waiting for.
      this.#worker.ref()
      this.#calls.push({ resolve, reject })
      this.#worker.postMessage(task, transfer)
    })
  }

  async close(): Promise<void> {
    clearTimeout(this.#idle)
    await this.#worker?.terminate()
  }

  #open(): Worker {
    const worker = new Worker(this.#entry)
    let cause = new Error('the thread exited')
    worker.on('message', (response: Reply) => this.#finish(response))
    worker.on('error', (error) => (cause = error))
    worker.on('exit', () => {
      if (this.#worker === worker) this.#lost(cause)
    })
    return worker
  }

  #finish(response: Reply): void {
    this.#calls.shift()!.resolve(response)
    if (this.#calls.length > 0) return
    // An idle thread does not keep the process alive.
    this.#worker?.unref()
    this.#idle = setTimeout(() => this.#end(), this.#idleMs).unref()
  }

  /** Drops the worker immediately, so that any message sent while the worker is exiting goes to a new thread. */
  #end(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
  }

  #lost(cause: Error): void {
    const lost = this.#calls
    this.#worker = undefined
    this.#calls = []
    for (const { reject } of lost) reject(cause)
  }
}
