import { Semaphore, yieldToEventLoop, type Result, type Scheduler } from '@gregor/base'
import {
  attributesOf,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  ProtocolError,
  type RecordError,
  type RecordsFault,
  validateProduceBatch
} from '@gregor/protocol'
import type { Registry } from '../registry.ts'
import { claimOf, recordsIn } from './claims.ts'
import { type FieldRule, type FieldValidator, validatorOf } from './field-rule.ts'

interface Ports {
  readonly registry: Registry
  readonly scheduler: Scheduler
  /** Decompresses a batch in a worker thread. The result counts toward the request memory limit. */
  readonly unpack: (batch: Buffer) => Promise<Result<Buffer, RecordsFault>>
}

const BYTES_PER_YIELD = 64 * 1024
/** Validation stops after this many invalid records. */
const NAMED_MAX = 1000
/** How many batches may be decompressed concurrently. A decompressed batch can be far larger than its request. */
const UNPACKED_MAX = 2

/** Checks that each record refers to a schema that is registered for the topic. Does not validate payloads. */
export class RecordChecker {
  readonly #ports: Ports
  readonly #unpacked = new Semaphore(UNPACKED_MAX)

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** The promise rejects if the registry is currently unable to validate the records. */
  async check(batch: Buffer, rules: readonly FieldRule[]): Promise<RecordsFault | undefined> {
    const sound = validateProduceBatch(batch, { batchBytesMax: Infinity })
    if (!sound.ok) return sound.error
    const { reader } = this.#ports.registry.store
    const { state, position } = reader
    const fault = await this.#search(batch, rules)
    if (fault?.recordErrors === undefined) return fault
    // The producer may have just registered its schema through another broker.
    await reader.catchUp()
    return reader.state === state && reader.position === position ? fault : this.#search(batch, rules)
  }

  async #search(batch: Buffer, rules: readonly FieldRule[]): Promise<RecordsFault | undefined> {
    if (compressionOf(attributesOf(batch)) === CompressionCodec.NONE) return this.#searchPlain(batch, rules)
    return this.#unpacked.run(async () => {
      const plain = await this.#ports.unpack(batch)
      return plain.ok ? this.#searchPlain(plain.value, rules) : plain.error
    })
  }

  async #searchPlain(batch: Buffer, rules: readonly FieldRule[]): Promise<RecordsFault | undefined> {
    const found: RecordError[] = []
    try {
      for (const rule of rules) found.push(...(await this.#violations(batch, rule)))
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      return { code: ErrorCode.INVALID_RECORD, message: `The records of the batch cannot be read (${error.message}).` }
    }
    return found.length === 0 ? undefined : faultOf(found)
  }

  async #violations(batch: Buffer, rule: FieldRule): Promise<RecordError[]> {
    const validators = new Map<number | string | undefined, FieldValidator>()
    const found: RecordError[] = []
    let count = 0
    let yieldedAt = 0
    for (const record of recordsIn(batch)) {
      const batchIndex = count++
      if (record.start - yieldedAt > BYTES_PER_YIELD) {
        yieldedAt = record.start
        await yieldToEventLoop(this.#ports)
      }
      const claim = claimOf(batch, record, rule.field)
      if (claim === undefined) continue
      const { tag } = claim
      const name = tag && ('id' in tag ? tag.id : tag.guid)
      if (!validators.has(name)) validators.set(name, await validatorOf(this.#ports.registry, rule, tag))
      const problem = validators.get(name)!(claim)
      if (problem !== undefined)
        found.push({ batchIndex, message: `${rule.field} of record ${batchIndex}: ${problem}` })
      if (found.length === NAMED_MAX) break
    }
    return found
  }
}

/** Reports each record once, even if both its key and its value are invalid. */
function faultOf(found: readonly RecordError[]): RecordsFault {
  const recordErrors = found
    .toSorted((a, b) => a.batchIndex - b.batchIndex)
    .filter(({ batchIndex }, at, sorted) => batchIndex !== sorted[at - 1]?.batchIndex)
  const message = `${recordErrors[0]!.message}. None of the records in the batch were appended.`
  return { code: ErrorCode.INVALID_RECORD, message, recordErrors }
}
