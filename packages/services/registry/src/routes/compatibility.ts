import { isInvalid } from '../comparer.ts'
import type { Fields } from '../core/fields.ts'
import type { VersionName } from '../core/schema.ts'
import type { Call } from './call.ts'
import { type Endpoint, needs } from './endpoint.ts'

export const compatibilityEndpoints: readonly Endpoint[] = [
  {
    method: 'POST',
    path: '/compatibility/subjects/{subject}/versions',
    doc: 'Checks whether a schema could be registered. `verbose=true` adds the reasons.',
    permission: needs.read,
    isReadOnly: true,
    respond: (call) => check(call, undefined)
  },
  {
    method: 'POST',
    path: '/compatibility/subjects/{subject}/versions/{version}',
    doc: 'Checks whether a schema is compatible with one version. `verbose=true` adds the reasons.',
    permission: needs.read,
    isReadOnly: true,
    respond: (call) => check(call, call.version)
  }
]

async function check(call: Call, version: VersionName | undefined): Promise<Fields> {
  const body = await call.body()
  const verbose = call.flag('verbose')
  try {
    const options = { version, normalize: call.flag('normalize') }
    const { compatible, messages, warnings } = await call.registry.check(call.caller, call.subject, body, options)
    return { is_compatible: compatible, messages: verbose ? [...messages, ...warnings] : undefined }
  } catch (error) {
    if (verbose && isInvalid(error)) return { is_compatible: false, messages: [error.message] }
    throw error
  }
}
