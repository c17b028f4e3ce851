import { isJsonArray, type Json, JsonNumber } from '@gregor/data'
import { kindOf } from '../model.ts'

/**
 * Converts between lossless JSON and the plain values that ajv works with. A double cannot hold every number, so each
 * number is replaced with a unique placeholder number. The placeholder is an integer only if the original is an
 * integer, which is all that ajv needs to know.
 */
export class StandIns {
  readonly #numbers: JsonNumber[] = []
  readonly #plain = new Map<Json, object>()
  readonly #originals = new Map<unknown, Json>()

  plainOf(json: Json): unknown {
    if (json instanceof JsonNumber) return this.#numbers.push(json) - (kindOf(json) === 'integer' ? 1 : 0.5)
    if (typeof json !== 'object' || json === null) return json
    const known = this.#plain.get(json)
    if (known !== undefined) return known
    const plain = isJsonArray(json)
      ? json.map((item) => this.plainOf(item))
      : Object.fromEntries([...json].map(([key, value]) => [key, this.plainOf(value)]))
    this.#plain.set(json, plain)
    this.#originals.set(plain, json)
    return plain
  }

  originalOf(plain: unknown): Json {
    return typeof plain === 'number'
      ? this.#numbers[Math.floor(plain)]!
      : (this.#originals.get(plain) ?? (plain as Json))
  }
}
