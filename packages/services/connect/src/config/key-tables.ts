import { groupBy } from '@gregor/base'
import { plugins } from '../connectors/catalog.ts'
import { converterKeys } from '../converters/keys.ts'
import type { ConfigKey, Plugin } from '../kit/index.ts'
import { predicateFamily, transformFamily } from '../transforms/catalog.ts'
import { transformKeys } from '../transforms/keys.ts'
import { commonKeys } from './common-keys.ts'

/** A section of the reference page. */
export interface KeyTable {
  readonly title: string
  readonly doc: string
  readonly keys: readonly ConfigKey[]
}

const unique = (keys: readonly ConfigKey[]): ConfigKey[] => [...new Map(keys.map((key) => [key.name, key])).values()]

export function keyTables(): KeyTable[] {
  const [source, sink] = (['source', 'sink'] as const).map(
    (type) => ({ name: type, type, doc: '', keys: [] }) as unknown as Plugin
  ) as [Plugin, Plugin]
  const [ofSource, ofSink] = [source, sink].map((plugin) => Object.values(commonKeys(plugin)).flat()) as [
    ConfigKey[],
    ConfigKey[]
  ]
  const isShared = ({ name }: ConfigKey): boolean =>
    [ofSource, ofSink].every((keys) => keys.some((key) => key.name === name))
  return [
    {
      title: 'All connectors',
      doc: 'Under a class name, `errors.deadletterqueue.context.headers.enable` is false by default.',
      keys: ofSink.filter(isShared)
    },
    { title: 'All sources', doc: '', keys: ofSource.filter((key) => !isShared(key)) },
    { title: 'All sinks', doc: '', keys: ofSink.filter((key) => !isShared(key)) },
    ...plugins.map(({ name, doc, keys }) => ({ title: name, doc, keys })),
    ...converterTables(sink),
    ...transformTables()
  ]
}

function converterTables(sink: Plugin): KeyTable[] {
  const doc =
    "The default is `json` for a source and `auto` for a sink. If the connector is selected by its class name, the default is Kafka's `JsonConverter` with schemas."
  const choosing = converterKeys(sink, new Map()).map((key) => ({ ...key, default: '' }))
  const ofKinds = ['json', 'string', 'avro', 'protobuf', 'json-schema'].map((kind) => ({
    title: `Converter ${kind}`,
    doc: 'The same keys exist under `key.converter`. These defaults apply if you select the converter by its short name. If you use its class name, the original defaults apply, except those that would replace a null.',
    keys: converterKeys(sink, new Map([['value.converter', kind]])).filter(({ name }) =>
      name.startsWith('value.converter.')
    )
  }))
  return [{ title: 'Converters', doc, keys: choosing }, ...ofKinds]
}

function transformTables(): KeyTable[] {
  const families = [transformFamily, predicateFamily]
  const keysIn = (listKey: string, keys: typeof transformFamily.keys): ConfigKey[] =>
    keys.map((key) => ({ ...key, name: `${listKey}.ALIAS.${key.name}`, group: '' }))
  const shared = [...transformKeys(new Map()), ...families.flatMap(({ listKey, keys }) => keysIn(listKey, keys))]
  const ofClasses = families.flatMap(({ listKey, definitions }) =>
    Array.from(
      groupBy([...definitions], ({ className }) => className.split('.').at(-1)!.split('$')[0]!),
      ([title, variants]) => ({
        title,
        doc: `Set \`${listKey}.ALIAS.type\` to ${variants.map(({ className }) => `\`${className}\``).join(' or ')}.`,
        keys: unique(variants.flatMap(({ keys }) => keysIn(listKey, keys)))
      })
    )
  )
  return [{ title: 'Transforms and predicates', doc: '', keys: shared }, ...ofClasses]
}
