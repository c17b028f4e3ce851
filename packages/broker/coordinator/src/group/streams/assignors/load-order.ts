import { addLoad, leastLoadedThread, type Process, type Thread } from './model.ts'

/**
 * A list of each process's least loaded thread, sorted by load. It lets the assignor place a task without scanning the
 * whole group.
 */
export class LoadOrder {
  /** One thread per process, the least loaded first. */
  readonly threads: Thread[]
  readonly #listed: Thread[]

  constructor(processes: readonly Process[]) {
    this.#listed = processes.map(leastLoadedThread)
    this.threads = this.#listed.toSorted(compareLoad)
  }

  addLoad(thread: Thread, change: number): void {
    const { threads } = this
    const { process } = thread
    const listed = this.#listed[process.rank]!
    // A thread usually moves from the front of the list to the end. Prefer `shift` and `push`, because `splice`
    // allocates an array.
    if (threads[0] === listed) threads.shift()
    else threads.splice(threads.indexOf(listed), 1)
    addLoad(thread, change)
    const least = leastLoadedThread(process)
    this.#listed[process.rank] = least
    // A process that has just been assigned a task usually belongs near the end of the list, so the search starts
    // there.
    let low = 0
    let high = threads.length
    for (let probe = high - 1; low < high; probe = (low + high) >>> 1) {
      if (compareLoad(threads[probe]!, least) < 0) low = probe + 1
      else high = probe
    }
    if (low === threads.length) threads.push(least)
    else threads.splice(low, 0, least)
  }
}

/**
 * Compares two threads by their own load, then by the average thread load of their processes, and then by member id.
 */
export function compareLoad(left: Thread, right: Thread): number {
  if (left.load !== right.load) return left.load - right.load
  const first = left.process
  const second = right.process
  return first.load * second.threads.length - second.load * first.threads.length || first.rank - second.rank
}
