import avsc from 'avsc'
import fc from 'fast-check'

/** A schema and a matching value in Avro's JSON encoding. */
interface Sample {
  readonly schema: unknown
  readonly value: unknown
}

const sample = (schema: unknown, values: fc.Arbitrary<unknown>): fc.Arbitrary<Sample> =>
  values.map((value) => ({ schema, value }))
const latin1 = fc.uint8Array({ minLength: 2, maxLength: 2 }).map((bytes) => Buffer.from(bytes).toString('latin1'))

/** Each type is named after its position, so that two random schemas often have names in common. */
function single(name: string, depth: number): fc.Arbitrary<Sample> {
  const simple = fc.oneof(
    sample('null', fc.constant(null)),
    sample('boolean', fc.boolean()),
    sample('int', fc.integer()),
    sample('long', fc.integer({ min: -(2 ** 50), max: 2 ** 50 })),
    sample(
      'float',
      fc.nat(1000).map((number) => number / 4)
    ),
    sample('double', fc.double({ min: 1e-300, max: 1e300, noNaN: true })),
    sample('string', fc.string({ unit: fc.constantFrom('a', '"', 'ö', '😀') })),
    sample('bytes', latin1),
    sample({ type: 'fixed', name: `${name}F`, size: 2 }, latin1),
    fc
      .shuffledSubarray(['A', 'B', 'C'], { minLength: 1 })
      .map((symbols) => ({ schema: { type: 'enum', name: `${name}E`, symbols }, value: symbols.at(-1) }))
  )
  if (depth === 0) return simple
  return fc.oneof(
    simple,
    samples(`${name}A`, depth - 1).map(({ schema, value }) => ({
      schema: { type: 'array', items: schema },
      value: [value, value]
    })),
    samples(`${name}M`, depth - 1).map(({ schema, value }) => ({
      schema: { type: 'map', values: schema },
      value: { key: value }
    })),
    records(name, depth - 1)
  )
}

function records(name: string, depth: number): fc.Arbitrary<Sample> {
  return fc
    .record({ a: samples(`${name}a`, depth), b: samples(`${name}b`, depth) }, { requiredKeys: [] })
    .map((members) => {
      const entries = Object.entries(members)
      const fields = entries.map(([name, { schema, value }]) => ({
        name,
        type: schema,
        ...(name === 'b' && typeof schema === 'string' && { default: value })
      }))
      return {
        schema: { type: 'record', name, fields },
        value: Object.fromEntries(entries.map(([name, { value }]) => [name, value]))
      }
    })
}

export function samples(name = 'T', depth = 2): fc.Arbitrary<Sample> {
  const one = single(name, depth)
  const union = fc.uniqueArray(one, { minLength: 1, maxLength: 4, selector: branchName }).map((branches) => {
    const last = branches.at(-1)!
    return {
      schema: branches.map(({ schema }) => schema),
      value: last.schema === 'null' ? null : { [branchName(last)]: last.value }
    }
  })
  return fc.oneof(one, union)
}

function branchName({ schema }: Sample): string {
  const { name, type } = schema as { name?: string; type?: string }
  return name ?? type ?? (schema as string)
}

export const avscType = (schema: unknown): avsc.Type => avsc.Type.forSchema(schema as avsc.Schema, { wrapUnions: true })
