import type { ConsumerRecord } from '@gregor/client'
import { bufferOf, RecordError } from '@gregor/data'
import type { NewRecord } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import type { Header, TaskContext } from '../kit/index.ts'
import { hidesValues } from '../transforms/open.ts'
import { type OutputTopic, OutputTopics, type PlacedRecord, sizeOf } from './output-topics.ts'

const MESSAGE_CHARACTERS_MAX = 2000
const KEY_CHARACTERS_SHOWN = 200
/** A dead letter can be larger than its record, because it also has the `__connect.errors.*` headers. */
const LETTER_BYTES_MAX = 9 << 20

/** The names of Kafka Connect's stages (KIP-298). */
export type Stage = 'KEY_CONVERTER' | 'VALUE_CONVERTER' | 'TRANSFORMATION' | 'TASK_PUT' | 'TASK_POLL' | 'KAFKA_PRODUCE'

export interface BadRecord extends Omit<NewRecord, 'timestamp'> {
  /** Where a sink read the record, or a description of a source's input. */
  readonly from: Pick<ConsumerRecord, 'topic' | 'partition' | 'offset'> | string
  readonly stage: Stage
  readonly error: Error
}

const placeText = (from: BadRecord['from']): string =>
  typeof from === 'string'
    ? from
    : `the record at offset ${from.offset} of topic ${from.topic}, partition ${from.partition}`

/** A source's bad record has not passed the transforms, so it may have values that they hide. */
function shown(bad: BadRecord, config: TaskContext['config']): BadRecord {
  const { from, key } = bad
  if (typeof from !== 'string') return bad
  if (hidesValues(config)) return { ...bad, key: null, value: null, headers: [] }
  if (!key) return bad
  return { ...bad, from: `${from} with the key ${bufferOf(key).toString().slice(0, KEY_CHARACTERS_SHOWN)}` }
}

export interface BadRecordPorts extends Pick<TaskContext, 'name' | 'task' | 'config' | 'report'> {
  readonly kafka: ChildContext
  /** Removes secrets. */
  readonly mask: (text: string) => string
}

/** Applies `errors.tolerance` to the records that a task cannot process. */
export class BadRecords {
  readonly #ports: BadRecordPorts
  readonly #topic: string | undefined
  readonly #topics: OutputTopics
  #count = 0

  constructor(ports: BadRecordPorts) {
    const { config, kafka } = ports
    this.#ports = ports
    this.#topic = config.optional('errors.deadletterqueue.topic.name') || undefined
    const creation = {
      partitions: '1',
      'replication.factor': config.optional('errors.deadletterqueue.topic.replication.factor') ?? '-1',
      'max.message.bytes': String(LETTER_BYTES_MAX)
    }
    this.#topics = new OutputTopics(kafka, new Map(Object.entries(creation)))
  }

  /** Returns the dead letter, or nothing if the record is only logged. Throws a RecordError if the task must stop. */
  async handle(given: BadRecord): Promise<PlacedRecord[]> {
    const { config, mask, report, kafka } = this.#ports
    const bad = shown(given, config)
    const message = mask(bad.error.message).slice(0, MESSAGE_CHARACTERS_MAX)
    const description = `Cannot process ${placeText(bad.from)}: ${message.replace(/\.$/, '')}.`
    if (config.optional('errors.tolerance') !== 'all')
      throw new RecordError(
        `${description} To continue past such records, set errors.tolerance=all and errors.deadletterqueue.topic.name.`
      )
    if (this.#topic === undefined) {
      await kafka.call('connect.logSkipped', mask(description))
      report({ skippedRecords: ++this.#count, lastBadRecord: description })
      return []
    }
    this.#topics.forgetOld()
    const letter = this.#letter(bad, message, await this.#topics.get(this.#topic))
    report({ deadLetters: ++this.#count, lastBadRecord: description })
    return [letter]
  }

  #letter(bad: BadRecord, message: string, topic: OutputTopic): PlacedRecord {
    const { config, kafka } = this.#ports
    const hasContext = config.boolean('errors.deadletterqueue.context.headers.enable')
    const headers = [...(bad.headers ?? []), ...(hasContext ? this.#contextHeaders(bad, message) : [])]
    const letter = { key: bad.key, value: bad.value, headers, timestamp: kafka.clock.wallMs() }
    try {
      return { ...topic.place(letter), isDeadLetter: true }
    } catch (error) {
      const size = `The dead letter of ${sizeOf(letter)} bytes for ${placeText(bad.from)}`
      throw new RecordError(`${size} cannot be written. ${(error as Error).message} The original error was: ${message}`)
    }
  }

  #contextHeaders({ from, stage, error }: BadRecord, message: string): Header[] {
    const { name, task } = this.#ports
    const fields = {
      ...(typeof from === 'string'
        ? { place: from }
        : { topic: from.topic, partition: from.partition, offset: from.offset }),
      'connector.name': name,
      'task.id': task,
      stage,
      'class.name': this.#ports.config.optional(classKeys[stage] ?? 'connector.class'),
      'exception.class.name': error.name,
      'exception.message': message,
      'exception.stacktrace': `${error.name}: ${message}`
    }
    return Object.entries(fields).map(([key, value]) => ({
      key: `__connect.errors.${key}`,
      value: Buffer.from(String(value))
    }))
  }
}

const classKeys: Partial<Record<Stage, string>> = { KEY_CONVERTER: 'key.converter', VALUE_CONVERTER: 'value.converter' }
