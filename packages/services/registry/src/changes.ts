import type { Caller } from '@gregor/http'
import { type Action, requirePermission } from './access.ts'
import type { Decision } from './core/decision.ts'
import { deleteContext, deleteSubject, deleteVersion } from './core/deleting.ts'
import { errors } from './core/errors.ts'
import { importItems } from './core/importing.ts'
import { deleteConfig, deleteMode, setConfig, setMode } from './core/settings.ts'
import type { RegistryState } from './core/state.ts'
import { globalScope, isValidScope } from './core/subject.ts'
import { register, type Setting } from './proposals.ts'

interface Kind<Input, Output> {
  /** `administer` requires a permission on the cluster, regardless of the scope. */
  readonly action: Action | 'administer'
  /**
   * True if the change sets a value. Such changes are idempotent, and require a valid name and free space in the
   * registry.
   */
  readonly sets: boolean
  readonly decide: (setting: Setting, input: Input) => Decision<Output> | Promise<Decision<Output>>
}

const byState =
  <Input, Output>(decide: (state: RegistryState, input: Input) => Decision<Output>) =>
  ({ state }: Setting, input: Input) =>
    decide(state, input)

/** Keyed by the operation name in the audit log. Inputs and results are JSON, so they can be sent to the leader. */
const table = {
  RegisterSchema: { action: 'register', sets: true, decide: register },
  DeleteSchemaVersion: { action: 'delete', sets: false, decide: byState(deleteVersion) },
  DeleteSubject: { action: 'delete', sets: false, decide: byState(deleteSubject) },
  DeleteSchemaContext: { action: 'administer', sets: false, decide: byState(deleteContext) },
  SetSchemaConfig: { action: 'configure', sets: true, decide: byState(setConfig) },
  DeleteSchemaConfig: { action: 'configure', sets: false, decide: byState(deleteConfig) },
  // In import mode, the caller chooses the schema ids, which affects all subjects because they share one id space.
  SetSchemaMode: { action: 'administer', sets: true, decide: byState(setMode) },
  DeleteSchemaMode: { action: 'administer', sets: false, decide: byState(deleteMode) },
  ImportSchemas: { action: 'administer', sets: true, decide: byState(importItems) }
} as const

export type ChangeName = keyof typeof table
export type InputOf<Name extends ChangeName> = Parameters<(typeof table)[Name]['decide']>[1]
export type ResultOf<Name extends ChangeName> = Awaited<ReturnType<(typeof table)[Name]['decide']>>['result']

export const changes: { readonly [Name in ChangeName]: Kind<InputOf<Name>, ResultOf<Name>> } = table

export interface Change<Name extends ChangeName = ChangeName> {
  readonly name: Name
  readonly input: InputOf<Name>
}

/** Runs the checks that do not depend on the registry's contents. */
export function admit(caller: Caller, { name, input: { scope } }: Change): void {
  const { action, sets } = changes[name]
  if (action === 'administer') requirePermission(caller, 'configure', globalScope)
  else requirePermission(caller, action, scope)
  if (sets && !isValidScope(scope)) throw errors.invalidSubject(scope)
}

export function audit(caller: Caller, { name, input }: Change, response: unknown): void {
  const { scope, ...requested } = input
  const details =
    'draft' in requested
      ? JSON.stringify(response, ['id', 'version'])
      : JSON.stringify(requested, 'items' in requested ? ['items', 'subject', 'fields', 'id', 'version'] : undefined)
  const resource = scope === globalScope ? 'schema registry' : `subject ${scope}`
  caller.changed({ operation: name, resource, details: details.slice(0, 1000) })
}
