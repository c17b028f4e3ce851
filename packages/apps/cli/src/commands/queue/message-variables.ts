import { isUtf8 } from 'node:buffer'
import { headersJson } from '@gregor/admin/queues'
import type { Delivery } from '@gregor/client'

/** The size of the environment is limited, and a large record must not prevent the command from starting. */
const BYTES_MAX = 32 << 10

/** A worker started by another worker's command must not pass these variables on to its own commands. */
export const isMessageVariable = (name: string): boolean => /^GREGOR_(?:KEY|KEY_BASE64|HEADERS|HEADER_.*)$/.test(name)

export function messageVariables(group: string, delivery: Delivery): Record<string, string> {
  const { topic, partition, offset, timestamp, deliveryCount } = delivery
  return {
    GREGOR_GROUP: group,
    GREGOR_TOPIC: topic,
    GREGOR_PARTITION: String(partition),
    GREGOR_OFFSET: String(offset),
    GREGOR_TIMESTAMP: String(timestamp),
    GREGOR_TRY: String(deliveryCount),
    ...keyVariables(delivery),
    ...headerVariables(delivery)
  }
}

/** Names the parts of a message that are too large for its variables. */
export const omittedParts = ({ key }: Delivery, variables: Readonly<Record<string, string>>): string[] => [
  ...((key?.length ?? 0) > BYTES_MAX ? ['its key'] : []),
  ...('GREGOR_HEADERS' in variables ? [] : ['its headers'])
]

function keyVariables({ key }: Delivery): Record<string, string> {
  if (key === null || key.length > BYTES_MAX) return {}
  return isText(key) ? { GREGOR_KEY: key.toString() } : { GREGOR_KEY_BASE64: key.toString('base64') }
}

function headerVariables({ headers }: Delivery): Record<string, string> {
  const all = JSON.stringify(headersJson(headers))
  if (Buffer.byteLength(all) > BYTES_MAX) return {}
  const variables: Record<string, string> = { GREGOR_HEADERS: all }
  for (const { key, value } of headers)
    if (value !== null && isText(value))
      variables[`GREGOR_HEADER_${key.replaceAll(/\W/g, '_').toUpperCase()}`] = value.toString()
  return variables
}

/** A NUL byte would truncate the environment variable. */
const isText = (bytes: Buffer): boolean => isUtf8(bytes) && !bytes.includes(0)
