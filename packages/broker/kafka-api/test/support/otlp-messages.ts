import protobuf, { type Writer } from 'protobufjs/minimal.js'

/** A metric as a client would push it. */
export interface Told {
  readonly name: string
  readonly value: number
  readonly kind: 'gauge' | 'sum'
  readonly delta?: boolean
  readonly whole?: boolean
  readonly attributes?: Readonly<Record<string, string>>
}

const nested = (writer: Writer, field: number, write: (inner: Writer) => void): void => {
  const inner = protobuf.Writer.create()
  write(inner)
  writer.uint32((field << 3) | 2).bytes(inner.finish())
}

function writeAttributes(writer: Writer, field: number, attributes: Readonly<Record<string, string>>): void {
  for (const [key, value] of Object.entries(attributes)) {
    nested(writer, field, (pair) => {
      pair.uint32((1 << 3) | 2).string(key)
      nested(pair, 2, (any) => any.uint32((1 << 3) | 2).string(value))
    })
  }
}

/** Encodes OTLP MetricsData the way KIP-714 clients push it. */
export function metricsData(metrics: readonly Told[], resource: Readonly<Record<string, string>> = {}): Buffer {
  const data = protobuf.Writer.create()
  nested(data, 1, (resourceMetrics) => {
    nested(resourceMetrics, 1, (inner) => writeAttributes(inner, 1, resource))
    nested(resourceMetrics, 2, (scope) => {
      for (const { name, value, kind, delta = true, whole = false, attributes = {} } of metrics) {
        nested(scope, 2, (metric) => {
          metric.uint32((1 << 3) | 2).string(name)
          nested(metric, kind === 'gauge' ? 5 : 7, (points) => {
            nested(points, 1, (point) => {
              // The timestamp comes first and is ignored.
              point.uint32((3 << 3) | 1).fixed64(1_700_000_000)
              if (whole) point.uint32((6 << 3) | 1).sfixed64(value)
              else point.uint32((4 << 3) | 1).double(value)
              writeAttributes(point, 7, attributes)
            })
            if (kind === 'sum')
              points
                .uint32(2 << 3)
                .int32(delta ? 1 : 2)
                .uint32(3 << 3)
                .bool(true)
          })
        })
      }
    })
  })
  return Buffer.from(data.finish())
}
