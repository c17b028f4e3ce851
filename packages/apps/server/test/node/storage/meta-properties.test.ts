import { beforeEach, describe, expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { type MemoryFileSystem, memoryFileSystem } from '@gregor/log'
import { nodeRandom } from '../../../src/io/node-ports.ts'
import { readDirectoryIdentities, writeDirectoryIdentity } from '../../../src/node/storage/meta-properties.ts'

let fileSystem: MemoryFileSystem
beforeEach(async () => {
  fileSystem = memoryFileSystem()
  for (const directory of ['/a', '/b']) await fileSystem.makeDirectory(directory)
})

const leaveOut = (_folder: string, error: Error): void => {
  throw error
}
const read = (nodeId = 1) =>
  readDirectoryIdentities({
    folders: ['/a', '/b'],
    nodeId,
    fileSystem,
    random: nodeRandom,
    logger: silentLogger,
    leaveOut
  })

describe('meta.properties', () => {
  test('new directories get unique identities', async () => {
    const [first, second] = await read()
    expect(first).toMatchObject({ folder: '/a', nodeId: 1, clusterId: undefined, quorumMember: false })
    expect(first!.directoryId).not.toBe(second!.directoryId)
  })

  test('an identity can be read back after it is written', async () => {
    const [first] = await read()
    const written = { ...first!, clusterId: 'MkU3OEVBNTcwNTJENDM2Qg', quorumMember: true }
    await writeDirectoryIdentity(written, fileSystem)
    expect((await read())[0]).toEqual(written)
  })

  test('a directory formatted by Kafka keeps its cluster id and directory id', async () => {
    await fileSystem.replaceFile(
      '/a/meta.properties',
      '#\nversion=1\nnode.id=1\ncluster.id=MkU3OEVBNTcwNTJENDM2Qg\ndirectory.id=gjFzAZ0kTMqyHCXlSIkKXg\n'
    )
    expect((await read())[0]).toEqual({
      folder: '/a',
      nodeId: 1,
      clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
      directoryId: 'gjFzAZ0kTMqyHCXlSIkKXg',
      quorumMember: false,
      sealed: false
    })
  })

  test('the identity survives any single flipped bit and any truncation', async () => {
    const [first] = await read()
    const written = { ...first!, clusterId: 'MkU3OEVBNTcwNTJENDM2Qg', quorumMember: true, storageId: 'x' }
    await writeDirectoryIdentity(written, fileSystem)
    const names = ['meta.properties', 'meta.properties.copy']
    for (const path of names.map((name) => `/a/${name}`)) {
      const content = await fileSystem.readFile(path)
      for (let at = 0; at < content.length; at++) {
        const damaged = Buffer.from(content)
        damaged[at]! ^= 1 << (at % 8)
        await fileSystem.replaceFile(path, damaged)
        expect((await read())[0]).toEqual(written)
      }
      for (let length = 1; length < content.length; length++) {
        await fileSystem.replaceFile(path, content.subarray(0, length))
        expect((await read())[0]).toEqual(written)
      }
      await writeDirectoryIdentity(written, fileSystem)
      expect(await fileSystem.readFile(path)).toEqual(content)
    }
  })

  test('the file can be edited by hand if the checksum line is removed', async () => {
    const [first] = await read()
    await writeDirectoryIdentity(first!, fileSystem)
    const text = (await fileSystem.readFile('/a/meta.properties')).toString()
    const changed = text.replace(/directory\.id=.*/, 'directory.id=gjFzAZ0kTMqyHCXlSIkKXg')
    await fileSystem.replaceFile('/a/meta.properties', changed)
    expect((await read())[0]).toEqual(first)
    await fileSystem.replaceFile('/a/meta.properties', changed.replace(/^gregor\.checksum=.*\n/, ''))
    expect((await read())[0]).toEqual({ ...first, directoryId: 'gjFzAZ0kTMqyHCXlSIkKXg' })
  })

  test('a directory from another node or another cluster is rejected, and the error suggests a fix', async () => {
    const [first, second] = await read()
    await writeDirectoryIdentity({ ...first!, clusterId: 'one' }, fileSystem)
    await expect(read(2)).rejects.toThrow(
      'the directory belongs to node 1 according to /a/meta.properties, but node.id is 2: correct log.dirs or node.id'
    )
    await writeDirectoryIdentity({ ...second!, clusterId: 'two' }, fileSystem)
    await expect(read()).rejects.toThrow('belong to different clusters (one, two)')
  })
})
