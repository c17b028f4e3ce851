import { KafkaError } from '@gregor/client'
import { NOT_COMPARED, taskText } from '../state/known-differences.ts'
import type { Comparison, Problem } from '../state/task.ts'
import type { TaskRunner } from '../state/task-runner.ts'

export interface StateComparison {
  /** The names of the tasks whose state was compared. */
  readonly compared: readonly string[]
  /** In addition to those in the link's report. */
  readonly differences: readonly Problem[]
  readonly unchecked: readonly Problem[]
}

/** Compares the state of each task afresh. What a task can only compare by copying it is unchecked in a paused link. */
export async function compareState(
  runners: Readonly<Record<string, TaskRunner>>,
  comparison: Comparison
): Promise<StateComparison> {
  const { link } = comparison
  const result = { compared: [] as string[], differences: [] as Problem[], unchecked: [] as Problem[] }
  // One at a time, because they share the connections to the source.
  for (const [task, runner] of Object.entries(runners).filter(([, one]) => one.canCompare(link))) {
    const name = taskText(task)
    try {
      result.differences.push(...(await runner.compare(comparison)))
      result.compared.push(name)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      const nextStep = `Resolve what \`gregor link status ${link.name}\` shows, and verify again.`
      result.unchecked.push({ code: NOT_COMPARED, message: `${name} were not compared: ${error.message}`, nextStep })
    }
  }
  return result
}
