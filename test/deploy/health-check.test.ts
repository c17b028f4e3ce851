// Runs the HEALTHCHECK command of the Docker image against a server on a free port.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freePorts } from '../support/brokers/ports.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'

const dockerfile = readFileSync(join(repository, 'deploy/docker/Dockerfile'), 'utf8')
const [, ...args] = JSON.parse(/^HEALTHCHECK .*\n +CMD (.*)$/m.exec(dockerfile)![1]!) as string[]

async function exitCodeAt(port: number): Promise<number | null> {
  const redirected = args.map((arg) => arg.replace(':9644/', `:${port}/`))
  expect(redirected).not.toEqual(args)
  return (await run(process.execPath, redirected)).code
}

test.each([
  { status: 200, code: 0 },
  { status: 503, code: 1 }
])('the health check exits with code $code if /healthz responds with status $status', async ({ status, code }) => {
  const [port] = await freePorts(1)
  const server = createServer(({ url }, response) => response.writeHead(url === '/healthz' ? status : 404).end())
  await once(server.listen(port, '127.0.0.1'), 'listening')
  try {
    expect(await exitCodeAt(port!)).toBe(code)
  } finally {
    server.close()
  }
})

test('the health check exits with code 1 if nothing listens on the port', async () => {
  const [port] = await freePorts(1)
  expect(await exitCodeAt(port!)).toBe(1)
})
