import { serveTasks } from '@gregor/runtime/worker'
import { runTask } from '../records/work/tasks.ts'

serveTasks(runTask)
