import * as s from '@gregor/admin/schema'
import { applyConfigs, checkConfigs, type ConfigChange, type Resource, resourceText } from '@gregor/admin/configs'
import { HttpError, type HttpRequest } from '@gregor/http'
import { bodyOf } from '../input.ts'
import type { ConfigChanged, ConfigEdit, ConfigPreview } from './responses.ts'
import { configRows, resourceOf, permissionOn } from './describe.ts'
import { foreseeBroker, foreseeTopic } from './foresee.ts'
import { isSameValue } from './rows.ts'

async function editOf(request: HttpRequest): Promise<{ resource: Resource; edit: ConfigEdit }> {
  const resource = resourceOf(request)
  request.caller.require(...permissionOn(resource, 'alterConfigs'))
  const value = s.optional(s.string())
  const { key, from = null, to = null } = await bodyOf(request, s.object({ key: s.name(), from: value, to: value }))
  return { resource, edit: { key, from, to } }
}

/** Only the edited key is sent, so no other key can change. */
const changeOf = ({ key, to }: ConfigEdit): ConfigChange =>
  to === null ? { set: {}, unset: [key] } : { set: { [key]: to }, unset: [] }

export async function previewConfig(request: HttpRequest): Promise<ConfigPreview> {
  const { resource, edit } = await editOf(request)
  const { refusal, warning } = await checkConfigs(request.session, resource, changeOf(edit))
  if (refusal !== undefined) return { refusal, effects: [] }
  const effects = resource.kind === 'topic' ? await foreseeTopic(request, resource.name, edit) : foreseeBroker(edit)
  return { refusal: null, effects: warning === undefined ? effects : [...effects, { text: warning, isHarmful: false }] }
}

export async function changeConfig(request: HttpRequest): Promise<ConfigChanged> {
  const { resource, edit } = await editOf(request)
  const { key, from, to } = edit
  const [row] = await configRows(request, [key])
  if (row === undefined) throw new HttpError(404, `${resourceText(resource)} has no config ${key}.`)
  const own = row.isOwn ? row.value : null
  if (!row.isSecret && !isSameValue(resource, key, own, from)) {
    throw new HttpError(
      409,
      `${key} was changed in the meantime, and is now ${row.value ?? 'not set'}. Review the new value.`
    )
  }
  await applyConfigs(request.session, resource, changeOf(edit))
  const details = row.isSecret ? key : `${key} was ${row.value} (${row.source}), is ${to ?? 'unset'}`
  request.caller.changed({ operation: 'IncrementalAlterConfigs', resource: resourceText(resource), details })
  return { undo: row.isSecret ? null : { key, from: to, to: own } }
}
