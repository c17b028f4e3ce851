import { asError } from '@gregor/base'
import { Producer } from '@gregor/client'
import { RecordError } from '@gregor/data'
import type { TaskContext as JobContext, RunTask } from '@gregor/jobs'
import { replay } from '@gregor/runtime/replay'
import { configOf, maskText } from '../config/index.ts'
import { openConverter } from '../converters/open.ts'
import { DataLossError, type Guard, type QueueSinkContext, type SinkRecord, type TaskContext } from '../kit/index.ts'
import type { SafetySettings } from '../safety/settings.ts'
import { openTransforms } from '../transforms/open.ts'
import { BadRecords } from './bad-records.ts'
import type { ChildSettings, TopicLimits } from './calls.ts'
import { compressionOf } from './compression.ts'
import { decodeRecords, Origin } from './sink/decoder.ts'
import type { Activity } from './sink/backlog.ts'
import { SinkTask } from './sink/sink-task.ts'
import { runSource } from './source/run-source.ts'
import { readStoredState, type StoredState, topicRecord } from './stored-offsets.ts'
import { SinkCommits } from './sink/sink-commits.ts'
import type { OpenScratch } from './scratch.ts'
import type { TaskParts } from './task-parts.ts'
import { TaskStatus } from './task-status.ts'

/** The longest pause before a connector retries an unavailable target. */
const TARGET_PAUSE_MS_MAX = 5000
/** When a batch reaches this size, the producer sends it and starts filling the next one. */
const BATCH_BYTES_MAX = 256 << 10

export type OpenGuard = (settings: SafetySettings) => Guard

/** Returns the function that runs each task of the connector in this process. */
export function connectorTasks(openGuard: OpenGuard, openScratch: OpenScratch): RunTask {
  const restore = sharedRestore()
  const activity = { busyAtMs: -Infinity }
  let settings: Promise<unknown> | undefined
  return async (kafka) => {
    try {
      await runTask(kafka, (await (settings ??= kafka.call('connect.settings'))) as ChildSettings, {
        openGuard,
        openScratch,
        restore,
        activity
      })
    } catch (cause) {
      if (kafka.stopping.aborted) return
      const error = asError(cause)
      const needsOperator = error instanceof RecordError || error instanceof DataLossError
      // Only the error message is sent out of the process, because a driver's error can have secrets in its other
      // fields.
      throw Object.assign(new Error(messageOf(error)), needsOperator ? {} : { pauseMsMax: TARGET_PAUSE_MS_MAX })
    }
  }
}

/** If connections to several addresses are all refused, Node throws an AggregateError that has no message. */
export const messageOf = (error: Error): string =>
  error.message ||
  (error instanceof AggregateError ? error.errors.map((one) => asError(one).message).join('; ') : error.name)

/** What the tasks of a process share. */
interface Shared {
  readonly openGuard: OpenGuard
  readonly openScratch: OpenScratch
  readonly restore: ReturnType<typeof sharedRestore>
  readonly activity: Activity
}

async function runTask(
  kafka: JobContext,
  settings: ChildSettings,
  { openGuard, openScratch, restore, activity }: Shared
): Promise<void> {
  const { job, task, clock, pause, stopping, directory, call, transactionalId } = kafka
  const { plugin, config } = configOf(settings.config)
  const producer = new Producer(kafka, {
    transaction: { transactionalId },
    batchBytesMax: BATCH_BYTES_MAX,
    ...compressionOf(config)
  })
  const [stored, program] = await Promise.all([producer.initTransactions().then(() => restore(kafka)), plugin.load()])
  const { name, id, taskCount } = job
  const mask = (text: string): string => maskText(text, settings.secrets)
  const status = new TaskStatus(kafka, stored.tables, mask)
  const context = {
    name,
    id,
    task,
    taskCount,
    config,
    clock,
    pause,
    stopping,
    directory,
    report: status.report,
    reportTable: status.reportTable,
    guard: openGuard(settings.safety)
  }
  const parts: TaskParts = {
    openScratch,
    kafka,
    plugin,
    context,
    producer,
    stored,
    status,
    codec: {
      key: openConverter(config, 'key', call, plugin.printsJson),
      value: openConverter(config, 'value', call, plugin.printsJson),
      transform: openTransforms(config, plugin.copiesTables ? undefined : status.report)
    },
    badRecords: new BadRecords({ ...context, kafka, mask })
  }
  if ('read' in program) return runSource(program, parts)
  if ('open' in program) return new SinkTask(parts, activity).run(program)
  await new SinkCommits(parts).writeState(config.list('topics').map((topic) => topicRecord(topic, true)))
  await reportCompaction(parts)
  return program.consume({ ...queueContext(parts), mask })
}

/**
 * Reads the state once, after all tasks have fenced their predecessors, because a partition may have been assigned to
 * any of those predecessors.
 */
function sharedRestore(): (kafka: JobContext) => Promise<StoredState> {
  const waiting: ((state: Promise<StoredState>) => void)[] = []
  return (kafka) =>
    new Promise((resolve) => {
      if (waiting.push(resolve) < kafka.job.taskCount) return
      const state = readStoredState(async (visit) => {
        await kafka.createStateTopic()
        for await (const { records } of replay(kafka, { topic: kafka.stateTopic, partition: 0 })) visit(records)
      })
      for (const resume of waiting) resume(state)
    })
}

/** A queue skips the records that compaction has removed, and cannot tell that they were there. */
async function reportCompaction({ kafka, context }: TaskParts): Promise<void> {
  const compacted: string[] = []
  for (const topic of context.config.list('topics')) {
    // The queue itself reports a topic that is missing or forbidden.
    const limits = (await kafka.call('connect.topicLimits', { topic }).catch(() => undefined)) as
      | TopicLimits
      | undefined
    if (limits?.isCompacted) compacted.push(topic)
  }
  if (compacted.length > 0)
    context.report({
      compactedTopics: `${compacted.join(', ')}: a record that compaction removes before its delivery is never sent.`
    })
}

function queueContext({ kafka, context, codec }: TaskParts): Omit<QueueSinkContext, 'mask'> {
  const reject: TaskContext['reject'] = (_, error) => Promise.reject(error)
  return {
    ...context,
    kafka,
    reject,
    groupId: kafka.groupId,
    decode: async (record) => {
      const decoded: SinkRecord[] = []
      await decodeRecords([new Origin(record, record)], decoded, {
        codec,
        onBadRecord: ({ error }) => Promise.reject(error)
      })
      return decoded[0] ?? null
    }
  }
}
