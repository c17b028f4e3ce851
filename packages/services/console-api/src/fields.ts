import { HttpError, type HttpRequest } from '@gregor/http'

/** Kafka's strings have a length of 16 bits. */
const TEXT_BYTES_MAX = 32_767

/** The fields of a JSON object that a client sent. Each getter fails with 400 when its field is not as expected. */
export class Fields {
  readonly #values: Readonly<Record<string, unknown>>

  static async of(request: Pick<HttpRequest, 'json'>, bytesMax?: number): Promise<Fields> {
    return new Fields(await request.json(bytesMax), 'The body')
  }

  static ofQuery({ query }: Pick<HttpRequest, 'query'>): Fields {
    return new Fields(Object.fromEntries(query), 'The query')
  }

  constructor(value: unknown, name: string) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) throw expected(name, 'a JSON object')
    this.#values = value as Record<string, unknown>
  }

  /** Null counts as absent. */
  has(name: string): boolean {
    return this.#values[name] != null
  }

  text(name: string, bytesMax = TEXT_BYTES_MAX): string {
    const value = this.#values[name]
    if (typeof value !== 'string' || value === '') throw expected(name, 'a text that is not empty')
    if (Buffer.byteLength(value) > bytesMax) throw expected(name, `at most ${bytesMax} bytes long`)
    return value
  }

  /** Of any length; empty when absent. */
  anyText(name: string): string {
    const value = this.#values[name] ?? ''
    if (typeof value !== 'string') throw expected(name, 'a text')
    return value
  }

  /** A number, or its digits as text. By default one that fits a partition or a broker id. */
  integer(name: string, { min = 0, max = 2 ** 31 - 1 } = {}): number {
    const given = this.#values[name]
    const value = typeof given === 'string' && /^[-+]?\d+$/.test(given) ? Number(given) : given
    if (typeof value !== 'number' || !Number.isInteger(value)) throw expected(name, 'a whole number')
    if (value < min) throw expected(name, `at least ${min}`)
    if (value > max) throw expected(name, `at most ${max}`)
    return value
  }

  offset(name: string): number {
    return this.integer(name, { max: Number.MAX_SAFE_INTEGER })
  }

  /** False when absent. */
  flag(name: string): boolean {
    const value = this.#values[name] ?? false
    if (typeof value !== 'boolean') throw expected(name, 'true or false')
    return value
  }

  oneOf<const Choice extends string>(name: string, choices: readonly Choice[]): Choice {
    const choice = choices.find((known) => known === this.#values[name])
    if (choice === undefined) throw expected(name, `one of ${choices.join(', ')}`)
    return choice
  }

  object(name: string): Fields {
    return new Fields(this.#values[name], name)
  }

  /** None when absent. */
  objects(name: string): Fields[] {
    const value = this.#values[name] ?? []
    if (!Array.isArray(value)) throw expected(name, 'a list')
    return value.map((item) => new Fields(item, `Each item of ${name}`))
  }
}

const expected = (name: string, what: string): HttpError => new HttpError(400, `${name} must be ${what}.`)
