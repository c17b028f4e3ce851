import type { ProducerRecord } from '@gregor/client'
import type { KafkaRecord } from '@gregor/protocol'
import { type DeadLetter, headerText } from './letters.ts'

const groupHeader = '__dlq.redriven.group'
const offsetHeader = '__dlq.redriven.offset'

/**
 * Returns the record that marks one dead letter as resent while earlier dead letters are still pending. The marker is
 * appended to the dead letter's own partition, so retention never deletes the marker before the dead letter.
 */
export function redriveMarker({ group, place }: DeadLetter, timestamp: number): ProducerRecord {
  const headers = [
    { key: groupHeader, value: Buffer.from(group) },
    { key: offsetHeader, value: Buffer.from(String(place.offset)) }
  ]
  return { topic: place.topic, partition: place.partition, timestamp, key: null, value: null, headers }
}

/**
 * Returns the dead letter offset stored in a marker record, or undefined if the record is not one of this group's
 * markers.
 */
export const markedOffset = (group: string, record: KafkaRecord): number | undefined =>
  headerText(record, groupHeader) === group ? Number(headerText(record, offsetHeader)) : undefined
