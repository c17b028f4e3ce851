import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { secretSources } from '../../src/api/io/secret-sources.ts'
import { resolveSecrets } from '../../src/api/resolve-secrets.ts'

const root = mkdtempSync(join(tmpdir(), 'gregor-secrets-'))
const directory = join(root, 'secrets')
mkdirSync(directory)
writeFileSync(join(directory, 'db'), 'port=5432\npassword=$&${env:GREGOR_SECRET_A}\n')
writeFileSync(join(root, 'secrets-of-others'), 'password=outside\n')
symlinkSync(join(root, 'secrets-of-others'), join(directory, 'link'))
afterAll(() => rmSync(root, { recursive: true }))

const variables: Record<string, string> = { GREGOR_SECRET_A: 'a-value', OTHER: 'outside' }
const resolve = (value: string, from = directory) =>
  resolveSecrets({ key: value }, { ...secretSources(from), variable: (name) => variables[name] })

test('resolves files and variables once, and leaves other placeholders alone', async () => {
  expect(await resolve(`\${topic} \${file:db:port} \${file:${directory}/db:password} \${env:GREGOR_SECRET_A}`)).toEqual(
    {
      config: { key: '${topic} 5432 $&${env:GREGOR_SECRET_A} a-value' },
      secrets: ['5432', '$&${env:GREGOR_SECRET_A}', 'a-value'],
      problems: []
    }
  )
})

test.each([
  ['${file:../secrets-of-others:password}', 'no such file in connect.secrets.dir'],
  ['${file:link:password}', 'no such file in connect.secrets.dir'],
  ['${file:none:password}', 'no such file in connect.secrets.dir'],
  ['${file:db:user}', 'the file has no line user='],
  ['${env:OTHER}', 'must begin with GREGOR_SECRET_'],
  ['${env:GREGOR_SECRET_B}', 'is not set'],
  ['${vault:db:password}', 'write ${file:PATH:KEY} or ${env:NAME}']
])('refuses %s', async (reference, message) => {
  expect(await resolve(reference)).toEqual({
    config: { key: reference },
    secrets: [],
    problems: [{ key: 'key', message: expect.stringContaining(message) }]
  })
})

test('reads no file unless connect.secrets.dir is set', async () => {
  const { problems } = await resolve(`\${file:${directory}/db:port}`, '')
  expect(problems[0]?.message).toContain('connect.secrets.dir is not set')
})
