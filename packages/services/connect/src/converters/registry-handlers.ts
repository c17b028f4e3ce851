import { err, ok } from '@gregor/base'
import { type Caller, HttpError, type HttpNode } from '@gregor/http'
import { readRulesOf, registryOf } from '@gregor/registry'
import type { RegistryCalls } from './registry/calls.ts'

/** Returns the broker's side of `RegistryCalls`. `caller` is the connector's owner. */
export function registryHandlers(node: HttpNode, caller: Caller): Pick<RegistryCalls, keyof RegistryCalls> {
  return {
    async 'connect.schema'({ tag, topic }) {
      const schema = await registryOf(node).schemaInTopic(caller, tag, topic)
      if (schema === undefined) return ok(null)
      if (!readRulesOf(schema).transformPayload) return ok(schema.source)
      return err(`it was encrypted or transformed by a rule of schema ${schema.id}`)
    },
    async 'connect.schemaId'({ subject, normalize, mayRegister, ...schema }) {
      const registry = registryOf(node)
      const failure = `Cannot ${mayRegister ? 'register' : 'find'} the schema under the subject ${subject}`
      const found = await registry[mayRegister ? 'register' : 'lookUp'](caller, subject, schema, { normalize }).catch(
        (error: unknown) => {
          throw error instanceof HttpError ? new Error(`${failure}: ${error.message}`) : error
        }
      )
      const reason = registry.whyNotWritable(found, [subject])
      if (reason !== undefined) throw new Error(reason)
      return found.id
    }
  }
}
