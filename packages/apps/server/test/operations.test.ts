import { type Operation, operation, routeOf } from '@gregor/admin'
import { cancelReassignment, startReassignment } from '@gregor/admin/moves'
import { operations } from '@gregor/admin/operations'
import * as s from '@gregor/admin/schema'
import { addCommandsFor } from '@gregor/cli'
import { type HttpRequest, type Permission, Router } from '@gregor/http'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import type { Command } from 'commander'
import { completionScript } from '../../cli/src/commands/completion/script.ts'
import { addGeneratedCommands } from '../../cli/src/program/generated.ts'
import { gregorProgram } from '../src/cli.ts'
import { openApi } from '../src/http/openapi.ts'
import { operationRoutes } from '../src/http/operation-routes.ts'
import { adminApiReference } from '../src/reference/admin-api-page.ts'
import { commandReference } from '../src/reference/command-page.ts'

afterEach(() => {
  process.exitCode = undefined
  jest.restoreAllMocks()
})

const subcommand = (parent: Command | undefined, word: string): Command | undefined =>
  parent?.commands.find((command) => command.name() === word)

async function generatedOutput(rows: readonly Operation[], line: string): Promise<string> {
  let output = ''
  const collect = (text: unknown): boolean => (output += String(text)) !== ''
  jest.spyOn(process.stdout, 'write').mockImplementation(collect)
  jest.spyOn(console, 'error').mockImplementation(collect)
  // Each command adds signal and error listeners, which would accumulate.
  jest.spyOn(process, 'on').mockReturnThis()
  jest.spyOn(process.stdout, 'on').mockReturnThis()
  const program = gregorProgram()
  await addGeneratedCommands(program, rows)
  await program.parseAsync(line.split(' '), { from: 'user' })
  return output
}

describe('a new row in the operations table', () => {
  const row = operation({
    name: 'quotas set',
    summary: 'Sets a quota of a topic.',
    route: 'PUT /quotas/{topic}',
    permission: { topic: 'Alter' },
    input: s.object({
      topic: s.name('The topic.'),
      bytesPerSecond: s.integer('The limit.', { min: 1 }),
      clients: s.optional(s.array(s.name(), 'The client ids.')),
      dryRun: s.optional(s.boolean('Only check the quota.'))
    }),
    result: s.object({
      topic: s.string(),
      quotas: s.array(s.object({ client: s.string(), bytesPerSecond: s.integer() }))
    }),
    run: async (_session, { topic, bytesPerSecond, clients = [] }) => ({
      topic,
      quotas: clients.map((client) => ({ client, bytesPerSecond }))
    })
  })
  const result = { topic: 'orders', quotas: [{ client: 'a', bytesPerSecond: 5 }] }

  async function program(): Promise<Command> {
    const gregor = gregorProgram()
    await addGeneratedCommands(gregor, [row])
    return gregor
  }

  const outputOf = (line: string): Promise<string> => generatedOutput([row], line)

  test('gets a command with options, validation and --json', async () => {
    const line = 'quotas set orders --clients a --dry-run --bytes-per-second'
    expect(await outputOf(`${line} 5`)).toMatch(/^topic: orders\nquotas:\nCLIENT +BYTES PER SECOND\na +5\n$/)
    expect(JSON.parse(await outputOf(`${line} 5 --json`))).toEqual(result)
    expect(await outputOf(`${line} 0`)).toBe('gregor: "bytesPerSecond" must be a whole number of at least 1.')
    expect(process.exitCode).toBe(2)
  })

  test('appears in help, completion and the command reference', async () => {
    expect(subcommand(subcommand(await program(), 'quotas'), 'set')?.helpInformation()).toMatch(
      /--bytes-per-second <number> +the limit/
    )
    expect(completionScript(await program(), 'bash')).toContain('--bytes-per-second')
    expect(commandReference(await program())).toContain('`gregor quotas set <topic> [options]`')
  })

  test('gets a route that validates the input and checks the permission', async () => {
    const { route, params } = new Router(operationRoutes([...operations, row])).find('PUT', '/admin/v1/quotas/orders')
    const required: string[] = []
    const caller = {
      require: (permission: Permission, name: string) =>
        required.push(`${permission.name} on ${permission.resource} ${name}`)
    }
    const send = async (body: object) =>
      route.handle({
        caller,
        headers: {},
        param: (name: string) => params.get(name),
        query: new URLSearchParams(),
        json: async () => body
      } as unknown as HttpRequest)
    expect(await send({ bytesPerSecond: 5, clients: ['a'] })).toMatchObject({
      status: 200,
      body: JSON.stringify(result)
    })
    expect(required).toEqual(['Alter on topic orders'])
    await expect(send({ bytesPerSecond: 5, client: 'a' })).rejects.toThrow('"client" is not a known field')
  })

  test('appears in the OpenAPI file and the API reference', () => {
    const put = {
      operationId: 'quotasSet',
      parameters: [{ name: 'topic', in: 'path', required: true }],
      requestBody: {
        content: { 'application/json': { schema: { required: ['bytesPerSecond'], additionalProperties: false } } }
      },
      responses: { 200: { content: { 'application/json': { schema: row.result } } } }
    }
    expect(openApi([row])).toMatchObject({ paths: { '/admin/v1/quotas/{topic}': { put } } })
    expect(adminApiReference([row])).toMatch(
      /`PUT \/admin\/v1\/quotas\/\{topic\}`.*Alter on the topic.*`quotas\[\]\.client`/s
    )
  })
})

describe('a list option of a generated command', () => {
  const row = operation({
    name: 'lists echo',
    summary: 'Returns its input.',
    route: 'PUT /lists',
    permission: { cluster: 'Alter' },
    input: s.object({ ids: s.optional(s.array(s.id())), names: s.optional(s.array(s.string())) }),
    result: s.object({ input: s.string() }),
    run: async (_session, input) => ({ input: JSON.stringify(input) })
  })

  test.each([
    ['--ids 4,1,2', 'input: {"ids":[4,1,2]}'],
    ['--ids 4 --ids 1,2', 'input: {"ids":[4,1,2]}'],
    ['--ids 4,,2', 'gregor: "ids[1]" must be a whole number from 0 to 2147483647.'],
    ['--names a,b --names c', 'input: {"names":["a,b","c"]}']
  ])('is split at commas only if it holds numbers: %s', async (flags, expected) => {
    expect((await generatedOutput([row], `lists echo ${flags}`)).trim()).toBe(expected)
  })
})

test.each([
  [
    'start orders 0 --replicas 2,3',
    'started the reassignment of orders-0 from replicas 1, 2 to 2, 3\n`gregor topics describe orders` shows the progress.\n'
  ],
  ['cancel orders 0', 'canceled the reassignment of orders-0; it keeps its original replicas\n']
])('`gregor reassignments %s` confirms the change, and prints only the result with --json', async (line, expected) => {
  const result = { previousReplicas: [1, 2] }
  const rows = [startReassignment, cancelReassignment].map((row) => ({ ...row, run: async () => result }))
  expect(await generatedOutput(rows, `reassignments ${line}`)).toBe(expected)
  expect(JSON.parse(await generatedOutput(rows, `reassignments ${line} --json`))).toEqual(result)
  expect(process.exitCode).toBe(0)
})

describe('the operations table', () => {
  const router = new Router(operationRoutes(operations))

  test('has no two rows with the same name', () => {
    expect(new Set(operations.map(({ name }) => name)).size).toBe(operations.length)
  })

  test.each(operations.map((row) => [row.name, row] as const))(
    '%s has a command, a route and an OpenAPI entry',
    async (name, row) => {
      const program = gregorProgram()
      expect(program.helpInformation()).toContain(`\n  ${name.split(' ')[0]} `)
      await addCommandsFor(program, name.split(' '))
      // A command that takes arguments also handles the operations nested under it. For example, `brokers drain <id>`
      // handles `brokers drain status`.
      const command = name
        .split(' ')
        .reduce<Command | undefined>(
          (parent, word) => (parent?.registeredArguments.length ? parent : subcommand(parent, word)),
          program
        )
      expect(command?.options.map(({ long }) => long)).toContain('--json')

      const { method, path, fields } = routeOf(row)
      expect(router.find(method, path).route.doc).toBe(row.summary)
      expect(openApi(operations)).toHaveProperty(['paths', path, method.toLowerCase(), 'summary'], row.summary)
      // Objects cannot be passed in a URL path or query string.
      const inUrl = fields.filter((field) => field.in !== 'body')
      expect(inUrl.filter(({ schema }) => (schema.items ?? schema).type === 'object')).toEqual([])
    }
  )

  test.each([
    '--version',
    '--help',
    'server a.properties',
    'dev --brokers 1',
    'topics list',
    'produce orders',
    'doctor --json'
  ])('is not loaded for `gregor %s`', async (line) => {
    const program = gregorProgram()
    await addCommandsFor(program, line.split(' '))
    expect(subcommand(program, 'tier')?.commands).toEqual([])
  })
})
