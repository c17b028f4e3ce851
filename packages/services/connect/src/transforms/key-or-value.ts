import type { TypedValue } from '@gregor/data'
import type { ConnectRecord } from '../kit/index.ts'
import type { Definition, Transform } from './definition.ts'

export type PartTransform = Definition<(data: TypedValue, record: ConnectRecord) => TypedValue>

/** After a change of key, these headers hold the other key as it was before any transform. */
const keyHeaders = new Set(['__debezium.oldkey', '__debezium.newkey'])

/** Returns the two classes of a transform that changes either the key or the value. */
export function forKeyAndValue({ className, open, ...rest }: PartTransform): Definition<Transform>[] {
  const forKey: Definition<Transform>['open'] = (config) => {
    const change = open(config)
    const hidesValues = rest.hidesValues?.(config)
    return (record) => {
      const { schema, value } = change({ schema: record.keySchema, value: record.key }, record)
      const headers = hidesValues && record.headers?.filter(({ key }) => !keyHeaders.has(key))
      return { ...record, keySchema: schema, key: value, ...(headers && { headers }) }
    }
  }
  const forValue: typeof forKey = (config, keyFields) => {
    const change = open(config, keyFields)
    return (record) => {
      const { schema, value } = change({ schema: record.valueSchema, value: record.value }, record)
      return { ...record, valueSchema: schema, value }
    }
  }
  return [
    { ...rest, className: `${className}$Key`, open: forKey },
    { ...rest, className: `${className}$Value`, open: forValue }
  ]
}
