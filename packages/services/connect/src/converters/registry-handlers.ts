import { err, ok } from '@gregor/base'
import { type Caller, HttpError, type HttpNode } from '@gregor/http'
import { readRulesOf, registryOf } from '@gregor/registry'
import type { RegistryCalls } from './registry/calls.ts'

const INCOMPATIBLE = 409

/** Returns the broker's side of `RegistryCalls`. `caller` is the connector's owner. */
export function registryHandlers(node: HttpNode, caller: Caller): Pick<RegistryCalls, keyof RegistryCalls> {
  return {
    async 'connect.schema'({ tag, topic }) {
      const schema = await registryOf(node).schemaInTopic(caller, tag, topic)
      if (schema === undefined) return ok(null)
      if (!readRulesOf(schema).transformPayload) return ok(schema.source)
      return err(`The data was encrypted or transformed by a rule of schema ${schema.id}.`)
    },
    async 'connect.schemaId'({ subject, normalize, mayRegister, ...schema }) {
      const registry = registryOf(node)
      try {
        const found = await registry[mayRegister ? 'register' : 'lookUp'](caller, subject, schema, { normalize })
        const reason = registry.whyNotWritable(found, [subject])
        return reason === undefined ? ok(found.id) : err(reason)
      } catch (error) {
        if (!(error instanceof HttpError)) throw error
        const message = `Cannot ${mayRegister ? 'register' : 'find'} the schema under the subject ${subject}: ${error.message}`
        if (error.status === INCOMPATIBLE) return err(message)
        throw new Error(message, { cause: error })
      }
    }
  }
}
