import { compareLoad, LoadOrder } from './load-order.ts'
import { addLoad, leastLoadedThread, type Model, type Task, type Thread } from './model.ts'

/** Gives every task an owner. The numbers of active tasks of any two members differ by at most one. */
export function placeActiveTasks({ tasks, threads, processes }: Model): void {
  const quota = Math.floor(tasks.length / threads.length)
  // The number of threads that may still exceed the quota by one task.
  let extras = tasks.length % threads.length

  const place = (open: readonly Task[], choose: (task: Task) => Thread | undefined): Task[] =>
    open.filter((task) => {
      const thread = choose(task)
      if (thread === undefined || thread.load > quota || (thread.load === quota && extras === 0)) return true
      if (thread.load === quota) extras--
      addLoad(thread, 1)
      task.copies.push(thread)
      return false
    })

  // Sort by partition, so that a member that is over its quota loses tasks evenly from all subtopologies, and not just
  // from the last one.
  let open = tasks.filter(hasHistory).sort((left, right) => left.partition - right.partition)
  // A member that is already warming up a task has the highest priority for that task.
  open = place(open, (task) => task.formerWarmup)
  open = place(open, (task) => task.formerOwner)
  open = place(open, (task) => task.runner)
  open = place(open, (task) => leastLoaded(task.formerStandbys))
  open = place(open, (task) => leastLoaded(withRecentState(task).map(siblingOf)))
  open = place(open, (task) => leastLoaded(task.reports.map(({ thread }) => siblingOf(thread))))

  // The remaining tasks are placed in subtopology order, which spreads each subtopology over the members.
  const order = new LoadOrder(processes)
  tasks.forEach(({ copies }) => {
    if (copies.length > 0) return
    copies.push(order.threads[0]!)
    order.addLoad(copies[0]!, 1)
  })
}

const hasHistory = (task: Task): boolean =>
  (task.formerOwner ?? task.formerWarmup ?? task.runner ?? task.formerStandbys[0] ?? task.reports[0]) !== undefined

/**
 * Returns the threads that have recent state for a task: those that reported the highest offset, and those that
 * previously held the task as an active, standby or warm-up task.
 */
function withRecentState({ stateful, formerOwner, formerWarmup, formerStandbys, reports }: Task): Thread[] {
  if (!stateful) return []
  const newest = reports.filter(({ offset }) => offset === reports[0]!.offset).map(({ thread }) => thread)
  return newest.concat(formerStandbys, formerOwner ?? [], formerWarmup ?? [])
}

const siblingOf = (thread: Thread): Thread => leastLoadedThread(thread.process)

function leastLoaded(threads: readonly Thread[]): Thread | undefined {
  let least = threads[0]
  for (let index = 1; index < threads.length; index++) {
    if (compareLoad(threads[index]!, least!) < 0) least = threads[index]
  }
  return least
}
