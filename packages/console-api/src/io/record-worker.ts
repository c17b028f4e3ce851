import { constants, getPriority, setPriority } from 'node:os'
import { serveTasks } from '@gregor/schemas'
import { runTask, type Task } from '../records/work/tasks.ts'

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority

// Only Linux has a priority for each thread. Elsewhere this would slow the whole broker.
let mayYield = process.platform === 'linux'

serveTasks(async (task: Task) => {
  const done = await runTask(task)
  // The first task loads code while somebody waits for a page. On a busy machine, that would take seconds at low priority.
  if (mayYield) setPriority(Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW))
  mayYield = false
  return done
})
