import { onAbort } from '@gregor/base'
import { TOPIC_CREATION_PREFIX } from '../../config/common-keys.ts'
import type { Config, Plugin, Source, TaskContext } from '../../kit/index.ts'
import { OutputTopics, type PlacedRecord, type TopicCreation } from '../output-topics.ts'
import { sinkStateRecord } from '../stored-offsets.ts'
import type { TaskParts } from '../task-parts.ts'
import { BatchQueue, QUEUED_BYTES_MAX } from './batch-queue.ts'
import { DemandedSchemas } from './demanded-schemas.ts'
import { EmptyReads } from './empty-reads.ts'
import { encodeBatch } from './encoder.ts'
import { OpenReads, OwedMarks } from './read-marks.ts'
import { StaleKeys } from './stale-keys/stale-keys.ts'
import { topicOffsets } from './topic-offsets.ts'
import { writeTransactions } from './write-transactions.ts'
import { WrittenTopics } from './written-topics.ts'

/** The default size limit for the topics of tables. */
const ROW_BYTES_MAX = 64 << 20

/** Runs a source's task. The source is read while the previous transaction is written. */
export async function runSource(source: Source, parts: TaskParts): Promise<void> {
  const { kafka, producer, stored } = parts
  const queue = new BatchQueue(kafka.pause)
  const failures: unknown[] = []
  // The batches that were read before a failure are still committed, so that the task restarts at the point of failure.
  const fail = (error: unknown): void => {
    failures.push(error)
    queue.close()
  }
  const forget = onAbort(kafka.stopping, queue.close)
  const reading = read(source, parts, queue).then(queue.close, fail)
  const staleKeys = new StaleKeys(parts, queue)
  const removing = staleKeys.run().catch(fail)
  // The writer does not wait for the callbacks, which may need a connection that the suspended source is using.
  let callbacks = Promise.resolve()
  await writeTransactions(queue, {
    producer,
    clock: kafka.clock,
    stateTopic: kafka.stateTopic,
    usedTopics: new Set(stored.topics),
    reads: new OpenReads(stored.reads, (topic) => endsOf(topic, parts)),
    staleKeys,
    onCommitted: (committed) => {
      callbacks = callbacks.then(async () => {
        for (const notify of committed) await notify()
      })
      callbacks.catch(fail)
    }
  }).finally(() => {
    forget()
    queue.close()
  })
  if (failures.length > 0) throw failures[0]
  await Promise.all([callbacks, reading, removing])
  if (failures.length > 0) throw failures[0]
}

async function endsOf(topic: string, { kafka, producer }: TaskParts) {
  await producer.flush()
  const ends = await topicOffsets(kafka, topic)
  return ends && { topicId: ends.topicId, starts: ends.offsets }
}

async function read(source: Source, parts: TaskParts, queue: BatchQueue): Promise<void> {
  const { kafka, context, codec, badRecords, stored, status } = parts
  const topics = new OutputTopics(kafka, creationOf(context.config, parts.plugin))
  const marks = new OwedMarks(stored.reads)
  const emptyReads = new EmptyReads(parts)
  const deleteForm = source.deleteForm?.(context.config) ?? 'none'
  const schemas = new DemandedSchemas((question) => kafka.call('connect.schemaProblem', question))
  const written = parts.plugin.copiesTables && new WrittenTopics(stored.reads)
  void written?.watch(kafka, topics, queue.closed)
  const ports = { codec, topics, schemas, marks, written, deleteForm, onBadRecord: badRecords.handle.bind(badRecords) }
  // Dead letters are held until the next batch, so that they are committed together with a source position that is past
  // them. If too many accumulate, they are queued without a position.
  const letters: PlacedRecord[] = []
  let letterBytes = 0
  const takeLetters = (): PlacedRecord[] => {
    letterBytes = 0
    return letters.splice(0)
  }
  const reject: TaskContext['reject'] = async (input, error) => {
    if (!('place' in input)) throw error
    for (const letter of await badRecords.handle({
      from: input.place,
      key: null,
      value: input.bytes,
      headers: input.headers ?? [],
      stage: 'TASK_POLL',
      error
    })) {
      letters.push(letter)
      letterBytes += letter.bytes
    }
    if (letterBytes >= QUEUED_BYTES_MAX) await queue.put({ records: takeLetters(), offsets: [] })
  }
  status.onUnsaved = () => queue.add({ records: [], offsets: [], state: status.takeUnsaved() })
  let isFirst = true
  for await (const batch of source.read(
    { ...context, reject, takeLostTopics: written?.takeLost },
    stored.offsets,
    stored.sinkState
  )) {
    if (isFirst) status.dropInherited()
    topics.forgetOld()
    const { records: placed, offsets } = await encodeBatch(await emptyReads.filter(batch), kafka.clock.wallMs(), ports)
    isFirst = false
    const { state = [], onCommitted } = written?.endBatch() ?? {}
    // A callback that named the batch would keep its records in memory until the commit.
    const { onCommitted: tellSource } = batch
    await queue.put({
      records: letters.length === 0 ? placed : [...takeLetters(), ...placed],
      offsets,
      state: [...marks.takeState(), ...state, ...Array.from(batch.state ?? [], (entry) => sinkStateRecord(...entry))],
      onCommitted: () => {
        onCommitted?.()
        return tellSource?.()
      }
    })
    if (queue.isClosed) return
  }
}

const creationOf = ({ given }: Config, { copiesTables }: Plugin): TopicCreation =>
  new Map([
    ...(copiesTables ? [['max.message.bytes', String(ROW_BYTES_MAX)] as const] : []),
    ...[...given].flatMap(([key, value]) =>
      key.startsWith(TOPIC_CREATION_PREFIX) ? [[key.slice(TOPIC_CREATION_PREFIX.length), value.trim()] as const] : []
    )
  ])
