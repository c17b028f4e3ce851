import type { Cluster } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { LinkPorts, RegistryItem } from '../ports.ts'
import { schemasTopic } from './select-topics.ts'
import { REGISTRY_REQUESTS_MAX, SourceRegistry, versionKey } from './source-registry.ts'
import { type Comparison, forEachConcurrently, locally, type Problem, type Round, someOf, type Task } from './task.ts'

/** The maximum number of known configs to re-read per round, because each config requires a separate request. */
const CONFIGS_PER_ROUND = 50
/** The items of one import must fit in one batch of `_schemas`. */
const IMPORT_LENGTH = 512 * 1024
/**
 * Everything is imported again after this many rounds, in case an operator has deleted something from the local
 * registry.
 */
const ROUNDS_REMEMBERED = 12

/** Polls a registry that does not store its schemas in a readable topic, and imports them with the same ids. */
export class SchemaCopier implements Task {
  readonly intervalMs = 5000
  readonly #ports: LinkPorts
  /** The JSON of each item that this registry has accepted. */
  readonly #imported = new Map<string, string>()
  /** The subjects whose configs have been read, least recently read first. */
  readonly #configs = new Map<string, RegistryItem>()
  #versions = new Map<string, RegistryItem['fields']>()
  #differences: readonly Problem[] = []
  #rounds = 0

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  isNeeded = (link: Link): boolean =>
    link.state === 'running' &&
    (typeof link.schemas === 'object' || (link.schemas === 'none' && link.isRegistryTaken === true))

  differences = (): readonly Problem[] => this.#differences

  async compare({ link }: Comparison): Promise<Problem[]> {
    const { registries } = this.#ports
    if (typeof link.schemas !== 'object' || registries === undefined) return []
    const source = new SourceRegistry(registries, link, link.schemas.registryUrl)
    const items = Array.from((await source.versions()).values(), versionItem)
    const readConfig = async (subject: string): Promise<void> =>
      void items.push({ kind: 'config', subject, fields: await source.config(subject) })
    await forEachConcurrently(new Set(['', ...items.map(({ subject }) => subject)]), readConfig, REGISTRY_REQUESTS_MAX)
    const missing = await locally('read its schemas', registries.missingItems(items))
    if (missing.length === 0) return []
    const message = `This cluster's registry lacks ${someOf(missing.toSorted())}, as the source has it.`
    return [
      { code: 'schemas-differ', message, nextStep: 'A running link imports schemas and configs within a minute.' }
    ]
  }

  async run({ link, source: { cluster }, finalTopics }: Round): Promise<Problem[]> {
    if (link.schemas === 'none') this.#differences = (await this.#lacksSchemasTopic(cluster)) ? [registryTaken] : []
    const { registries } = this.#ports
    if (typeof link.schemas !== 'object' || registries === undefined) return []
    const source = new SourceRegistry(registries, link, link.schemas.registryUrl)
    const versions = await source.versions()
    // A version that was deleted permanently at the source is only soft-deleted, because copied records may use its id.
    const gone = [...this.#versions.values()].filter((fields) => !versions.has(versionKey(fields)))
    const items = [...versions.values(), ...gone.map((fields) => ({ ...fields, deleted: true }))].map(versionItem)
    if (++this.#rounds % ROUNDS_REMEMBERED === 0 || finalTopics !== undefined) this.#imported.clear()
    const conflicts = await this.#import(items)
    this.#versions = versions
    await this.#readConfigs(source, new Set(['', ...items.map(({ subject }) => subject)]), finalTopics === undefined)
    conflicts.push(...(await this.#import([...this.#configs.values()])))
    this.#differences = notCopied(conflicts)
    return []
  }

  /** Another link from the same source may mirror the topic. */
  async #lacksSchemasTopic(source: Cluster): Promise<boolean> {
    const [topic] = (await source.metadata([schemasTopic])).topics
    return topic?.errorCode === ErrorCode.NONE && topic.topicId !== this.#ports.image.topicByName(schemasTopic)?.id
  }

  async #readConfigs(source: SourceRegistry, subjects: ReadonlySet<string>, rotates: boolean): Promise<void> {
    for (const subject of this.#configs.keys()) if (!subjects.has(subject)) this.#configs.delete(subject)
    const unread = [...subjects].filter((subject) => !this.#configs.has(subject))
    const oldest = [...this.#configs.keys()].slice(
      0,
      rotates || subjects.size <= CONFIGS_PER_ROUND ? CONFIGS_PER_ROUND : 0
    )
    const read = async (subject: string): Promise<void> => {
      const fields = await source.config(subject)
      this.#configs.delete(subject)
      this.#configs.set(subject, { kind: 'config', subject, fields })
    }
    await forEachConcurrently(new Set(['', ...unread, ...oldest]), read, REGISTRY_REQUESTS_MAX)
  }

  /** Imports the items that have changed. Returns the reasons why items were left out. */
  async #import(items: readonly RegistryItem[]): Promise<string[]> {
    const conflicts: string[] = []
    const changed = items
      .map((item) => ({ item, json: JSON.stringify(item) }))
      .filter(({ item, json }) => this.#imported.get(keyOf(item)) !== json)
    for (let start = 0; start < changed.length;) {
      let end = start + 1
      for (let length = changed[start]!.json.length; end < changed.length && length < IMPORT_LENGTH; end++)
        length += changed[end]!.json.length
      const batch = changed.slice(start, end)
      const reasons = await locally(
        'import schemas',
        this.#ports.registries!.importItems(batch.map(({ item }) => item))
      )
      for (const [index, { item, json }] of batch.entries()) {
        const reason = reasons[index]
        if (typeof reason === 'string') conflicts.push(reason)
        else this.#imported.set(keyOf(item), json)
      }
      start = end
    }
    return conflicts
  }
}

const versionItem = (fields: RegistryItem['fields']): RegistryItem => ({
  kind: 'version',
  subject: String(fields['subject']),
  fields
})

const registryTaken: Problem = {
  code: 'schema-not-copied',
  message: "The source's schemas are not copied, because this cluster's registry was in use when the link was created.",
  nextStep: "Records that refer to a schema id cannot be decoded correctly here. Keep the source's registry for them."
}

function notCopied(conflicts: readonly string[]): Problem[] {
  if (conflicts.length === 0) return []
  const nextStep = 'Delete the conflicting versions permanently in the registry of this cluster.'
  return [{ code: 'schema-not-copied', message: `Some schemas are not copied: ${someOf(conflicts)}.`, nextStep }]
}

const keyOf = ({ kind, subject, fields }: RegistryItem): string =>
  kind === 'config' ? `config ${subject}` : versionKey(fields)
