import type { Config } from '../kit/index.ts'
import type { Converter, Part } from './converter.ts'
import { jsonConverter } from './json/converter.ts'
import { converterKindOf } from './keys.ts'
import type { Call } from './registry/calls.ts'
import { registryDecoder } from './registry/decoder.ts'
import { registryEncoder } from './registry/encoder.ts'
import { bytesConverter, formatDetector, stringConverter } from './simple.ts'

export type { Converter }

const schemaTypes = { avro: 'AVRO', protobuf: 'PROTOBUF', 'json-schema': 'JSON' } as const

/** Opens a converter from a validated config. `call` invokes the handlers in `runtime/broker-handlers.ts`. */
export function openConverter(config: Config, part: Part, call: Call, printsJson = false): Converter {
  const key = `${part}.converter`
  const isOn = (name: string): boolean => config.boolean(`${key}.${name}`)
  const kind = converterKindOf(config.string(key))!
  if (kind === 'string') return stringConverter
  if (kind === 'bytes') return bytesConverter
  const isNative = config.string(key).toLowerCase() === kind
  const hasNumericDecimals = config.optional(`${key}.decimal.format`) === 'NUMERIC'
  if (kind === 'json')
    return jsonConverter({
      isNullTombstone: isNative,
      hasSchemas: isOn('schemas.enable'),
      hasTextTimes: printsJson && !config.given.has(key) && !isOn('schemas.enable'),
      hasNumericDecimals,
      replacesNull: isOn('replace.null.with.default'),
      schemaContent: config.optional(`${key}.schema.content`)
    })
  const options = {
    part,
    hasNumericDecimals,
    isNative,
    // Transforms are defined on Kafka Connect's types.
    readsFullModel: printsJson && config.list('transforms').length === 0,
    replacesNull: kind !== 'auto' && !isOn('ignore.default.for.nullables'),
    scrubsNames: isOn('scrub.invalid.names'),
    closesObjects: !isOn('object.additional.properties'),
    marksOptional: isOn('optional.for.nullables')
  }
  if (kind === 'auto')
    return { ...bytesConverter, decode: registryDecoder({ ...options, accepts: formatDetector(part) }, call) }
  const registration = {
    strategy: config.string(`${key}.${part}.subject.name.strategy`),
    normalize: isOn('normalize.schemas'),
    mayRegister: isOn('auto.register.schemas')
  }
  return {
    encode: registryEncoder(schemaTypes[kind], { ...options, ...registration }, call),
    decode: registryDecoder({ ...options, accepts: schemaTypes[kind] }, call)
  }
}
