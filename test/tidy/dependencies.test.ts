import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { packageDirectories, repository, sourceFiles } from '../support/sources.ts'

/**
 * The packages in each group, starting with the lowest layer. A package can import only packages that are listed before
 * it (docs/internals/architecture.md).
 */
const groups = {
  shared: ['raft-ts', 'base', 'config', 'tls', 'protocol', 's3', 'data', 'schemas'],
  broker: ['rpc', 'log', 'metadata', 'controller', 'replication', 'tier', 'coordinator', 'share', 'kafka-api'],
  clients: ['client', 'admin'],
  services: ['runtime', 'link', 'http', 'registry', 'rest', 'jobs', 'sql', 'connect', 'console-api', 'console'],
  apps: ['cli', 'migrate', 'server'],
  testing: ['simulator', 'testing']
}
const layers = Object.values(groups).flat()
const directories = Object.entries(groups).flatMap(([group, names]) => names.map((name) => `packages/${group}/${name}`))

const manifestOf = (directory: string) => JSON.parse(readFileSync(join(repository, directory, 'package.json'), 'utf8'))
const packageName = (folder: string) => (folder === 'raft-ts' ? folder : `@gregor/${folder}`)
const files = sourceFiles()
const statement =
  /^(?:import|export)\s+(?:type\s+)?(?:\{[^}]*\}|\*(?:\s+as\s+\w+)?|\w+(?:,\s*\{[^}]*\})?)\s+from\s+'([^']+)'/gm
const call = /\bimport\(\s*'([^']+)'\s*\)/g
const imports = files.flatMap((file) =>
  [...file.text.matchAll(statement), ...file.text.matchAll(call)].map((match) => ({ ...file, target: match[1]! }))
)

const isImportOf = (layer: string, target: string) => `${target}/`.startsWith(`${packageName(layer)}/`)
const described = (found: typeof imports) => found.map(({ path, target }) => `${path} imports ${target}`)

describe('package dependencies', () => {
  test('every package is in the directory of its group', () => {
    expect(packageDirectories.toSorted()).toEqual(directories.toSorted())
  })

  test("only sql/src/syntax reads DuckDB's syntax trees and plans, whose format changes between releases", () => {
    const readers = files.filter(({ text }) => /json_serialize_|^import (?!type ).*syntax\/tree\.ts/m.test(text))
    expect(new Set(readers.map(({ path }) => path.replace(/(syntax)\/.*/, '$1')))).toEqual(
      new Set(['packages/services/sql/src/syntax'])
    )
  })

  test('a package imports only the packages that are listed before it', () => {
    const wrong = imports.filter(
      ({ package: from, target }) => layers.findIndex((layer) => isImportOf(layer, target)) >= layers.indexOf(from)
    )
    expect(described(wrong)).toEqual([])
  })

  test('the client package imports only shared packages', () => {
    const wrong = imports.filter(
      ({ package: from, target }) => from === 'client' && groups.broker.some((layer) => isImportOf(layer, target))
    )
    expect(described(wrong)).toEqual([])
  })

  test('only the server package imports the cli package', () => {
    expect(
      described(imports.filter(({ package: from, target }) => from !== 'server' && isImportOf('cli', target)))
    ).toEqual([])
  })

  test('no package exports all of its modules', () => {
    expect(directories.filter((directory) => './*' in (manifestOf(directory).exports ?? {}))).toEqual([])
  })

  test('every imported package is declared as a dependency, and every declared dependency is imported', () => {
    const wrong = layers.flatMap((layer, index) => {
      const manifest = manifestOf(directories[index]!)
      const declared = new Set(Object.keys(manifest.dependencies ?? {}))
      const used = new Set(
        imports
          .filter(
            ({ package: from, target }) => from === layer && !target.startsWith('.') && !target.startsWith('node:')
          )
          .map(({ target }) => /^(@[^/]+\/[^/]+|[^/]+)/.exec(target)![0])
      )
      const missing = [...used].filter((name) => !declared.has(name)).map((name) => `${layer} does not declare ${name}`)
      const idle = [...declared].filter((name) => !used.has(name)).map((name) => `${layer} does not use ${name}`)
      return [...missing, ...idle]
    })
    expect(wrong).toEqual([])
  })

  test('raft-ts has no dependencies at all', () => {
    const outside = imports.filter(({ package: from, target }) => from === 'raft-ts' && !target.startsWith('.'))
    expect(described(outside)).toEqual([])
  })
})
