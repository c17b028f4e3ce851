import { count, printable } from '@gregor/base/format'
import { type FetchedRecords, partitionText, type TopicPartition } from '@gregor/client'
import type { KafkaRecord } from '@gregor/protocol'
import { Decoder, NO_SCHEMA_ID } from '@gregor/rest/schemas'
import { CommandError } from '../../errors.ts'
import { PrintBuffer } from '../../format/print-buffer.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { type PrintOptions, recordPrinter } from '../consume/print-record.ts'
import type { PrintedLines, PrintLimits } from '../consume/printed-lines.ts'
import { RemoteSchemas } from './remote-schemas.ts'

/** Records are decoded in small groups, because their JSON can be many times larger than their bytes. */
const GROUP_BYTES_MAX = 64 * 1024
const GROUP_RECORDS_MAX = 500
const REMARKS_MAX = 10

type Field = 'key' | 'value'

/** Prints records for `gregor consume --decode`. Data that cannot be decoded is reported, and is printed as it is. */
export class DecodedLines {
  readonly #session: TerminalSession
  readonly #decoder: Decoder
  readonly #print: ReturnType<typeof recordPrinter>
  readonly #printsKeys: boolean
  readonly #remarked = new Set<string>()
  #failedValues = 0

  constructor(session: TerminalSession, options: PrintOptions) {
    const schemas = new RemoteSchemas(session)
    this.#session = session
    this.#decoder = new Decoder(() => schemas)
    this.#print = recordPrinter(options)
    this.#printsKeys = options.json === true || (options.format?.includes('%k') ?? options.keys === true)
  }

  async *linesOf(place: TopicPartition, fetched: FetchedRecords, limits: PrintLimits): AsyncGenerator<PrintedLines> {
    let group: KafkaRecord[] = []
    let bytes = 0
    let left = limits.recordsMax
    let nextOffset = fetched.fromOffset
    for (const record of fetched) {
      if (left-- === 0 || record.offset >= limits.endOffset) {
        nextOffset = record.offset
        break
      }
      nextOffset = record.offset + 1
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
      if (group.push(record) < GROUP_RECORDS_MAX && bytes < GROUP_BYTES_MAX) continue
      yield { bytes: await this.#printed(place, group), records: group.length, nextOffset }
      ;[group, bytes] = [[], 0]
    }
    yield { bytes: await this.#printed(place, group), records: group.length, nextOffset }
  }

  /**
   * A key that cannot be decoded does not fail the command, because a binary number in a key often looks like a schema
   * id.
   */
  throwIfIncomplete(): void {
    if (this.#failedValues > 0) throw new CommandError(`${count(this.#failedValues, 'value')} could not be decoded`)
  }

  async #printed(place: TopicPartition, records: readonly KafkaRecord[]): Promise<Buffer> {
    const keys = this.#printsKeys ? await this.#decoded(place, records, 'key') : []
    const values = await this.#decoded(place, records, 'value')
    const output = new PrintBuffer()
    for (const [index, record] of records.entries()) {
      const [key, value] = [keys[index], values[index]]
      const fields = {
        key: key ? Buffer.from(key.text) : record.key,
        value: value ? Buffer.from(value.text) : record.value
      }
      this.#print(place, { ...record, ...fields, schemas: { key: key?.schema, value: value?.schema } }, output)
    }
    return output.take()
  }

  async #decoded(place: TopicPartition, records: readonly KafkaRecord[], field: Field) {
    const results = await this.#decoder.decodeOrExplain(
      records.map((record) => ({ ...record, topic: place.topic })),
      field
    )
    return results.map((result, index) => {
      const where = (): string => `${partitionText(place)}, offset ${records[index]!.offset}: the ${field}`
      if (result.ok) {
        const rules = result.value.schema.skippedRules?.join(', ')
        if (rules !== undefined) this.#remark(where, `may be encrypted, because these rules were not run: ${rules}`)
        return result.value
      }
      if (result.error === NO_SCHEMA_ID) return undefined
      if (field === 'value') this.#failedValues++
      this.#remark(where, `is printed without decoding: ${result.error}`)
      return undefined
    })
  }

  #remark(where: () => string, what: string): void {
    if (this.#remarked.has(what) || this.#remarked.size === REMARKS_MAX) return
    this.#remarked.add(what)
    this.#session.remark(printable(`${where()} ${what}`))
  }
}
