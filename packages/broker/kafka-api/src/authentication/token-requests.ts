import type { BrokerConfig } from '@gregor/config'
import { anonymousPrincipal } from '@gregor/metadata'
import { errorInfo, ErrorCode } from '@gregor/protocol'
import type { Answer, Handler } from '../requests/handler.ts'
import type { ClientConnection, RequestContext } from '../requests/request-context.ts'

/** `secret` is `delegation.token.secret.key`, from which token passwords are derived. */
interface TokenHandler<Request, ResponseInput> extends Required<Pick<Handler<Request, ResponseInput>, 'failed'>> {
  handle(request: Request, context: RequestContext, secret: string): Answer<ResponseInput>
}

/** Requires the client to have logged in with user credentials, not with a delegation token (KIP-48). */
export function tokenRequestHandler<Request, ResponseInput>(
  { values }: BrokerConfig,
  handler: TokenHandler<NoInfer<Request>, NoInfer<ResponseInput>>
): Handler<Request, ResponseInput> {
  return {
    ...handler,
    handle: (request, context) => {
      const refuse = (code: number): ResponseInput =>
        handler.failed({ errorCode: code, errorMessage: errorInfo(code).message }, request, context)
      if (!hasAuthenticatedUser(context.connection)) return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED)
      const secret = values['delegation.token.secret.key']
      return secret === undefined
        ? refuse(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
        : handler.handle(request, context, secret)
    }
  }
}

const hasAuthenticatedUser = ({ principal, sasl }: ClientConnection): boolean =>
  principal !== anonymousPrincipal && sasl?.login?.byToken !== true
