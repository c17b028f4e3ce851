import { LoadOrder } from './load-order.ts'
import { addLoad, leastLoadedThread, type Model, type Process, type Task, type Thread } from './model.ts'

/**
 * Gives every stateful task `replicas` standbys, each in a different process. A standby is first placed where its state
 * already is. It moves only if that spreads the task over more tag values or balances the load. Running the assignor
 * again for the same members therefore changes nothing.
 */
export function placeStandbyTasks({ tasks, processes }: Model, replicas: number): void {
  const stateful = tasks.filter((task) => task.stateful)
  stateful.forEach((task) => keepStandbys(task, replicas))
  const placement = new Placement(processes)
  stateful.forEach(({ copies }) => {
    while (copies.length <= replicas) placement.add(copies)
  })
  for (let moved = true; moved;) {
    moved = false
    stateful.forEach(({ copies }) => {
      for (let index = 1; index < copies.length; index++) if (placement.improve(copies, index)) moved = true
    })
  }
}

function keepStandbys({ copies, formerOwner, formerWarmup, formerStandbys, reports }: Task, replicas: number): void {
  const keep = (thread: Thread): void => {
    if (copies.length > replicas || holds(thread.process, copies, -1)) return
    copies.push(thread)
    addLoad(thread, 1)
  }
  if (formerOwner !== undefined) keep(formerOwner)
  formerStandbys.forEach(keep)
  if (formerWarmup !== undefined) keep(formerWarmup)
  if (copies.length <= replicas) reports.forEach(({ thread }) => keep(leastLoadedThread(thread.process)))
}

/** Whether a process holds any copy of the task, not counting the copy at index `ignored`. */
function holds(process: Process, copies: readonly Thread[], ignored: number): boolean {
  for (let index = 0; index < copies.length; index++) {
    if (index !== ignored && copies[index]!.process === process) return true
  }
  return false
}

class Placement {
  readonly #order: LoadOrder
  /** The number of different values of each tag in the group. */
  readonly #valueCounts: readonly number[]

  constructor(processes: readonly Process[]) {
    this.#order = new LoadOrder(processes)
    this.#valueCounts = processes[0]!.tags.map(
      (_, tag) => new Set(processes.flatMap(({ tags }) => tags[tag] ?? [])).size
    )
  }

  add(copies: Thread[]): void {
    const thread = this.#best(copies, -1, this.#spreadLimit(copies, -1))
    copies.push(thread)
    this.#order.addLoad(thread, 1)
  }

  /** Moves the standby at `index` if there is a better thread for it. */
  improve(copies: Thread[], index: number): boolean {
    const from = copies[index]!
    const spread = spreadOf(from.process, copies, index)
    const limit = this.#spreadLimit(copies, index)
    if (spread === limit && from.load < this.#order.threads[0]!.load + 2) return false
    const to = this.#best(copies, index, limit)
    if (spreadOf(to.process, copies, index) === spread && from.load < to.load + 2) return false
    copies[index] = to
    this.#order.addLoad(from, -1)
    this.#order.addLoad(to, 1)
    return true
  }

  /**
   * Finds the threads that would spread the task's copies across the most tag values, and returns the least loaded one.
   */
  #best(copies: readonly Thread[], ignored: number, limit: number): Thread {
    const { threads } = this.#order
    let best: Thread | undefined
    let bestSpread = -1
    for (let index = 0; index < threads.length && bestSpread < limit; index++) {
      const thread = threads[index]!
      const spread = spreadOf(thread.process, copies, ignored)
      if (spread <= bestSpread || holds(thread.process, copies, ignored)) continue
      best = thread
      bestSpread = spread
    }
    return best!
  }

  /** An upper bound for `spreadOf`. A tag's bit is set if some value of that tag is not yet used by any copy. */
  #spreadLimit(copies: readonly Thread[], ignored: number): number {
    let limit = 0
    for (let tag = 0; tag < this.#valueCounts.length; tag++) {
      let used = 0
      for (let index = 0; index < copies.length; index++) {
        if (index !== ignored && isNewValue(copies[index]!.process.tags[tag], tag, copies, index, ignored)) used++
      }
      limit = limit * 2 + (used < this.#valueCounts[tag]! ? 1 : 0)
    }
    return limit
  }
}

/**
 * Returns a bit mask with one bit per tag. A bit is set if the process's value for that tag differs from that of every
 * copy. The first tag is the highest bit.
 */
function spreadOf({ tags }: Process, copies: readonly Thread[], ignored: number): number {
  let spread = 0
  for (let tag = 0; tag < tags.length; tag++) {
    spread = spread * 2 + (isNewValue(tags[tag], tag, copies, copies.length, ignored) ? 1 : 0)
  }
  return spread
}

/** Whether none of the first `count` copies has this tag value. A missing tag never counts as a new value. */
function isNewValue(
  value: string | undefined,
  tag: number,
  copies: readonly Thread[],
  count: number,
  ignored: number
): boolean {
  for (let index = 0; index < count; index++) {
    if (index !== ignored && copies[index]!.process.tags[tag] === value) return false
  }
  return value !== undefined
}
