// The entry point of the process that runs the tasks of one connector.
import { serveJob } from '@gregor/jobs/child'
import { connectorTasks } from '../runtime/run-connector.ts'
import { openGuard } from '../safety/io/guard.ts'
import { openDiskScratch } from './disk-scratch.ts'

serveJob(connectorTasks(openGuard, openDiskScratch))
