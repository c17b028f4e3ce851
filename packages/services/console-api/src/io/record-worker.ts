import { constants, getPriority, setPriority } from 'node:os'
import { serveTasks } from '@gregor/schemas'
import { runTask, type Task } from '../records/work/tasks.ts'

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority
const lowPriority = Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW)

serveTasks(async (task: Task) => {
  const done = await runTask(task)
  // Lower the priority only after the first task, because that task loads code while a user is waiting. At low
  // priority, loading the code could take seconds on a busy machine.
  if (getPriority() < lowPriority) setPriority(lowPriority)
  return done
})
