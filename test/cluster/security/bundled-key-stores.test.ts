// The bundle omits most of the libraries that read key stores (scripts/bundle/unused-modules.mjs).
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'

const stores = join(repository, 'packages/shared/tls/test/stores')
let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-key-stores-'))
})
afterAll(() => rm(directory, { recursive: true, force: true }))

test.each([
  ['rsa.jks', 'keypass', 0],
  ['rsa.jks', 'wrong', 1],
  ['old.p12', 'changeit', 0]
])('the bundled command checks %s with the key password %s', async (name, keyPassword, code) => {
  const file = join(directory, 'server.properties')
  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.voters=1@localhost:9093',
    'listeners=SSL://localhost:9092,CONTROLLER://localhost:9093',
    `log.dirs=${directory}`,
    `ssl.keystore.location=${join(stores, name)}`,
    'ssl.keystore.password=changeit',
    `ssl.key.password=${keyPassword}`,
    `ssl.truststore.location=${join(stores, 'trust.jks')}`
  ]
  await writeFile(file, lines.join('\n'))
  const stderr = code === 0 ? '' : expect.stringContaining('ssl.key.password is wrong')
  const command = [join(repository, 'bin/gregor.cjs'), 'server', '--check', file]
  expect(await run(process.execPath, command)).toMatchObject({ code, stderr })
})
