import type { Method } from '@gregor/http'
import { requirePermission } from '../access.ts'
import { readConfig, readMode } from '../core/config.ts'
import { errors } from '../core/errors.ts'
import type { Fields } from '../core/fields.ts'
import { effectiveConfig, effectiveMode, ownConfig, ownMode } from '../core/queries.ts'
import { globalScope } from '../core/subject.ts'
import type { Call } from './call.ts'
import { type Endpoint, needs } from './endpoint.ts'

interface Row {
  readonly method: Method
  readonly path: string
  readonly does: string
  /** The permission that is required if the scope is a subject. */
  readonly permission: string
  readonly respond: (call: Call, scope: string) => Promise<Fields>
}

const rows: readonly Row[] = [
  { method: 'GET', path: '/config', does: 'Returns the config', permission: needs.read, respond: getConfig },
  { method: 'PUT', path: '/config', does: 'Changes the config', permission: needs.configure, respond: putConfig },
  { method: 'DELETE', path: '/config', does: 'Resets the config', permission: needs.configure, respond: deleteConfig },
  { method: 'GET', path: '/mode', does: 'Returns the mode', permission: needs.read, respond: getMode },
  { method: 'PUT', path: '/mode', does: 'Sets the mode', permission: needs.administer, respond: putMode },
  { method: 'DELETE', path: '/mode', does: 'Resets the mode', permission: needs.administer, respond: deleteMode }
]

export const settingEndpoints = rows.flatMap(({ method, path, does, permission, respond }): Endpoint[] => [
  {
    method,
    path,
    doc: `${does} of the registry.`,
    permission: method === 'GET' ? needs.nothing : needs.administer,
    respond: (call) => respond(call, call.inContext(globalScope))
  },
  {
    method,
    path: `${path}/{subject}`,
    doc: `${does} of a subject.`,
    permission,
    respond: (call) => respond(call, call.subject)
  }
])

async function getConfig(call: Call, scope: string): Promise<Fields> {
  requirePermission(call.caller, 'read', scope)
  const config = (call.flag('defaultToGlobal') ? effectiveConfig : ownConfig)(await call.state(), scope)
  if (config === undefined) throw errors.noConfig(scope)
  return config
}

async function putConfig(call: Call, scope: string): Promise<Fields> {
  const config = readConfig(await call.body())
  if (Object.keys(config).length === 0) throw errors.invalidLevel()
  // These fields have no effect, so a request is not allowed to enable them. Stored records that contain these fields
  // are still accepted.
  if (config.validateFields === true || config.validateRules === true) {
    throw errors.notPermitted(
      'This registry checks neither reserved fields nor rules. Omit validateFields and validateRules.'
    )
  }
  await call.change('SetSchemaConfig', { scope, config })
  const { compatibilityLevel: compatibility, ...others } = config
  return { compatibility, ...others }
}

function deleteConfig(call: Call, scope: string): Promise<Fields> {
  return call.change('DeleteSchemaConfig', { scope })
}

async function getMode(call: Call, scope: string): Promise<Fields> {
  requirePermission(call.caller, 'read', scope)
  const mode = (call.flag('defaultToGlobal') ? effectiveMode : ownMode)(await call.state(), scope)
  if (mode === undefined) throw errors.noMode(scope)
  return { mode }
}

async function putMode(call: Call, scope: string): Promise<Fields> {
  const mode = readMode(await call.body())
  await call.change('SetSchemaMode', { scope, mode, force: call.flag('force') })
  return { mode }
}

async function deleteMode(call: Call, scope: string): Promise<Fields> {
  return { mode: await call.change('DeleteSchemaMode', { scope, recursive: call.flag('recursive') }) }
}
