import { type Transferable, Worker } from 'node:worker_threads'

interface Call<Answer> {
  readonly resolve: (response: Answer) => void
  readonly reject: (error: Error) => void
}

/**
 * A worker thread that answers one message after the other. It exists only while it is needed. When it dies, its current
 * message is rejected, and the next one starts a new thread.
 */
export class WorkerThread<Task, Answer> {
  readonly #entry: URL
  readonly #idleMs: number
  #worker: Worker | undefined
  #idle: NodeJS.Timeout | undefined
  /** Sent to the worker, which answers in order. */
  #calls: Call<Answer>[] = []

  /** `entry`: the file of the worker. `idleMs`: an idle thread ends after this time, and frees its memory. */
  constructor(entry: URL, idleMs: number) {
    this.#entry = entry
    this.#idleMs = idleMs
  }

  /** The memory of `transfer` belongs to the thread afterwards. */
  ask(task: Task, transfer: readonly Transferable[]): Promise<Answer> {
    return new Promise((resolve, reject) => {
      clearTimeout(this.#idle)
      this.#worker ??= this.#open()
      // Its answer may be all that a process waits for at its start.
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
    worker.on('message', (response: Answer) => this.#finish(response))
    worker.on('error', (error) => (cause = error))
    worker.on('exit', () => {
      if (this.#worker === worker) this.#lost(cause)
    })
    return worker
  }

  #finish(response: Answer): void {
    this.#calls.shift()!.resolve(response)
    if (this.#calls.length > 0) return
    // An idle thread does not keep the process alive.
    this.#worker?.unref()
    this.#idle = setTimeout(() => this.#end(), this.#idleMs).unref()
  }

  /** A message that arrives while the thread ends needs a new thread. */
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

/** The compiled file of a worker lies beside the given file, whether that is a compiled file or the bundle. */
export const workerFile = (importer: string, name: string): URL =>
  new URL(importer.endsWith('.cjs') ? `./${name}.cjs` : `./${name}.js`, importer)
