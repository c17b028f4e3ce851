import { errors } from '../errors.ts'

/** The next offset to read, by partition. */
export type Offsets = ReadonlyMap<number, number>

/**
 * The position of a stream, such as `0:12,1:7`. If the stream belongs to a group, the id has the suffix
 * `@member.group`, which allows any broker to commit the position.
 */
export interface EventId {
  readonly offsets: Offsets
  readonly member?: { readonly id: string; readonly group: string } | undefined
}

const form = /^(\d{1,9}:\d{1,15}(?:,\d{1,9}:\d{1,15})*)(?:@([\w-]{1,64})\.([\w-]{1,20000}))?$/

export const isEventId = (text: string): boolean => form.test(text)

export function eventIdText({ offsets, member }: EventId): string {
  const text = Array.from(offsets, ([partition, offset]) => `${partition}:${offset}`).join(',')
  return member === undefined ? text : `${text}@${member.id}.${Buffer.from(member.group).toString('base64url')}`
}

export function parseEventId(text: string, what: string): EventId {
  const [, pairs, id, group = ''] = form.exec(text) ?? []
  if (pairs === undefined)
    throw errors.malformed(`${what} must be the id of an event: partitions with their next offsets, as in 0:12,1:7.`)
  return {
    offsets: new Map(pairs.split(',').map((pair) => pair.split(':').map(Number) as [number, number])),
    member: id === undefined ? undefined : { id, group: Buffer.from(group, 'base64url').toString() }
  }
}
