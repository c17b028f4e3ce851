import type { HttpRequest } from '@gregor/http'
import { compatibilityLevels } from '@gregor/schemas'
import { Fields } from '../fields.ts'
import { RegistryClient, url } from './registry-client.ts'

export async function deleteSchema(request: HttpRequest): Promise<void> {
  const query = Fields.ofQuery(request)
  const version = query.has('version') ? `/versions/${query.integer('version')}` : ''
  const permanent = request.query.get('permanent') === 'true'
  await new RegistryClient(request).ask(
    'DELETE',
    url`/subjects/${query.text('subject')}` + `${version}?permanent=${permanent}`
  )
}

/** Sets the level of a subject or of the registry. Without a level, the default applies again. */
export async function changeLevel(request: HttpRequest): Promise<void> {
  const [query, body] = [Fields.ofQuery(request), await Fields.of(request)]
  const registry = new RegistryClient(request)
  const address = query.has('subject') ? url`/config/${query.text('subject')}` : '/config'
  if (body.has('level'))
    return registry.ask('PUT', address, { compatibility: body.oneOf('level', compatibilityLevels) })
  // The API removes only whole configs, so what else was set is set again.
  const { compatibilityLevel: _, ...others } = await registry.ask<Record<string, unknown>>('GET', address)
  await registry.ask('DELETE', address)
  if (Object.keys(others).length > 0) await registry.ask('PUT', address, others)
}
