import { entryOf, LruMap } from '@gregor/base'
import type { Schema } from '@gregor/data'

const CACHED_SCHEMAS = 1000

/** Returns the same object for equal schemas, because converters compile and register each object once. */
export class SharedSchemas {
  readonly #schemas = new LruMap<Schema>(CACHED_SCHEMAS)

  of(schema: Schema): Schema {
    const id = JSON.stringify(schema, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value))
    return entryOf(this.#schemas, id, () => schema)
  }
}
