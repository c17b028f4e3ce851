import { connectToBroker } from '@gregor/runtime/child'
import type { JobStart } from '../runner/job-calls.ts'
import { runTasks } from '../runner/run-tasks.ts'
import type { RunTask } from '../task.ts'

/** The entry file of a job kind calls this function. */
export function serveJob<Config>(run: RunTask<Config>): void {
  const stop = new AbortController()
  const bridge = connectToBroker({
    run: (start: JobStart): Promise<void> => runTasks(start, { run: run as RunTask, bridge, stop }),
    stop: () => stop.abort(),
    ping: () => {}
  })
}
