import { bufferOf } from '@gregor/data'
import type { NewRecord } from '@gregor/protocol'
import { TableError } from '../../kit/index.ts'
import type { SchemaQuestion } from '../calls.ts'
import type { OutputTopic } from '../output-topics.ts'

/** The magic byte and the schema's id. */
const TAG_BYTES = 5
/** Protobuf's message indexes follow the id. */
const HEAD_BYTES = 64

/** Checks records as a topic with schema validation would, because its refusal would abort the whole transaction. */
export class DemandedSchemas {
  readonly #ask: (question: SchemaQuestion) => Promise<unknown>
  /** Forgotten whenever a topic is looked up again. */
  readonly #accepted = new WeakMap<OutputTopic, Set<string>>()

  constructor(ask: (question: SchemaQuestion) => Promise<unknown>) {
    this.#ask = ask
  }

  async check(topic: OutputTopic, record: NewRecord): Promise<void> {
    const accepted = this.#accepted.get(topic) ?? new Set()
    this.#accepted.set(topic, accepted)
    for (const field of topic.limits.validated ?? []) {
      const data = record[field] && bufferOf(record[field])
      const tag = data && field + data.toString('hex', 0, TAG_BYTES)
      if (!tag || accepted.has(tag)) continue
      const problem = await this.#ask({ topic: topic.name, field, head: data.toString('hex', 0, HEAD_BYTES) })
      if (typeof problem === 'string')
        throw new TableError(
          `Topic ${topic.name} refuses the record's ${field}: ${problem}. Change ${field}.converter, or turn off the topic's confluent.${field}.schema.validation.`
        )
      accepted.add(tag)
    }
  }
}
