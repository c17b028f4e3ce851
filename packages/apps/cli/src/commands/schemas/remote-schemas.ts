import type { Session } from '@gregor/admin'
import type { SchemaTag } from '@gregor/data'
import { HttpError } from '@gregor/http'
import {
  type Contract,
  contextOf,
  mergeContracts,
  qualified,
  whyRulesForbidWriting,
  writeRuleNames
} from '@gregor/registry'
import { Encoder, type SchemaLookup } from '@gregor/rest/schemas'
import type { SchemaSource } from '@gregor/schemas'
import { inlineSchemaService } from '@gregor/schemas/engine'
import { CommandError } from '../../errors.ts'
import {
  configPath,
  ignoring,
  RegistryClient,
  RegistryCode,
  RegistryError,
  type SchemaVersion
} from './registry-client.ts'

export interface LinkedSchema extends SchemaVersion {
  readonly source: SchemaSource
  /** The direct and transitive references. */
  readonly referenced: readonly SchemaVersion[]
}

/** `latest` is the latest version of the topic's subject. Any other text is an id or the name of a subject. */
export type SchemaName = string

/** Fetches schemas from a cluster's registry for the HTTP interface's decoder and encoder. */
export class RemoteSchemas implements SchemaLookup {
  readonly formats = inlineSchemaService()
  readonly #registry: RegistryClient

  constructor(session: Session) {
    this.#registry = new RegistryClient(session)
  }

  async schemaOf(tag: SchemaTag, subject: string): Promise<LinkedSchema | undefined> {
    try {
      return await this.#linked(await ('id' in tag ? this.#registry.withId(tag.id, subject) : this.#withGuid(tag.guid)))
    } catch (error) {
      // The decoder reports an HttpError as a per-record error. Any other error ends the command.
      if (!(error instanceof RegistryError) || ![403, 404].includes(error.status)) throw error
      if (error.code === RegistryCode.noSchema) return undefined
      throw new HttpError(error.status, error.message)
    }
  }

  /** `ownSubject` is `TOPIC-key` or `TOPIC-value`. */
  async encoder(name: SchemaName, ownSubject: string): Promise<Encoder<LinkedSchema>> {
    const subject = name === 'latest' ? ownSubject : name
    const isId = /^\d+$/.test(name)
    const finding = isId ? this.#registry.withId(Number(name), ownSubject) : this.#registry.version(subject, 'latest')
    const found = await finding.catch(ignoring(RegistryCode.noSubject, RegistryCode.noSchema))
    if (found === undefined) {
      throw new CommandError(
        isId
          ? `schema ${name} is not in the registry; \`gregor schemas list\` shows the schemas`
          : `subject ${subject} has no schema; add one with \`gregor schemas register ${subject} FILE\``
      )
    }
    const schema = await this.#linked(found)
    const contracts = await Promise.all(
      Array.from(new Set([ownSubject, schema.subject]), (one) => this.#configured(one, schema))
    )
    const problem = whyRulesForbidWriting(writeRuleNames([...contracts, ...schema.referenced]))
    return new Encoder(this.formats, schema, problem)
  }

  /** Configured rules also apply to schemas that were registered before the rules were configured. */
  async #configured(subject: string, own: Contract): Promise<Contract> {
    const { defaultRuleSet, overrideRuleSet } = await this.#registry.call<
      Partial<Record<'defaultRuleSet' | 'overrideRuleSet', Contract['ruleSet']>>
    >('GET', configPath(subject), { query: { defaultToGlobal: 'true' } })
    return mergeContracts(mergeContracts({ ruleSet: defaultRuleSet }, own), { ruleSet: overrideRuleSet })
  }

  async #withGuid(guid: string): Promise<SchemaVersion> {
    const found = await this.#registry.call<SchemaVersion>('GET', `/schemas/guids/${guid}`)
    const ids = await this.#registry.call<{ context: string; id: number }[]>('GET', `/schemas/guids/${guid}/ids`)
    return { ...found, id: (ids.find(({ context }) => context === contextOf(found.subject)) ?? ids[0]!).id }
  }

  async #linked(schema: SchemaVersion): Promise<LinkedSchema> {
    const seen = new Set<string>()
    const targets = new Map<string, SchemaVersion>()
    const visit = async (from: SchemaVersion): Promise<void> => {
      for (const { name, subject, version } of from.references ?? []) {
        if (seen.has(name)) continue
        seen.add(name)
        const target = await this.#registry.version(qualified(subject, contextOf(from.subject)), version, {
          deleted: true
        })
        await visit(target)
        targets.set(name, target)
      }
    }
    await visit(schema)
    const references = Array.from(targets, ([name, target]) => ({ name, text: target.schema }))
    const source = { type: schema.schemaType, text: schema.schema, references }
    return { ...schema, source, referenced: [...targets.values()] }
  }
}
