import type { BrokerConfig } from '@gregor/config'
import { anonymousPrincipal } from '@gregor/metadata'
import { errorInfo, ErrorCode } from '@gregor/protocol'
import type { Answer, Handler } from '../requests/handler.ts'
import type { ClientConnection, RequestContext } from '../requests/request-context.ts'

/** Handles a request about delegation tokens. `secret` is `delegation.token.secret.key`, of which their passwords are made. */
interface TokenHandler<Request, ResponseInput> extends Required<Pick<Handler<Request, ResponseInput>, 'failed'>> {
  handle(request: Request, context: RequestContext, secret: string): Answer<ResponseInput>
}

/**
 * Refuses clients who cannot ask for delegation tokens. A token stands for a user, whom the client must have shown to be by other
 * means than by a token (KIP-48).
 */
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
