import { expect, test } from '@jest/globals'
import { parseProperties } from '@gregor/config'
import { resolveVariables } from '../../src/config/variables.ts'

const files: Readonly<Record<string, string>> = {
  '/secrets/db.properties': 'user=anna\nword=a\\u0062c',
  '/secrets/port': '9092'
}
const sources = {
  environment: { HOST: 'one.example', SECRET: 'x' },
  readFile: (path: string) => {
    const text = files[path]
    if (text === undefined) throw new Error(`ENOENT: no such file or directory, open '${path}'`)
    return text
  }
}

const classes = 'org.apache.kafka.common.config.provider'
const providers = `config.providers=env, file,dir
config.providers.env.class=${classes}.EnvVarConfigProvider
config.providers.env.param.allowlist.pattern=HOST|NONE
config.providers.file.class=${classes}.FileConfigProvider
config.providers.dir.class=${classes}.DirectoryConfigProvider
config.providers.dir.param.allowed.paths=/secrets/,/other
`

function resolved(value: string, before = providers) {
  const { properties, problems } = resolveVariables(parseProperties(`${before}key=${value}`), sources)
  return {
    keys: properties.map(({ key }) => key),
    value: properties.at(-1)?.value,
    problems: problems.map((it) => it.message)
  }
}

test.each([
  ['${env:HOST}', 'one.example'],
  ['PLAINTEXT://${env:HOST}:${dir:/secrets:port}', 'PLAINTEXT://one.example:9092'],
  ['${file:/secrets/db.properties:word}', 'abc'],
  ['${vault:a:b} ${none} $HOST', '${vault:a:b} ${none} $HOST']
])('%s resolves to %s', (value, expected) => {
  expect(resolved(value)).toEqual({ keys: ['key'], value: expected, problems: [] })
})

test.each([
  ['${env:NONE}', 'the environment variable NONE is not set'],
  ['${env:SECRET}', 'allowlist.pattern does not allow the variable SECRET'],
  ['${file:/secrets/db.properties:none}', '/secrets/db.properties has no key none'],
  ['${file:/none:a}', "ENOENT: no such file or directory, open '/none'"],
  ['${dir:/etc:passwd}', 'allowed.paths does not allow /etc'],
  ['${dir:/secrets/../etc:passwd}', 'allowed.paths does not allow /secrets/../etc'],
  ['${dir:/secrets:../etc/passwd}', '../etc/passwd is not the name of a file in /secrets']
])('%s cannot be resolved, and the reason is reported', (value, reason) => {
  expect(resolved(value).problems).toEqual([`${value} cannot be resolved: ${reason}`])
})

test('a variable that has no provider is left unchanged, and an unknown provider class is reported', () => {
  expect(resolved('${env:HOST}', '')).toMatchObject({ value: '${env:HOST}', problems: [] })
  const { problems } = resolved('a', 'config.providers=vault\nconfig.providers.vault.class=com.example.Vault\n')
  expect(problems).toEqual([
    expect.stringContaining('provider vault needs config.providers.vault.class; the supported classes are EnvVar')
  ])
})
