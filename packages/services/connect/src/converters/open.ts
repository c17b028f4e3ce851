import type { Config } from '../kit/index.ts'
import { type Converter, type Part, tombstone } from './converter.ts'
import { formatDetector } from './detect.ts'
import { jsonConverter } from './json/converter.ts'
import { converterKindOf } from './keys.ts'
import { bytesConverter, stringConverter } from './simple.ts'

export type { Converter }

/** `call` reaches the handlers in `registry-handlers.ts`. */
export function openConverter(
  config: Config,
  part: Part,
  _call: (method: string, input?: unknown) => Promise<unknown>
): Converter {
  const key = `${part}.converter`
  const kind = converterKindOf(config.string(key))
  if (kind === 'string') return stringConverter
  if (kind === 'bytes') return bytesConverter
  if (kind === 'json')
    return jsonConverter({
      hasSchemas: config.boolean(`${key}.schemas.enable`),
      hasNumericDecimals: config.optional(`${key}.decimal.format`) === 'NUMERIC',
      replacesNull: config.boolean(`${key}.replace.null.with.default`),
      schemaContent: config.optional(`${key}.schema.content`)
    })
  const detect = formatDetector()
  return { ...bytesConverter, decode: (topic, bytes) => (bytes === null ? tombstone : detect(topic, bytes)) }
}
