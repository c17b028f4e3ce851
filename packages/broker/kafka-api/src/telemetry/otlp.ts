import protobuf, { type Reader } from 'protobufjs/minimal.js'

export interface MetricSample {
  /** The client's dotted name for the metric. */
  readonly name: string
  readonly help: string
  readonly type: 'counter' | 'gauge'
  /** True if the value is a delta since the last push, instead of a total since the client started. */
  readonly delta: boolean
  readonly value: number
  readonly attributes: ReadonlyMap<string, string>
}

/** Reads a field of a message. Returns false if the field is not needed. */
type ReadField = (field: number, reader: Reader) => boolean

/** The value that means "delta" in OTLP's AggregationTemporality enum. */
const DELTA = 1

/**
 * Reads the gauges and sums of OTLP MetricsData, the format of KIP-714. Histograms are skipped because no Kafka client
 * sends them. Throws an Error when the bytes are malformed.
 */
export function decodeMetricsData(bytes: Uint8Array): MetricSample[] {
  const samples: MetricSample[] = []
  const reader = protobuf.Reader.create(bytes)
  readMessage(reader, reader.len, (field) => {
    if (field !== 1) return false
    readResource(reader, samples)
    return true
  })
  return samples
}

function readMessage(reader: Reader, end: number, read: ReadField): void {
  while (reader.pos < end) {
    const tag = reader.uint32()
    if (!read(tag >>> 3, reader)) reader.skipType(tag & 7)
  }
  if (reader.pos !== end) throw new RangeError(`a field ends at ${reader.pos}, but its message ends at ${end}`)
}

function readNested(reader: Reader, read: ReadField): void {
  const length = reader.uint32()
  const end = reader.pos + length
  if (end > reader.len) throw new RangeError(`a message of ${length} bytes extends past the end of its buffer`)
  readMessage(reader, end, read)
}

/** Reads a ResourceMetrics message, which holds metrics and the client's attributes. */
function readResource(reader: Reader, samples: MetricSample[]): void {
  const attributes = new Map<string, string>()
  readNested(reader, (field) => {
    if (field === 1) readNested(reader, (inner) => inner === 1 && readAttribute(reader, attributes))
    else if (field === 2) readNested(reader, (inner) => inner === 2 && readMetric(reader, attributes, samples))
    else return false
    return true
  })
}

function readAttribute(reader: Reader, attributes: Map<string, string>): true {
  let key = ''
  let value = ''
  readNested(reader, (field) => {
    if (field === 1) key = reader.string()
    else if (field === 2) {
      readNested(reader, (kind) => {
        const text = readAnyValue(reader, kind)
        value = text ?? value
        return text !== undefined
      })
    } else return false
    return true
  })
  attributes.set(key, value)
  return true
}

/** Reads an AnyValue that is a string, boolean or number. Returns undefined for lists and other types. */
function readAnyValue(reader: Reader, kind: number): string | undefined {
  switch (kind) {
    case 1:
      return reader.string()
    case 2:
      return String(reader.bool())
    case 3:
      return String(toNumber(reader.int64()))
    case 4:
      return String(reader.double())
    default:
      return undefined
  }
}

interface Point {
  value: number
  readonly attributes: Map<string, string>
}

/** Reads a Metric message. Its name may come after its data points. */
function readMetric(reader: Reader, resource: ReadonlyMap<string, string>, samples: MetricSample[]): true {
  let name = ''
  let help = ''
  let delta = false
  let monotonic = false
  const points: Point[] = []
  readNested(reader, (field) => {
    if (field === 1) name = reader.string()
    else if (field === 2) help = reader.string()
    else if (field === 5 || field === 7) {
      readNested(reader, (part) => {
        if (part === 1) points.push(readPoint(reader))
        else if (part === 2 && field === 7) delta = reader.int32() === DELTA
        else if (part === 3 && field === 7) monotonic = reader.bool()
        else return false
        return true
      })
    } else return false
    return true
  })
  for (const { value, attributes } of points) {
    const type = monotonic ? 'counter' : 'gauge'
    samples.push({ name, help, type, delta, value, attributes: new Map([...resource, ...attributes]) })
  }
  return true
}

function readPoint(reader: Reader): Point {
  const point: Point = { value: 0, attributes: new Map() }
  readNested(reader, (field) => {
    if (field === 4) point.value = reader.double()
    else if (field === 6) point.value = toNumber(reader.sfixed64())
    else return field === 7 && readAttribute(reader, point.attributes)
    return true
  })
  return point
}

/** protobufjs returns 64-bit integers as Long objects if the `long` package is installed, and as numbers otherwise. */
function toNumber(value: unknown): number {
  return typeof value === 'number' ? value : (value as { toNumber(): number }).toNumber()
}
