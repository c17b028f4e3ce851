import { type KafkaVersion, startJava } from '../java/java.ts'
import type { Program } from '../program.ts'
import { until } from '../until.ts'

export type AcknowledgeType = 'ACCEPT' | 'RELEASE' | 'REJECT' | 'RENEW'

export interface Delivery {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly value: string
  readonly deliveryCount: number
  /** The wall-clock time at which the member received the record. */
  readonly polledMs: number
}

type Call = <Result = void>(method: string, parameters?: object) => Promise<Result>

const WAIT_MS_MAX = 60_000

/** A KafkaShareConsumer. */
export class ShareMember {
  readonly #call: Call

  constructor(call: Call) {
    this.#call = call
  }

  /** Polls once. The result may be empty. */
  poll(): Promise<Delivery[]> {
    return this.#call('poll', { timeoutMs: 200 })
  }

  /**
   * Waits for records with a single long poll. Several short polls could leave a fetch in flight, and that fetch would
   * acquire more records.
   */
  async take(): Promise<Delivery[]> {
    const records = await this.#call<Delivery[]>('poll', { timeoutMs: WAIT_MS_MAX })
    if (records.length === 0) throw new Error(`a member got no records within ${WAIT_MS_MAX} ms`)
    return records
  }

  /** Acknowledges the records from the last poll in order, starting with the first unacknowledged record. */
  acknowledge(...types: readonly AcknowledgeType[]): Promise<void> {
    return this.#call('acknowledge', { types })
  }

  /** Returns `ok` or an exception name for each partition. */
  commitSync(): Promise<string[]> {
    return this.#call('commitSync')
  }

  commitAsync(): Promise<void> {
    return this.#call('commitAsync')
  }

  /** Returns the results that the acknowledgement callback has received so far, by offset. */
  outcomes(): Promise<Record<number, string>> {
    return this.#call('outcomes')
  }

  lockTimeoutMs(): Promise<number | null> {
    return this.#call('lockTimeoutMs')
  }

  close(): Promise<void> {
    return this.#call('close')
  }

  /** Polls, acknowledges and commits until `done` is true. Returns the records of each non-empty poll. */
  async work(
    done: (records: readonly Delivery[]) => boolean,
    decide: (record: Delivery) => AcknowledgeType = () => 'ACCEPT'
  ): Promise<Delivery[][]> {
    const polls: Delivery[][] = []
    const step = async () => {
      const records = await this.poll()
      if (records.length > 0) {
        polls.push(records)
        await this.acknowledge(...records.map(decide))
        await this.commitSync()
      }
      return done(polls.flat())
    }
    await until('a member has done its work', step, WAIT_MS_MAX).catch((cause: unknown) => {
      throw new Error(`${String(cause)}, after ${tries(polls.flat()).join(' ')}`, { cause })
    })
    return polls
  }
}

/** Formats each record as its value and delivery count, such as `a#1`. */
export const tries = (records: readonly Delivery[]): string[] =>
  records.map(({ value, deliveryCount }) => `${value}#${deliveryCount}`)

/** A JVM that runs any number of share consumers (test/interop/java/ShareMembers.java). Call `compileJava` first. */
export class ShareMembers {
  readonly #jvm: Program
  readonly #bootstrap: string
  readonly #answers = new Map<number, { readonly result: unknown; readonly error?: string }>()
  #calls = 0
  #members = 0

  constructor(bootstrap: string, version: KafkaVersion) {
    this.#bootstrap = bootstrap
    this.#jvm = startJava('ShareMembers', [], version)
  }

  /**
   * Creates a member, which joins the group on its first poll. The member uses explicit acknowledgements unless
   * `config` specifies otherwise.
   */
  async join(group: string, topics: readonly string[], config: object = {}): Promise<ShareMember> {
    const member = this.#members++
    const call: Call = (method, parameters) => this.#call({ member, method, ...parameters })
    const usual = { 'bootstrap.servers': this.#bootstrap, 'group.id': group, 'share.acknowledgement.mode': 'explicit' }
    await call('join', { topics, config: { ...usual, ...config } })
    return new ShareMember(call)
  }

  kill(): Promise<void> {
    return this.#jvm.kill()
  }

  async #call<Result>(call: object): Promise<Result> {
    const id = this.#calls++
    this.#jvm.tell(JSON.stringify({ id, ...call }))
    const { result, error } = await until(`${JSON.stringify(call)} is answered`, () => this.#answerTo(id), 90_000)
    if (error !== undefined) throw new Error(error)
    return result as Result
  }

  #answerTo(id: number) {
    if (!this.#jvm.running) throw new Error(`the JVM has ended:\n${this.#jvm.errors.join('\n')}`)
    for (const line of this.#jvm.lines.slice(this.#answers.size)) {
      const response = JSON.parse(line) as { id: number; result: unknown }
      this.#answers.set(response.id, response)
    }
    return this.#answers.get(id)
  }
}
