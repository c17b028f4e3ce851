// Runs the commands on each docs page in order, and compares their output with what the page shows.
import { existsSync, readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, test } from '@jest/globals'
import { packageDirectories, repository } from '../support/sources.ts'
import { type Block, blocksOf } from './blocks.ts'
import { stepsWithoutDocker } from './drill.ts'
import { runBlock } from './run-block.ts'
import { type Session, openSession } from './session.ts'

/** Explains why this suite skips each block marked `<!-- elsewhere: … -->`, and names the test that covers it. */
const elsewhere: Readonly<Record<string, { readonly why: string; readonly by: string }>> = {
  package: { why: 'installs from a registry', by: 'test/package/package.test.ts' },
  clients: { why: 'needs third-party clients', by: 'test/interop/client-examples.test.ts' },
  image: { why: 'installs from a registry, and needs Docker', by: 'test/compose/compose.test.ts' },
  docker: { why: 'needs Docker', by: 'test/compose/compose.test.ts' },
  drill: { why: 'needs Docker, so this suite uses local processes instead', by: 'test/compose/drill.test.ts' },
  systemd: { why: 'changes a host that systemd runs', by: 'test/deploy/systemd.test.ts' },
  kubernetes: { why: 'needs a Kubernetes cluster', by: 'test/kubernetes/procedures.test.ts' },
  monitoring: { why: 'needs Docker', by: 'test/observability' },
  acls: { why: 'needs brokers with an authorizer', by: 'test/cluster/security/acls.test.ts' },
  logins: { why: 'needs a cluster at which clients log in', by: 'test/interop/sasl.test.ts' },
  postgres: { why: 'needs a Postgres source', by: 'test/connect/command.test.ts' },
  bucket: { why: 'needs a bucket', by: 'test/tier/commands.test.ts' },
  'kafka-host': { why: 'needs Apache Kafka data directories', by: 'test/interop/migrate.test.ts' },
  simulator: { why: 'takes minutes to an hour', by: '.ci/full' },
  consistency: { why: 'takes minutes to half an hour', by: 'test/consistency/consistency.test.ts' },
  'raft-example': {
    why: 'talks to a person at three terminals',
    by: 'packages/shared/raft-ts/test/replicated-map.test.ts'
  }
}

/**
 * Blocks in these languages are not executed. The TypeScript blocks belong to packages/shared/raft-ts, and that
 * package's tests run them.
 */
const shown = new Set(['text', 'mermaid', 'yaml', 'ts', 'properties', 'json', 'java', 'python', 'go', 'nginx', 'sql'])

/** The pages whose blocks are executed. No other page may contain an executable block. */
const runPages = [
  'README.md',
  'docs/start/getting-started.md',
  'docs/start/sql-tutorial.md',
  'docs/develop/clients.md',
  'docs/develop/command-line.md',
  'docs/develop/http.md',
  'docs/develop/tables.md',
  'docs/develop/sql.md',
  'docs/operate/admin-api.md',
  'docs/reference/admin-api.md',
  'docs/operate/install.md',
  'docs/develop/queues.md',
  'docs/develop/schema-registry.md',
  'docs/operate/security.md',
  'docs/operate/failover-drill.md',
  'docs/develop/testing-your-code.md'
]

/** These pages assume that a cluster is running. */
const withCluster = new Set([
  'docs/operate/admin-api.md',
  'docs/reference/admin-api.md',
  'docs/develop/clients.md',
  'docs/develop/command-line.md',
  'docs/develop/http.md',
  'docs/develop/tables.md',
  'docs/develop/sql.md',
  'docs/operate/install.md',
  'docs/develop/queues.md',
  'docs/develop/schema-registry.md'
])

let session: Session | undefined
afterEach(async () => {
  await session?.close()
  session = undefined
}, 120_000)

async function read(page: string): Promise<Block[]> {
  const blocks = blocksOf(await readFile(join(repository, page), 'utf8'))
  return blocks.filter(({ language }) => !shown.has(language))
}

const pages = [
  'README.md',
  ...pagesBelow('docs', (path) => path.endsWith('.md')),
  ...packageDirectories
    .map((directory) => join(directory, 'README.md'))
    .filter((path) => existsSync(join(repository, path)))
]

function pagesBelow(folder: string, isPage: (path: string) => boolean): string[] {
  const paths = readdirSync(join(repository, folder), { recursive: true }) as string[]
  return paths
    .filter(isPage)
    .map((path) => join(folder, path))
    .toSorted()
}

describe('the commands in the docs', () => {
  test('are shell or JavaScript, and use only known `elsewhere` markers', async () => {
    const used = new Set<string>()
    for (const page of pages) {
      for (const { language, line, elsewhere: where } of await read(page)) {
        expect({ place: `${page}:${line}`, known: ['sh', 'js'].includes(language) }).toMatchObject({ known: true })
        if (where !== undefined) used.add(where)
      }
    }
    expect([...used].toSorted()).toEqual(Object.keys(elsewhere).toSorted())
    for (const { by } of Object.values(elsewhere))
      expect({ by, there: existsSync(join(repository, by)) }).toMatchObject({ there: true })
  })

  test.each(runPages)('%s', async (page) => {
    session = await openSession()
    if (withCluster.has(page)) {
      await session.start('npm start', 'Ctrl-C stops all brokers cleanly')
      await session.run('export PATH=$PWD/node_modules/.bin:$PATH')
    }
    const drillSteps = stepsWithoutDocker(session)
    for (const block of await read(page)) {
      if (block.elsewhere === undefined) await runBlock(session, page, block)
      if (block.elsewhere === 'drill') await drillSteps.shift()!()
    }
  })

  test('appear only on the pages that this suite runs', async () => {
    for (const page of pages.filter((name) => !runPages.includes(name))) {
      const here = (await read(page)).filter((block) => block.elsewhere === undefined)
      expect({ page, lines: here.map(({ line }) => line) }).toEqual({ page, lines: [] })
    }
  })
})
