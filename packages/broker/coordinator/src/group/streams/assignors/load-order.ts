import { addLoad, leastLoadedThread, type Process, type Thread } from './model.ts'

/** Keeps the least loaded thread of every process in order of load, so that placing a task does not scan the group. */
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
    // A thread usually moves from the front to the end. Unlike `splice`, `shift` and `push` do not allocate an array.
    if (threads[0] === listed) threads.shift()
    else threads.splice(threads.indexOf(listed), 1)
    addLoad(thread, change)
    const least = leastLoadedThread(process)
    this.#listed[process.rank] = least
    // A process that got a task usually belongs near the end, so the search starts there.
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

/** Compares the threads' loads, then the loads per thread of their processes, and then the member ids. */
export function compareLoad(left: Thread, right: Thread): number {
  if (left.load !== right.load) return left.load - right.load
  const first = left.process
  const second = right.process
  return first.load * second.threads.length - second.load * first.threads.length || first.rank - second.rank
}
