import type { ClientWorld } from '../../../types.ts'
import { QueueHistory } from '../history.ts'
import type { GroupSettings, QueueEnvironment } from '../settings.ts'
import { newWorkerCounts, Worker } from './worker.ts'

export interface WorkerPoolOptions {
  readonly group: GroupSettings
  readonly partitions: number
  readonly worlds: readonly ClientWorld[]
  readonly onStep: QueueEnvironment['onStep']
}

const RESTART_MS_MAX = 500

/** The workers of one share group. A worker whose process exits is replaced. */
export class WorkerPool {
  readonly group: GroupSettings
  readonly histories: readonly QueueHistory[]
  readonly counts = newWorkerCounts()
  readonly #options: WorkerPoolOptions
  readonly #workers = new Set<Worker>()
  #wanted = { workers: 0, activeMember: false }
  #started = 0

  constructor(options: WorkerPoolOptions) {
    this.#options = options
    this.group = options.group
    this.histories = Array.from({ length: options.partitions }, (_, index) => new QueueHistory(options.group, index))
  }

  get size(): number {
    return this.#workers.size
  }

  start(wanted: { readonly workers: number; readonly activeMember: boolean }): void {
    this.#wanted = wanted
    this.#fill()
  }

  /** Killed workers stay in the group until their sessions expire. */
  stop(how: 'kill' | 'leave'): void {
    this.#wanted = { ...this.#wanted, workers: 0 }
    for (const worker of this.#workers) worker[how]()
  }

  #fill(): void {
    const { group, worlds, onStep } = this.#options
    const { histories, counts } = this
    while (this.size < this.#wanted.workers) {
      const world = worlds[this.#started % worlds.length]!
      const name = `${group.groupId}-worker-${this.#started++}`
      const onFinished = (): void => {
        this.#workers.delete(worker)
        if (this.#wanted.workers > 0) world.scheduler.after(1 + world.random.int(RESTART_MS_MAX), () => this.#fill())
      }
      const worker = new Worker(world, {
        name,
        group,
        histories,
        onStep,
        counts,
        activeMember: this.#wanted.activeMember,
        onFinished
      })
      this.#workers.add(worker)
      worker.start()
    }
  }
}
