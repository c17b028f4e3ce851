import type { Api } from '@gregor/protocol'
import { anyone } from '../../src/access/access.ts'
import type { ServedApi } from '../../src/requests/api-registry.ts'
import type { Handler } from '../../src/requests/handler.ts'

export function served<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  handler: Handler<Request, ResponseInput>
): ServedApi {
  return { api, handler, access: anyone() }
}
