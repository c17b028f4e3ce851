import { isUtf8 } from 'node:buffer'
import { type HttpRequest, type HttpResponse, unmarkedBody } from '@gregor/http'
import { SqlError } from '../sql-error.ts'
import { answerSql, failureResponse, type SqlRequest } from './answer.ts'
import { sqlErrorOf } from './failures.ts'

export function postSql(request: HttpRequest): Promise<HttpResponse> {
  return statementOf(request).then(
    (statement) => answerSql(request, statement),
    (error: unknown) => {
      const { kind, message } = sqlErrorOf(error)
      return failureResponse({ kind, message })
    }
  )
}

async function statementOf(request: HttpRequest): Promise<SqlRequest> {
  const { query } = request
  for (const [name, value] of query) {
    if (!['follow', 'pushdown', 'dryRun'].includes(name))
      throw new SqlError('invalid', `The parameter ${name} is unknown. The parameters are follow, pushdown and dryRun.`)
    if (value !== 'true' && value !== 'false') throw new SqlError('invalid', `${name} must be true or false.`)
  }
  return {
    sql: await textOf(request),
    follow: query.get('follow') === 'true',
    isDryRun: query.get('dryRun') === 'true',
    usesPushdown: query.get('pushdown') !== 'false'
  }
}

async function textOf(request: HttpRequest): Promise<string> {
  if (request.contentType !== 'application/json') {
    const body = await unmarkedBody(await request.body())
    if (!isUtf8(body)) throw new SqlError('invalid', 'The statement must be UTF-8.')
    return body.toString()
  }
  const { sql, ...others } = ((await request.json()) ?? {}) as { sql?: unknown }
  if (typeof sql === 'string' && Object.keys(others).length === 0) return sql
  throw new SqlError('invalid', 'A JSON body must have the form {"sql": "SELECT …"}.')
}
