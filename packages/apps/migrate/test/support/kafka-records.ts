// Hand-written encoders for the records in Apache Kafka's metadata log. They follow Kafka's schemas.
import { Writer } from '@gregor/protocol'

type Write = (writer: Writer) => void

const uuidOf = (seed: string): string => Buffer.from(seed.padEnd(16, '.')).subarray(0, 16).toString('base64url')
export const topicIdOf = uuidOf

export function record(
  key: number,
  version: number,
  write: Write = () => {},
  tags: Record<number, Write> = {}
): Buffer {
  const writer = new Writer()
  for (const value of [1, key, version]) writer.uvarint(value)
  write(writer)
  writer.uvarint(Object.keys(tags).length)
  for (const [tag, field] of Object.entries(tags)) {
    const start = writer.beginTaggedField(Number(tag))
    field(writer)
    writer.finishTaggedField(start)
  }
  return writer.toBuffer()
}

const ids =
  (values: readonly number[]): Write =>
  (writer) => {
    writer.compactArrayCount(values.length)
    for (const value of values) writer.int32(value)
  }

export const broker = (id: number): Buffer =>
  record(0, 3, (writer) => {
    writer.int32(id)
    writer.bool(false)
    writer.uuid(uuidOf(`run-${id}`))
    writer.int64(10 + id)
    writer.compactArrayCount(0)
    writer.compactArrayCount(0)
    writer.compactNullableString(`rack-${id}`)
    writer.bool(false)
    writer.bool(false)
  })

export const brokerChange = (id: number, change: 'fenced' | 'shutting down'): Buffer =>
  record(
    17,
    1,
    (writer) => {
      writer.int32(id)
      writer.int64(10 + id)
    },
    { [change === 'fenced' ? 0 : 1]: (writer: Writer) => writer.int8(1) }
  )

export const topic = (name: string): Buffer =>
  record(2, 0, (writer) => {
    writer.compactString(name)
    writer.uuid(uuidOf(name))
  })

export const removeTopic = (name: string): Buffer => record(9, 0, (writer) => writer.uuid(uuidOf(name)))

interface State {
  readonly isr?: readonly number[]
  readonly leader?: number
  readonly elr?: readonly number[]
  readonly lastKnownElr?: readonly number[]
  readonly adding?: readonly number[]
  readonly removing?: readonly number[]
}

/** A partition record with leader epoch 5 and partition epoch 7, for partition 0 unless `index` is given. */
export function partition(name: string, replicas: readonly number[], state: State & { index?: number } = {}): Buffer {
  const { isr = replicas, leader = isr[0] ?? -1, elr = [], lastKnownElr = [], adding = [], removing = [] } = state
  const write: Write = (writer) => {
    writer.int32(state.index ?? 0)
    writer.uuid(uuidOf(name))
    for (const list of [replicas, isr, removing, adding]) ids(list)(writer)
    for (const value of [leader, 5, 7]) writer.int32(value)
    writer.compactArrayCount(0)
  }
  return record(3, 2, write, { 1: ids(elr), 2: ids(lastKnownElr) })
}

export function partitionChange(name: string, { isr, leader, elr }: State): Buffer {
  const write: Write = (writer) => {
    writer.int32(0)
    writer.uuid(uuidOf(name))
  }
  return record(5, 2, write, {
    ...(isr && { 0: ids(isr) }),
    ...(leader !== undefined && { 1: (writer: Writer) => writer.int32(leader) }),
    ...(elr && { 6: ids(elr) })
  })
}

export const clearElr = (name: string): Buffer => record(28, 0, (writer) => writer.compactString(name))

export const config = (type: number, name: string, key: string, value: string | null): Buffer =>
  record(4, 0, (writer) => {
    writer.int8(type)
    for (const text of [name, key, value]) writer.compactNullableString(text)
  })

export const feature = (name: string, level: number): Buffer =>
  record(12, 0, (writer) => {
    writer.compactString(name)
    writer.int16(level)
  })

export const producerIds = (next: number): Buffer =>
  record(15, 0, (writer) => {
    writer.int32(1)
    writer.int64(11)
    writer.int64(next)
  })

export const acl = (user: string, host = '*'): Buffer =>
  record(18, 0, (writer) => {
    writer.uuid(uuidOf(user))
    writer.int8(2)
    writer.compactString('orders')
    writer.int8(3)
    writer.compactString(`User:${user}`)
    writer.compactString(host)
    writer.int8(3)
    writer.int8(3)
  })

export const removeAcl = (user: string): Buffer => record(19, 0, (writer) => writer.uuid(uuidOf(user)))

export const credential = (user: string): Buffer =>
  record(11, 0, (writer) => {
    writer.compactString(user)
    writer.int8(1)
    for (const text of ['salt', 'stored', 'server']) writer.compactBytes(Buffer.from(text))
    writer.int32(4096)
  })

export const quota = (user: string | null, limit: number | undefined): Buffer =>
  record(14, 0, (writer) => {
    writer.compactArrayCount(1)
    writer.compactString('user')
    writer.compactNullableString(user)
    writer.uvarint(0)
    writer.compactString('producer_byte_rate')
    writer.float64(limit ?? 0)
    writer.bool(limit === undefined)
  })

export const token = (id: string): Buffer =>
  record(10, 0, (writer) => {
    writer.compactString('User:owner')
    writer.compactString('User:requester')
    writer.compactArrayCount(1)
    writer.compactString('User:renewer')
    for (const ms of [1, 3, 2]) writer.int64(ms)
    writer.compactString(id)
  })

/** The value of a voters control record for a dynamic quorum, given the voters' ports. */
export function voters(ports: Readonly<Record<number, number>>): Buffer {
  const writer = new Writer()
  writer.int16(0)
  writer.compactArrayCount(Object.keys(ports).length)
  for (const [id, port] of Object.entries(ports)) {
    writer.int32(Number(id))
    writer.uuid(uuidOf(id))
    writer.compactArrayCount(1)
    writer.compactString('CONTROLLER')
    writer.compactString('127.0.0.1')
    writer.uint16(port)
    writer.raw(Buffer.from([0, 0, 0, 0, 1, 0, 0]))
  }
  writer.uvarint(0)
  return writer.toBuffer()
}
