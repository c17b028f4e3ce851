// A website that writes each page view to the topic `visits`, and shows the totals that the cluster keeps current.
import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'

const port = Number(process.env.PORT ?? 8080)
const gregor = process.env.GREGOR_URL ?? 'http://127.0.0.1:9644'
const pages = ['home', 'pricing', 'docs']

/** Sends a POST if there is a body. Returns undefined if the response has the status `tolerated`. */
async function call(path, body, tolerated) {
  const request = body && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body)
  }
  const response = await fetch(gregor + path, request)
  const text = await response.text()
  if (response.status === tolerated) return undefined
  if (!response.ok) throw new Error(`${path}: ${text}`)
  return JSON.parse(text)
}

await call('/admin/v1/topics', { topic: 'visits', partitions: 3 }, 409)
// The topic may still be empty, so the query names the fields of the JSON instead of relying on inferred columns.
await call('/v1/sql', {
  sql: `CREATE MATERIALIZED VIEW IF NOT EXISTS visit_totals AS
    SELECT _value->>'page' AS page, count(*) AS views, count(DISTINCT _value->>'visitor') AS visitors
    FROM visits GROUP BY ALL`
})

async function answer(request, response) {
  const page = request.url.slice(1) || 'home'
  if (!pages.includes(page)) return void response.writeHead(404).end()
  const visitor = /\bvisitor=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1] ?? randomUUID()
  const row = await call(`/v1/tables/visit_totals/${page}`, undefined, 404)
  const { views, visitors } = row?.value ?? { views: 0, visitors: 0 }
  await call('/v1/topics/visits', { page, visitor })
  response.writeHead(200, { 'content-type': 'text/html', 'set-cookie': `visitor=${visitor}; HttpOnly` })
  response.end(`<!doctype html>
    <html lang="en"><title>${page}</title>
    <nav>${pages.map((name) => `<a href="${name}">${name}</a>`).join(' ')}</nav>
    <h1>${page}</h1>
    <p>Earlier views: ${views}. Visitors: ${visitors}.</p>`)
}

const server = createServer((request, response) => {
  answer(request, response).catch((error) => {
    console.error(error)
    response.writeHead(500).end()
  })
})
server.listen(port, '127.0.0.1', () => console.log(`Open http://localhost:${port}`))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => server.close().closeAllConnections())
