import { ProtocolError } from '@gregor/protocol'
import { ApiRegistry, type ServedApi } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'
import { actor, type AuditLog } from './audit-log.ts'
import { describedChanges } from './changes.ts'

/** Wraps the client-facing APIs so that they write each cluster change to the audit log, along with its outcome. */
export function audited(registry: ApiRegistry, audit: AuditLog): ApiRegistry {
  return new ApiRegistry(Array.from(registry, (served) => withAudit(served, audit)))
}

function withAudit(served: ServedApi, audit: AuditLog): ServedApi {
  const { api, handler } = served
  const describe = describedChanges.get(api.key)
  if (describe === undefined) return served
  const report = (request: unknown, response: unknown, { connection }: RequestContext): void => {
    if ((request as { readonly validateOnly?: boolean }).validateOnly === true) return
    for (const { errorCode = 0, ...change } of describe(request, response)) {
      audit.changed({ ...actor(connection), operation: api.name, ...change }, errorCode)
    }
  }
  const handle = async (request: unknown, context: RequestContext): Promise<unknown> => {
    try {
      const response = await handler.handle(request, context)
      report(request, response, context)
      return response
    } catch (error) {
      // The handler throws a ProtocolError if, for example, the controller did not respond. The change may still have
      // been applied.
      if (error instanceof ProtocolError && handler.failed !== undefined) {
        const response = handler.failed({ errorCode: error.code, errorMessage: error.message }, request, context)
        report(request, response, context)
      }
      throw error
    }
  }
  return { ...served, handler: { ...handler, handle } }
}
