import { type ChildContext, connectToBroker } from '@gregor/runtime/child'
import type { JobStart, ReportCall } from '../runner/job-calls.ts'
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

interface TaskPorts {
  readonly run: RunTask
  readonly bridge: { readonly openContext: (stopping: AbortSignal) => ChildContext }
  readonly stop: AbortController
}

/** Runs a job's tasks in the child process. Rejects as soon as one task fails. The broker then ends the process. */
async function runTasks({ job, tasks }: JobStart, { run, bridge, stop }: TaskPorts): Promise<void> {
  await Promise.all(
    tasks.map(async (names) => {
      const context = bridge.openContext(stop.signal)
      await run({
        ...context,
        ...names,
        job,
        report: (report) =>
          void context.call('report', { ...report, task: names.task } satisfies ReportCall).catch(() => {}),
        createStateTopic: async () => void (await context.call('createStateTopic'))
      })
      if (!stop.signal.aborted) throw new Error(`Task ${names.task} exited unexpectedly.`)
    })
  )
}
