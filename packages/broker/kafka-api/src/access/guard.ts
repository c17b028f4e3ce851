import type { Clock, Logger } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { AuditLog } from '../audit/audit-log.ts'
import { ApiRegistry } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'
import type { AccessPorts } from './access.ts'
import { Authorizer, type AuthorizerSettings } from './authorizer.ts'

export interface GuardOptions {
  readonly config: { readonly values: AuthorizerSettings & Pick<BrokerConfigValues, 'authorizer.class.name'> }
  readonly ports: AccessPorts & { readonly clock: Clock; readonly logger: Pick<Logger, 'warn'> }
  readonly audit: AuditLog
}

/** Returns undefined if no authorizer is configured, in which case everything is allowed. */
export function createAuthorizer({ config: { values }, ports, audit }: GuardOptions): Authorizer | undefined {
  if (values['authorizer.class.name'] === '') return undefined
  return new Authorizer({ ...ports, settings: values, audit })
}

/**
 * If there is an authorizer, wraps each client-facing API in its authorization check. Requests from other brokers take
 * a separate path directly to the handlers, so a client can never be mistaken for a broker.
 */
export function guarded(registry: ApiRegistry, authorizer: Authorizer | undefined, ports: AccessPorts): ApiRegistry {
  if (authorizer === undefined) return registry
  return new ApiRegistry(
    Array.from(registry, (served) => {
      const { access, handler } = served
      const handle = (request: unknown, context: RequestContext) =>
        access.guard({
          request,
          context,
          client: authorizer.permissionsOf(context.connection),
          ports,
          proceed: (allowed, changed = context) => handler.handle(allowed, changed),
          refuse: (failure, refused = request) => handler.failed!(failure, refused, context)
        })
      return { ...served, handler: { ...handler, handle } }
    })
  )
}
