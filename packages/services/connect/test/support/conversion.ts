import { ok } from '@gregor/base'
import type { SchemaType } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { inspectSchema } from '@gregor/schemas/engine'
import { converterKeys } from '../../src/converters/keys.ts'
import { type Converter, openConverter } from '../../src/converters/open.ts'
import type { Registration } from '../../src/converters/registry/calls.ts'
import { Config, type Plugin } from '../../src/kit/index.ts'
import { transformKeys } from '../../src/transforms/keys.ts'

export type Given = Readonly<Record<string, string>>

export const pluginNamed = (name: string, type: Plugin['type'] = 'sink'): Plugin => ({
  name,
  type,
  doc: '',
  keys: [],
  load: (): never => {
    throw new Error('not used')
  }
})

export function configWith(given: Given, plugin = pluginNamed('test-sink')): Config {
  const map = new Map(Object.entries(given))
  return new Config(map, [...converterKeys(plugin, map), ...transformKeys(map)])
}

/** Stands in for the broker's handlers. Like the real registry, it rejects invalid schemas. */
export class FakeRegistry {
  readonly schemas: SchemaSource[] = []
  readonly subjects: string[] = []
  callCount = 0
  isDown = false
  readonly #versions = new Map<string, string[]>()

  add(type: SchemaType, text: string): number {
    const source = { type, text, references: [] }
    const facts = inspectSchema(source)
    if (!facts.ok) throw new Error(`${facts.error.message}\n${text}`)
    return this.schemas.push({ ...source, text: facts.value.text })
  }

  readonly call = async (method: string, input: unknown): Promise<unknown> => {
    this.callCount++
    if (this.isDown) throw new Error('The registry is unavailable.')
    if (method === 'connect.schema') return ok(this.schemas[(input as { tag: { id: number } }).tag.id - 1] ?? null)
    const { subject, schemaType, schema } = input as Registration
    if (method === 'connect.versions') return this.#versions.get(subject) ?? []
    this.subjects.push(subject)
    const id = this.add(schemaType, schema)
    this.#versions.set(subject, [...(this.#versions.get(subject) ?? []), this.schemas[id - 1]!.text])
    return id
  }
}

/** Opens a value converter. The keys in `options` are given without the `value.converter.` prefix. */
export function converterOf(name: string, options: Given = {}, registry = new FakeRegistry()): Converter {
  const prefixed = Object.entries(options).map(([key, value]) => [`value.converter.${key}`, value])
  return openConverter(
    configWith({ 'value.converter': name, ...(Object.fromEntries(prefixed) as Given) }),
    'value',
    registry.call
  )
}
