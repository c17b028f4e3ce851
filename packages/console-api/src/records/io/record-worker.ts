import { constants, getPriority, setPriority } from 'node:os'
import { serveTasks } from '@gregor/schemas'
import { runTask } from '../work/tasks.ts'

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority

// Only Linux has a priority for each thread. Elsewhere this would slow the whole broker.
if (process.platform === 'linux') setPriority(Math.min(getPriority() + PRIORITY_BELOW_NORMAL, PRIORITY_LOW))

serveTasks(runTask)
