import * as s from '@gregor/admin/schema'
import { type HttpRequest, permissions } from '@gregor/http'
import { missingPermission, registryOf } from '@gregor/registry'
import { queryOf } from '../input.ts'
import type {
  SchemaText,
  SchemaVersionResponse,
  SubjectResponse,
  SubjectsResponse,
  SubjectVersion
} from './responses.ts'
import { indented } from './indented.ts'
import { RegistryClient, url } from './registry-client.ts'

const REFERRERS_MAX = 100

export async function listSubjects(request: HttpRequest): Promise<SubjectsResponse> {
  const { node, caller } = request
  return {
    subjects: await registryOf(node).overview(caller),
    level: await new RegistryClient(request).levelInForce(),
    isFiltered: !caller.may(permissions.topic.describe, '*'),
    denied: { configure: caller.lacks(permissions.cluster.alterConfigs) }
  }
}

export async function describeSubject(request: HttpRequest): Promise<SubjectResponse> {
  const { subject } = queryOf(request, s.object({ subject: s.name() }))
  const { caller, node } = request
  const registry = new RegistryClient(request)
  const [live = [], level, { configs }, { mode }] = await Promise.all([
    registry.find<number[]>('GET', url`/subjects/${subject}/versions`),
    registry.levelInForce(subject),
    // The API does not indicate whether a subject's compatibility level was set on the subject or inherited.
    registryOf(node).store.current(),
    registry.ask<{ mode: string }>('GET', url`/mode/${subject}?defaultToGlobal=true`)
  ])
  const all = await registry.ask<number[]>('GET', url`/subjects/${subject}/versions?deleted=true`)
  const alive = new Set(live)
  const topic = subject.replace(/-(?:key|value)$/, '')
  return {
    subject,
    versions: all.map((version) => ({ version, deleted: !alive.has(version) })),
    deleted: live.length === 0,
    latest: await schemaText(registry, { subject, version: live.at(-1) ?? all.at(-1)! }),
    level,
    ownLevel: configs.get(subject)?.compatibilityLevel ?? null,
    mode,
    topic: node.metadata.image.topicByName(topic)?.name ?? null,
    denied: Object.fromEntries(
      (['register', 'delete', 'configure'] as const).map((act) => [act, missingPermission(caller, act, subject)])
    )
  }
}

export async function describeVersion(request: HttpRequest): Promise<SchemaVersionResponse> {
  const { subject, version } = queryOf(request, s.object({ subject: s.name(), version: s.id() }))
  const registry = new RegistryClient(request)
  const text = await schemaText(registry, { subject, version })
  const referrers =
    (await registry.find<number[]>('GET', url`/subjects/${subject}/versions/${version}/referencedby`)) ?? []
  // Each context has its own sequence of ids.
  const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? ''
  const [own = [], ...referring] = await Promise.all(
    [text.id, ...referrers.slice(0, REFERRERS_MAX)].map((id) =>
      registry.find<SubjectVersion[]>('GET', url`/schemas/ids/${id}/versions?subject=${context}`)
    )
  )
  const sameAs = own.filter((other) => other.subject !== subject || other.version !== version)
  return { ...text, sameAs, referencedBy: referring.flatMap((versions) => versions ?? []) }
}

export async function versionsWithId(request: HttpRequest): Promise<SubjectVersion[]> {
  const address = url`/schemas/ids/${request.param('id')}/versions?deleted=true`
  return (await new RegistryClient(request).find<SubjectVersion[]>('GET', address)) ?? []
}

async function schemaText(registry: RegistryClient, { subject, version }: SubjectVersion): Promise<SchemaText> {
  type Stored = Pick<SchemaText, 'id' | 'schema'> & Partial<SchemaText>
  const stored = await registry.ask<Stored>('GET', url`/subjects/${subject}/versions/${version}?deleted=true`)
  const { id, guid, schemaType = 'AVRO', references = [] } = stored
  const schema = schemaType === 'PROTOBUF' ? stored.schema : indented(stored.schema)
  return { subject, version, id, guid, schemaType, references, schema }
}
