import { ZERO_TOPIC_ID } from '@gregor/base'
import type { Field, ScalarType } from '../../../../shared/protocol/src/schema/schema.ts'
import { parseVersions, type Versions } from '../../../../shared/protocol/src/schema/versions.ts'
import { batchOf } from './records.ts'

export type Message = Readonly<Record<string, unknown>>

/** These fields need specific values. Otherwise a request would fail the initial checks. */
const given: Readonly<Record<string, unknown>> = {
  acks: 1,
  clientSoftwareName: 'test',
  clientSoftwareVersion: '1',
  host: '*',
  operation: 3,
  patternType: 3,
  patternTypeFilter: 3,
  permissionType: 3,
  principal: 'User:a',
  principalType: 'User',
  protocolName: 'range',
  protocolType: 'consumer',
  replicaId: -1,
  resourcePatternType: 3,
  resourceType: 2,
  resourceTypeFilter: 2,
  timeoutMs: 1,
  value: '1'
}

/**
 * Builds a message that sets every field of the schema in the given version. Each array has one element, and every
 * topic is `flights`. Many of these requests are invalid, so even a correct handler rejects them.
 */
export function sampleMessage(fields: readonly Field[], version: number, topicId: string): Message {
  const has = (versions: Versions | undefined): boolean => {
    if (versions === undefined) return false
    const { min, max } = parseVersions(versions)
    return version >= min && version <= max
  }
  const valueOf = ({ name, type, options }: Field): unknown => {
    if (name in given) return given[name]
    switch (type.kind) {
      case 'struct':
        return sampleMessage(type.struct.fields, version, topicId)
      case 'array':
        return [
          typeof type.element === 'string'
            ? scalarOf(name, type.element, topicId)
            : sampleMessage(type.element.fields, version, topicId)
        ]
      case 'scalar':
        if (options.default !== undefined) return options.default
        return has(options.nullable) && type.scalar !== 'records' ? null : scalarOf(name, type.scalar, topicId)
    }
  }
  return Object.fromEntries(fields.filter(({ versions }) => has(versions)).map((field) => [field.name, valueOf(field)]))
}

function scalarOf(name: string, type: ScalarType, topicId: string): unknown {
  switch (type) {
    case 'bool':
      return false
    case 'string':
      return /^(?:name|topic)/.test(name) ? 'flights' : 'a'
    case 'uuid':
      return name === 'topicId' ? topicId : ZERO_TOPIC_ID
    case 'records':
      return batchOf(['a'])
    case 'bytes':
      return Buffer.alloc(0)
    default:
      return 0
  }
}
