import { HttpError, type HttpRequest, type HttpResponse, type Route } from '@gregor/http'
import { apiPath } from '../route.ts'

/** The console cannot call `POST /v1/sql`, because that route accepts no session cookie and ignores read-only mode. */
export const sqlRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: apiPath('sql'),
    doc: 'Runs one SQL statement, and streams the result as lines of JSON.',
    permission: 'As for POST /v1/sql',
    isReadOnly: true,
    handle: runStatement
  }
]

async function runStatement(request: HttpRequest): Promise<HttpResponse> {
  const { sql } = ((await request.json()) ?? {}) as { readonly sql?: unknown }
  if (typeof sql !== 'string')
    throw new HttpError(400, 'The request body must have a field named sql that contains the statement.')
  const { answerSql, isChange } = await import('@gregor/sql')
  if (request.node.config.values['console.read.only'] && isChange(sql)) {
    throw new HttpError(
      403,
      'The console is read-only (console.read.only), so it runs only queries. Use `gregor sql` for CREATE and DROP.'
    )
  }
  return answerSql(request, { sql, follow: request.query.get('follow') === 'true' })
}
