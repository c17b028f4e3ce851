import { fileURLToPath } from 'node:url'
import type { Random } from '@gregor/base'
import { jvmOptions, kafka44Directory, type KafkaVersion } from './java.ts'
import { kafkaScript } from './kafka-tools.ts'
import { type Program, startProgram } from '../program.ts'
import { until } from '../until.ts'

interface Field {
  readonly name: string
  readonly type: string
  readonly versions?: string
  readonly taggedVersions?: string
  readonly nullableVersions?: string
  readonly fields?: readonly Field[]
}

/** A message schema from Kafka's jars. */
export interface Schema {
  readonly name: string
  readonly apiKey: number
  readonly validVersions: string
  readonly fields: readonly Field[]
  readonly commonStructs?: readonly Field[]
}

/** A message in the format of Kafka's JSON converters. */
export type Fields = Record<string, unknown>

/** Runs test/interop/java/server/Formats.java with the jars of one version of Kafka. */
export class KafkaFormats {
  readonly #jvm: Program
  #sent = 0

  constructor(version: KafkaVersion) {
    const home = version === '4.3' ? [] : [`KAFKA_HOME=${kafka44Directory}`]
    const source = fileURLToPath(new URL('../../interop/java/server/Formats.java', import.meta.url))
    this.#jvm = startProgram('env', [...home, kafkaScript, 'run', ...jvmOptions, '-Dlog4j2.level=off', source])
  }

  async call<Result>(...command: readonly unknown[]): Promise<Result> {
    const turn = this.#sent++
    this.#jvm.tell(JSON.stringify(command))
    const line = await until('Kafka responds', () => this.#jvm.lines[turn] ?? !this.#jvm.running, 240_000)
    if (typeof line !== 'string') throw new Error(this.#jvm.errors.join('\n'))
    return JSON.parse(line) as Result
  }

  /** Finds the jar that contains the given class, and returns the schemas in that jar. */
  async schemas(className: string): Promise<Schema[]> {
    const texts = await this.call<string[]>('schemas', className)
    return texts.map((text) => JSON.parse(text.replaceAll(/^\s*\/\/.*$/gm, '')) as Schema)
  }

  async write(className: string, version: number, fields: Fields): Promise<Buffer> {
    return Buffer.from(await this.call<string>('write', className, version, fields), 'hex')
  }

  read(className: string, version: number, bytes: Buffer): Promise<Fields> {
    return this.call('read', className, version, bytes.toString('hex'))
  }

  close(): Promise<void> {
    return this.#jvm.kill()
  }
}

function isIn(range: string | undefined, version: number): boolean {
  if (range === undefined) return false
  const [first, last] = range.split(/[-+]/)
  return version >= Number(first) && (last === '' || version <= Number(last ?? first))
}

export const versionsOf = ({ validVersions }: Schema): number[] =>
  Array.from({ length: 20 }, (_, version) => version).filter((version) => isIn(validVersions, version))

/**
 * Returns random values for all fields of a message version. Lists of numbers are in ascending order, like Kafka's
 * partition lists.
 */
export function randomFields(schema: Schema, version: number, random: Random): Fields {
  const structOf = (fields: readonly Field[]): Fields =>
    Object.fromEntries(
      fields
        .filter((field) => isIn(field.versions ?? field.taggedVersions, version))
        .map((field) => [
          field.name[0]!.toLowerCase() + field.name.slice(1),
          isIn(field.nullableVersions, version) && random.int(2) === 0 ? null : valueOf(field.type, field)
        ])
    )
  const valueOf = (type: string, field: Field): unknown => {
    const length = 1 + random.int(3)
    if (type === '[]int32') return Array.from({ length }, (_, index) => 100 * index + random.int(100))
    if (type.startsWith('[]')) return Array.from({ length }, () => valueOf(type.slice(2), field))
    const scalars: Record<string, unknown> = {
      bool: length === 1,
      int8: length,
      int16: random.int(2 ** 15),
      uint16: random.int(2 ** 16),
      int32: random.int(2 ** 31),
      int64: random.int(2 ** 31) * 2 ** 20,
      float64: random.int(1000) + 0.5,
      string: `ü-${random.int(2 ** 31)}`.repeat(length ** 3),
      uuid: Buffer.from(random.bytes(16)).toString('base64url'),
      bytes: Buffer.from(random.bytes(length)).toString('base64')
    }
    return scalars[type] ?? structOf(field.fields ?? schema.commonStructs!.find(({ name }) => name === type)!.fields!)
  }
  return structOf(schema.fields)
}
