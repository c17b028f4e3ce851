import * as s from '@gregor/admin/schema'
import type { HttpRequest } from '@gregor/http'
import { compatibilityLevels } from '@gregor/schemas'
import { bodyOf, queryOf } from '../input.ts'
import { RegistryClient, url } from './registry-client.ts'

export async function deleteSchema(request: HttpRequest): Promise<void> {
  const query = queryOf(request, s.object({ subject: s.name(), version: s.optional(s.id()) }))
  const version = query.version === undefined ? '' : `/versions/${query.version}`
  const permanent = request.query.get('permanent') === 'true'
  await new RegistryClient(request).ask('DELETE', url`/subjects/${query.subject}` + `${version}?permanent=${permanent}`)
}

/** Sets the compatibility level of a subject or of the registry. Omitting the level restores the default. */
export async function changeLevel(request: HttpRequest): Promise<void> {
  const { subject } = queryOf(request, s.object({ subject: s.optional(s.name()) }))
  const { level } = await bodyOf(request, s.object({ level: s.optional(s.oneOf(compatibilityLevels)) }))
  const registry = new RegistryClient(request)
  const address = subject === undefined ? '/config' : url`/config/${subject}`
  if (level !== undefined) {
    await registry.ask('PUT', address, { compatibility: level })
    return
  }
  // The API can only delete the entire config, so the other settings are written back afterward.
  const { compatibilityLevel: _, ...others } = await registry.ask<Record<string, unknown>>('GET', address)
  await registry.ask('DELETE', address)
  if (Object.keys(others).length > 0) await registry.ask('PUT', address, others)
}
