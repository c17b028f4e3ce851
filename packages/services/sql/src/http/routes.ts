import type { Route } from '@gregor/http'

export const sqlRoutes: readonly Route[] = [
  {
    method: 'POST',
    path: '/v1/sql',
    doc: 'Runs one SQL statement, and streams the result as lines of JSON.',
    permission: 'Read on each topic that the statement reads',
    // The code is loaded with the first statement, not with the first HTTP request.
    handle: async (request) => (await import('./post-sql.ts')).postSql(request)
  }
]
